# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a StatefulSet's PVCs, volumes and StorageClasses concurrently. ``findings`` evaluates the result."""

from __future__ import annotations

import time
import typing as t
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, replace

from ...base.aliases import Object
from ...base.errors import call_or_return_failure
from ...base.timestamps import parse_timestamp
from ...k8s.client import Kube
from ...k8s.event_messages import find_relevant_event, format_relevant_event, get_event_timestamp
from ...k8s.http.connections import MAX_POOL_CONNECTIONS
from ...k8s.objects import get_desired_ordinals
from ..model import Pvc, PvcMount, Reason, VolumeUsage
from ..names import find_data_pvc_template, list_pvc_deletion_triggers, parse_pvc_ordinal
from ..views import (
    HOST_PATH_HAS_NO_STATS,
    find_owned_pods,
    find_pvc_mounts,
    find_pvc_usage,
    get_pvc_modes,
    parse_pvc,
    parse_volume_stats,
)
from .model import (
    PersistentVolumeView,
    PvcTemplate,
    StatefulSetStorageView,
    StorageObservation,
    can_snapshot_pvc,
    parse_persistent_volume,
    parse_storage_class,
)
from .pvc_findings import check_pvc_resize_finished

T = t.TypeVar("T")


@dataclass(frozen=True)
class StorageObserver:
    """A reader for the PVCs of one StatefulSet and for their volumes, StorageClasses and disk usage."""

    kube: Kube
    namespace: str
    name: str

    def observe(self) -> StorageObservation:
        """Read the StatefulSet's storage once and return the observation.

        :raises PcError: the StatefulSet or the PVCs could not be read. Other read failures are recorded in
            the observation.
        """
        started_at = time.monotonic()
        initial_request_count = self.kube.request_count
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            observation = self._read_storage_objects(pool)
        return replace(
            observation,
            duration_ms=round((time.monotonic() - started_at) * 1000),
            request_count=self.kube.request_count - initial_request_count,
        )

    def is_sure_of_no_snapshot_class(self) -> bool:
        """Return whether no volume can be snapshotted; False if that is unknown."""
        storage = self.observe()
        return {can_snapshot_pvc(pvc, storage) for pvc in storage.pvcs.values()} == {False}

    def _read_storage_objects(self, pool: ThreadPoolExecutor) -> StorageObservation:
        statefulset_future = pool.submit(self.kube.get, "StatefulSet", self.name, self.namespace)
        pods_future = pool.submit(
            call_or_return_failure, Reason, lambda: self.kube.list_objects("Pod", self.namespace).items
        )
        snapshot_drivers_future = pool.submit(
            call_or_return_failure, Reason, self._read_snapshot_capable_drivers
        )
        pvcs = self.kube.list_objects("PersistentVolumeClaim", self.namespace).items

        statefulset = statefulset_future.result()
        pods = pods_future.result()
        observation = StorageObservation(
            self.kube.now(), 0, 0, None, snapshot_drivers=snapshot_drivers_future.result()
        )
        if statefulset is None:
            return observation

        if isinstance(pods, Reason):
            observation = replace(observation, read_failures=(pods,))
            pods = []
        sts = parse_statefulset_storage(statefulset, pods)
        mounts_by_pvc = find_pvc_mounts(pods, statefulset)
        observation = replace(observation, sts=sts, mounts_by_pvc=mounts_by_pvc)
        return self._add_volume_details(
            pool, observation, sts.pvc_templates, parse_statefulset_pvcs(pvcs, sts, mounts_by_pvc)
        )

    def _add_volume_details(
        self,
        pool: ThreadPoolExecutor,
        observation: StorageObservation,
        templates: tuple[PvcTemplate, ...],
        pvcs: list[Pvc],
    ) -> StorageObservation:
        """Return the observation with the PVCs and their volumes, StorageClasses and disk usage added.

        Events are read only if a PVC is unbound or is being resized.
        """

        def submit_reads(
            kind: str, names: Iterable[str | None], parse: Callable[[Object], T]
        ) -> dict[str, Future[T | Reason | None]]:
            return {
                name: pool.submit(
                    call_or_return_failure, Reason, self._read_and_parse_object, kind, name, parse
                )
                for name in set(names)
                if name
            }

        volume_futures = submit_reads(
            "PersistentVolume", [pvc.volume for pvc in pvcs], parse_persistent_volume
        )
        class_names = [pvc.storage_class for pvc in pvcs] + [template.storage_class for template in templates]
        class_futures = submit_reads("StorageClass", class_names, parse_storage_class)
        nodes = {mount.node for pvc in pvcs for mount in pvc.mounts if mount.node}
        usage_futures = {
            node: pool.submit(call_or_return_failure, Reason, self._read_volume_usage, node) for node in nodes
        }

        read_failures = observation.read_failures
        events = (
            call_or_return_failure(Reason, self._list_pvc_events)
            if any(_is_unbound_or_resizing(pvc) for pvc in pvcs)
            else []
        )
        if isinstance(events, Reason):
            read_failures = (*read_failures, events)
            events = []

        usage_by_node = {node: future.result() for node, future in usage_futures.items()}
        volumes = {name: future.result() for name, future in volume_futures.items()}
        pvcs_by_name = {}
        for pvc in pvcs:
            usage = find_pvc_usage(pvc.name, pvc.mounts, usage_by_node)
            volume = volumes.get(pvc.volume)
            if (
                not isinstance(usage, VolumeUsage)
                and isinstance(volume, PersistentVolumeView)
                and not volume.has_usage_stats
            ):
                usage = HOST_PATH_HAS_NO_STATS
            pvcs_by_name[pvc.name] = replace(
                pvc,
                usage=usage,
                event_message=format_relevant_event(events, pvc.uid),
                event_timestamp=find_relevant_event_time(events, pvc.uid),
            )
        return replace(
            observation,
            pvcs=pvcs_by_name,
            volumes=volumes,
            storage_classes={name: future.result() for name, future in class_futures.items()},
            read_failures=read_failures,
        )

    def _read_and_parse_object(self, kind: str, name: str, parse: Callable[[Object], T]) -> T | None:
        obj = self.kube.get(kind, name)
        return None if obj is None else parse(obj)

    def _read_volume_usage(self, node: str) -> dict[str, VolumeUsage]:
        return parse_volume_stats(self.kube.read_kubelet_stats(node), self.namespace)

    def _read_snapshot_capable_drivers(self) -> frozenset[str] | None:
        listing = self.kube.list_objects("VolumeSnapshotClass")
        has_snapshot_api = bool(listing.resource_version)  # even an empty list has a resourceVersion
        return (
            frozenset(snapshot_class["driver"] for snapshot_class in listing.items)
            if has_snapshot_api
            else None
        )

    def _list_pvc_events(self) -> list[Object]:
        return self.kube.list_objects(
            "Event", self.namespace, field_selector="involvedObject.kind=PersistentVolumeClaim"
        ).items


def _is_unbound_or_resizing(pvc: Pvc) -> bool:
    return pvc.phase != "Bound" or any(check_pvc_resize_finished(pvc))


def parse_statefulset_storage(statefulset: Object, pods: list[Object]) -> StatefulSetStorageView:
    """Return the fields of a StatefulSet that concern its PVCs.

    :param pods: all pods in the StatefulSet's namespace.
    """
    metadata = statefulset["metadata"]
    spec = statefulset["spec"]
    pod_spec = spec["template"]["spec"]
    pod_uids = [pod["metadata"]["uid"] for pod in find_owned_pods(pods, statefulset).values()]

    return StatefulSetStorageView(
        name=metadata["name"],
        ordinals=get_desired_ordinals(statefulset),
        pvc_templates=tuple(
            _parse_pvc_template(template, pod_spec) for template in spec.get("volumeClaimTemplates", [])
        ),
        selector_labels=spec["selector"].get("matchLabels", {}),
        owner_uids=frozenset([metadata["uid"], *pod_uids]),
        deletes_pvcs_when=list_pvc_deletion_triggers(statefulset),
        annotations=metadata.get("annotations", {}),
        data_template_name=find_data_pvc_template(statefulset),
    )


def _parse_pvc_template(template: Object, pod_spec: Object) -> PvcTemplate:
    name = template["metadata"]["name"]
    spec = template["spec"]
    mounted_volume_names = {
        mount["name"]
        for container in pod_spec["containers"]
        for mount in (*container.get("volumeMounts", []), *container.get("volumeDevices", []))
    }
    return PvcTemplate(
        name,
        spec["resources"]["requests"]["storage"],
        spec.get("storageClassName"),
        get_pvc_modes(spec),
        name in mounted_volume_names,
    )


def parse_statefulset_pvcs(
    pvcs: list[Object], sts: StatefulSetStorageView, mounts_by_pvc: Mapping[str, tuple[PvcMount, ...]]
) -> list[Pvc]:
    """Return parsed views of the PVCs whose names match one of the StatefulSet's volumeClaimTemplates."""
    parsed_pvcs = []
    for pvc in pvcs:
        name = pvc["metadata"]["name"]
        for template in sts.pvc_templates:
            ordinal = parse_pvc_ordinal(name, sts.name, template.name)
            if ordinal is not None:
                parsed_pvcs.append(parse_pvc(pvc, ordinal, mounts_by_pvc.get(name, ())))
    return parsed_pvcs


def find_relevant_event_time(events: list[Object], object_uid: str) -> float | None:
    """Return the Unix time of the object's newest Warning Event, or else of its newest Event of any type.

    Return None if the object has no Events.
    """
    return parse_timestamp(get_event_timestamp(find_relevant_event(events, object_uid)))
