# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One pass over a set's claims and what stands behind them, concurrently, into Facts. No judgement here."""

from __future__ import annotations

import time
import typing as t
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, replace

from ..aliases import Object
from ..cluster.model import Pvc, PvcMount, Reason, VolumeUsage
from ..cluster.names import find_data_pvc_template, list_pvc_deletion_triggers, parse_pvc_ordinal
from ..cluster.pvc_findings import check_resize
from ..cluster.views import (
    HOST_PATH_HAS_NO_STATS,
    find_owned_pods,
    find_pvc_mounts,
    find_pvc_usage,
    get_pvc_modes,
    parse_pvc,
    parse_timestamp,
    parse_volume_stats,
)
from ..errors import call_or_describe_error
from ..k8s.client import Kube
from ..k8s.connections import MAX_POOL_CONNECTIONS
from ..k8s.event_messages import find_relevant_event, format_relevant_event, get_event_timestamp
from ..k8s.objects import get_desired_ordinals
from .model import (
    PersistentVolumeView,
    PvcTemplate,
    StatefulSetStorageView,
    StorageObservation,
    parse_persistent_volume,
    parse_storage_class,
)

T = t.TypeVar("T")


@dataclass(frozen=True)
class StorageObserver:
    """Looks at the claims of one StatefulSet."""

    kube: Kube
    namespace: str
    name: str

    def observe(self) -> StorageObservation:
        """One pass.

        :raises PcError: the set or the claims could not be read; what else could not be is among the facts.
        """
        start = time.monotonic()
        before = self.kube.request_count
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            seen = self._read_storage(pool)
        return replace(
            seen,
            duration_ms=round((time.monotonic() - start) * 1000),
            request_count=self.kube.request_count - before,
        )

    def _read_storage(self, pool: ThreadPoolExecutor) -> StorageObservation:
        asked_set = pool.submit(self.kube.get, "StatefulSet", self.name, self.namespace)
        asked_pods = pool.submit(
            call_or_describe_error, Reason, lambda: self.kube.list_objects("Pod", self.namespace).items
        )
        asked_snapshots = pool.submit(call_or_describe_error, Reason, self._read_snapshot_drivers)
        claims = self.kube.list_objects("PersistentVolumeClaim", self.namespace).items

        sts = asked_set.result()
        pods = asked_pods.result()
        seen = StorageObservation(self.kube.now(), 0, 0, None, snapshot_drivers=asked_snapshots.result())
        if sts is None:
            return seen

        if isinstance(pods, Reason):
            seen = replace(seen, read_failures=(pods,))
            pods = []
        owner = parse_statefulset_storage(sts, pods)
        mounted = find_pvc_mounts(pods, sts)
        seen = replace(seen, sts=owner, mounts_by_pvc=mounted)
        return self._add_volume_details(
            pool, seen, owner.pvc_templates, parse_statefulset_pvcs(claims, owner, mounted)
        )

    def _add_volume_details(
        self,
        pool: ThreadPoolExecutor,
        seen: StorageObservation,
        templates: tuple[PvcTemplate, ...],
        claims: list[Pvc],
    ) -> StorageObservation:
        """What stands behind the claims: volumes, classes, use; and the words about those that are not at
        rest.
        """

        def each(
            kind: str, names: t.Iterable[str | None], view: t.Callable[[Object], T]
        ) -> dict[str, Future[T | Reason | None]]:
            return {
                name: pool.submit(call_or_describe_error, Reason, self._read_and_parse, kind, name, view)
                for name in set(names)
                if name
            }

        volumes = each("PersistentVolume", [c.volume for c in claims], parse_persistent_volume)
        class_names = [c.storage_class for c in claims] + [wanted.storage_class for wanted in templates]
        classes = each("StorageClass", class_names, parse_storage_class)
        nodes = {m.node for c in claims for m in c.mounts if m.node}
        usages_of = {
            node: pool.submit(call_or_describe_error, Reason, self._read_volume_usage, node) for node in nodes
        }

        unknown = seen.read_failures
        events = (
            call_or_describe_error(Reason, self._list_pvc_events)
            if any(_is_unbound_or_resizing(c) for c in claims)
            else []
        )
        if isinstance(events, Reason):
            unknown = (*unknown, events)
            events = []

        measured = {node: asked.result() for node, asked in usages_of.items()}
        found_volumes = {name: asked.result() for name, asked in volumes.items()}
        found = {}
        for claim in claims:
            room = find_pvc_usage(claim.name, claim.mounts, measured)
            behind = found_volumes.get(claim.volume)
            if (
                not isinstance(room, VolumeUsage)
                and isinstance(behind, PersistentVolumeView)
                and not behind.has_usage_stats
            ):
                room = HOST_PATH_HAS_NO_STATS
            found[claim.name] = replace(
                claim,
                usage=room,
                event_message=format_relevant_event(events, claim.uid),
                event_timestamp=find_last_event_time(events, claim.uid),
            )
        return replace(
            seen,
            pvcs=found,
            volumes=found_volumes,
            storage_classes={name: asked.result() for name, asked in classes.items()},
            read_failures=unknown,
        )

    def _read_and_parse(self, kind: str, name: str, view: t.Callable[[Object], T]) -> T | None:
        found = self.kube.get(kind, name)
        return None if found is None else view(found)

    def _read_volume_usage(self, node: str) -> dict[str, VolumeUsage]:
        return parse_volume_stats(self.kube.read_kubelet_stats(node), self.namespace)

    def _read_snapshot_drivers(self) -> frozenset[str] | None:
        found = self.kube.list_objects("VolumeSnapshotClass")
        exists = bool(found.resource_version)  # as every list that there is has one
        return frozenset(each["driver"] for each in found.items) if exists else None

    def _list_pvc_events(self) -> list[Object]:
        return self.kube.list_objects(
            "Event", self.namespace, field_selector="involvedObject.kind=PersistentVolumeClaim"
        ).items


def _is_unbound_or_resizing(claim: Pvc) -> bool:
    """Not bound, or growing: what is told about it matters."""
    return claim.phase != "Bound" or any(check_resize(claim))


def parse_statefulset_storage(sts: Object, pods: list[Object]) -> StatefulSetStorageView:
    """A StatefulSet as far as its claims go; ``pods`` are those of its namespace."""
    meta = sts["metadata"]
    spec = sts["spec"]
    pod_spec = spec["template"]["spec"]
    pod_uids = [pod["metadata"]["uid"] for pod in find_owned_pods(pods, sts).values()]

    return StatefulSetStorageView(
        name=meta["name"],
        ordinals=get_desired_ordinals(sts),
        pvc_templates=tuple(
            _parse_pvc_template(each, pod_spec) for each in spec.get("volumeClaimTemplates", [])
        ),
        selector_labels=spec["selector"].get("matchLabels", {}),
        owner_uids=frozenset([meta["uid"], *pod_uids]),
        deletes_pvcs_when=list_pvc_deletion_triggers(sts),
        annotations=meta.get("annotations", {}),
        data_template_name=find_data_pvc_template(sts),
    )


def _parse_pvc_template(obj: Object, pod: Object) -> PvcTemplate:
    name = obj["metadata"]["name"]
    spec = obj["spec"]
    used = {
        m["name"]
        for c in pod["containers"]
        for m in (*c.get("volumeMounts", []), *c.get("volumeDevices", []))
    }
    return PvcTemplate(
        name,
        spec["resources"]["requests"]["storage"],
        spec.get("storageClassName"),
        get_pvc_modes(spec),
        name in used,
    )


def parse_statefulset_pvcs(
    claims: list[Object], owner: StatefulSetStorageView, mounted: t.Mapping[str, tuple[PvcMount, ...]]
) -> list[Pvc]:
    """Those claims that bear a name of the set's, as the model has them."""
    found = []
    for claim in claims:
        name = claim["metadata"]["name"]
        for template in owner.pvc_templates:
            ordinal = parse_pvc_ordinal(name, owner.name, template.name)
            if ordinal is not None:
                found.append(parse_pvc(claim, ordinal, mounted.get(name, ())))
    return found


def find_last_event_time(events: list[Object], uid: str) -> float | None:
    """When those words were said."""
    return parse_timestamp(get_event_timestamp(find_relevant_event(events, uid)))
