# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses Kubernetes API objects into the records of ``model``. Does no I/O.

A missing field gets the default that the Kubernetes API defines for it.
"""

from __future__ import annotations

import hashlib
import json
import re
import typing as t
from collections.abc import Collection, Iterable, Mapping

from ..base.aliases import Object
from ..base.timestamps import parse_timestamp
from ..k8s import pod_diagnosis
from ..k8s.api_server_peers import is_control_plane_node
from ..k8s.event_messages import get_event_timestamp
from ..k8s.objects import get_container_status, get_owner_uids, get_true_condition_types
from ..k8s.selectors import matches_selector
from ..server.command import list_duties
from ..server.duties import LOG_HOLD, MEMBER_PROBES, RECORD_GUARD
from ..server.profiles import Profile, find_server_container
from .health import planned_restart
from .model import DisruptionBudget, Event, Node, Pod, Pvc, PvcMount, Reason, StatefulSetView, VolumeUsage
from .names import (
    EVICTIONS_BLOCKED_ANNOTATION,
    FINISHED_ANNOTATION,
    STAGED_ANNOTATION,
    find_data_pvc_template,
    list_pvc_deletion_triggers,
)
from .volumes import volume_guard

_VOLUME_STATS_FIELDS = ("capacityBytes", "availableBytes", "inodes", "inodesFree")


def parse_volume_stats(summary: Mapping[str, t.Any], namespace: str) -> dict[str, VolumeUsage]:
    """Return the usage by PVC name from a kubelet's ``/stats/summary``, skipping incomplete entries."""
    usage_by_pvc: dict[str, VolumeUsage] = {}
    for pod in _as_dict_list(summary.get("pods")):
        for volume in _as_dict_list(pod.get("volume")):
            pvc_ref = volume.get("pvcRef")
            values = [
                value
                for value in map(volume.get, _VOLUME_STATS_FIELDS)
                if isinstance(value, int) and value >= 0
            ]
            if not isinstance(pvc_ref, dict) or pvc_ref.get("namespace") != namespace:
                continue
            if len(values) == len(_VOLUME_STATS_FIELDS):
                capacity, free, inodes, inodes_free = values
                measured_at = str(volume.get("time", ""))
                usage_by_pvc[str(pvc_ref.get("name"))] = VolumeUsage(
                    capacity, free, inodes, inodes_free, measured_at
                )
    return usage_by_pvc


def parse_memory_stats(summary: Mapping[str, t.Any], namespace: str) -> dict[tuple[str, str], int]:
    """Return the resident bytes by pod and container name from a kubelet's ``/stats/summary``.

    The working set is not used, because it includes cached files, which the kernel drops at the limit.
    """
    used = {}
    for pod in _as_dict_list(summary.get("pods")):
        reference = pod.get("podRef")
        if isinstance(reference, dict) and reference.get("namespace") == namespace:
            for container in _as_dict_list(pod.get("containers")):
                memory = container.get("memory")
                if isinstance(memory, dict) and isinstance(memory.get("rssBytes"), int):
                    used[str(reference.get("name")), str(container.get("name"))] = memory["rssBytes"]
    return used


def _as_dict_list(value: object) -> list[dict[str, t.Any]]:
    return [item for item in value if isinstance(item, dict)] if isinstance(value, list) else []


RECENT_EVENT_SECONDS = 600
NODE_PRESSURE_CONDITIONS = ("DiskPressure", "MemoryPressure", "PIDPressure")


def list_desired_ordinals(sts: StatefulSetView | None) -> range:
    """Return the ordinals that the StatefulSet's spec asks for; empty if there is no StatefulSet."""
    return range(sts.first_ordinal, sts.first_ordinal + sts.replicas) if sts else range(0)


def find_owned_pods(pods: list[Object], statefulset: Object | None) -> dict[int, Object]:
    """Return the StatefulSet's pods by ordinal. Both the owner reference and the name must match."""
    if not statefulset:
        return {}
    metadata = statefulset["metadata"]
    pod_name_pattern = re.compile(re.escape(metadata["name"]) + r"-(\d+)")
    owned = {}
    for pod in pods:
        match = pod_name_pattern.fullmatch(pod["metadata"]["name"])
        if match and metadata["uid"] in get_owner_uids(pod):
            owned[int(match[1])] = pod
    return owned


def parse_statefulset(statefulset: Object, profile: Profile) -> StatefulSetView:
    """Return the view of a StatefulSet API object. Missing status counters count as zero."""
    spec, status = statefulset["spec"], statefulset.get("status", {})
    server = profile.find_container(spec["template"]["spec"])
    return StatefulSetView(
        name=statefulset["metadata"]["name"],
        uid=statefulset["metadata"]["uid"],
        replicas=spec.get("replicas", 1),
        first_ordinal=spec.get("ordinals", {}).get("start", 0),
        generation_observed=status.get("observedGeneration", 0)
        >= statefulset["metadata"].get("generation", 1),
        partition=spec.get("updateStrategy", {}).get("rollingUpdate", {}).get("partition", 0),
        current_revision=status.get("currentRevision", ""),
        update_revision=status.get("updateRevision", ""),
        updated_replicas=status.get("updatedReplicas", 0),
        image=server["image"],
        has_log_hold=LOG_HOLD in list_duties(server),
        strategy=spec.get("updateStrategy", {}).get("type", "RollingUpdate"),
        template_hash=hash_pod_template(spec["template"]),
        annotations=read_statefulset_annotations(statefulset),
        resource_version=statefulset["metadata"].get("resourceVersion", ""),
        config_map=find_config_volume(spec["template"])["configMap"].get("name", ""),
        pvc_template=find_data_pvc_template(statefulset),
        has_pvc_template=bool(spec.get("volumeClaimTemplates")),
        pvc_deletion_triggers=list_pvc_deletion_triggers(statefulset),
        terminating="deletionTimestamp" in statefulset["metadata"],
        service_name=spec.get("serviceName", ""),
    )


def find_config_volume(template: Object) -> Object:
    """Return the pod template's configuration volume, or a placeholder with an empty ConfigMap name."""
    volumes = [volume for volume in template["spec"].get("volumes", []) if "configMap" in volume]
    config_volume: Object = next(
        (volume for volume in volumes if volume["name"] == "config"),
        volumes[0] if volumes else {"configMap": {"name": ""}},
    )
    return config_volume


def hash_pod_template(template: Object) -> str:
    """Return a short hash of a pod template, the same on every Kubernetes version.

    Before 1.34 the API server adds ``creationTimestamp: null`` to the template's metadata. The hash omits it.
    """
    metadata = {key: value for key, value in template.get("metadata", {}).items() if value is not None}
    return _hash_json({**template, "metadata": metadata})


def hash_pod_template_legacy(template: Object) -> str:
    """Return the hash that earlier releases of this collection stored on Kubernetes before 1.34."""
    return _hash_json({**template, "metadata": {**template.get("metadata", {}), "creationTimestamp": None}})


def _hash_json(template: Object) -> str:
    return hashlib.sha256(json.dumps(template, sort_keys=True).encode()).hexdigest()[:16]


def read_statefulset_annotations(statefulset: Object) -> dict[str, str]:
    """Return a StatefulSet's annotations, with pod template hashes converted to the current format.

    Earlier releases of this collection computed the hash differently.
    """
    annotations = dict(statefulset["metadata"].get("annotations") or {})
    for key in annotations.keys() & {STAGED_ANNOTATION, FINISHED_ANNOTATION}:
        if annotations[key] == hash_pod_template_legacy(statefulset["spec"]["template"]):
            annotations[key] = hash_pod_template(statefulset["spec"]["template"])
    return annotations


def is_template_from_last_rollout(statefulset: Object) -> bool:
    """Return whether the StatefulSet still has the pod template that the last upgrade or rollback wrote."""
    return read_statefulset_annotations(statefulset).get(STAGED_ANNOTATION) == hash_pod_template(
        statefulset["spec"]["template"]
    )


def parse_pod(pod: Object, container_name: str) -> Pod:
    """Return the view of a Pod API object, including the problem that keeps it from running, if any."""
    metadata, spec, status = pod["metadata"], pod["spec"], pod.get("status", {})
    conditions = {condition["type"]: condition for condition in status.get("conditions", [])}
    container = find_server_container(spec, container_name)
    container_status = get_container_status(pod, container["name"])
    planned = planned_restart.read(pod)
    is_stopping = planned.is_pending(container, container_status)
    ready = "Ready" in get_true_condition_types(pod) and not is_stopping
    container_status = planned.hide_exit(container_status)
    problem_code, message = pod_diagnosis.diagnose_pod(pod, container_status, ready)
    is_guarded = volume_guard.is_guarded(container)
    if is_guarded and not ready and volume_guard.is_blocked(pod, container_status):
        problem_code, message = volume_guard.BLOCKED_CODE, volume_guard.BLOCKED_MESSAGE
    return Pod(
        name=metadata["name"],
        uid=metadata["uid"],
        phase=status.get("phase", "Unknown"),
        ready=ready,
        terminating="deletionTimestamp" in metadata or is_stopping,
        restart_count=container_status.get("restartCount", 0),
        planned_restart_count=planned.restart_count,
        image=container["image"],
        revision=metadata.get("labels", {}).get("controller-revision-hash", ""),
        node=spec.get("nodeName", ""),
        created_at=metadata.get("creationTimestamp", ""),
        container_running="running" in container_status.get("state", {}),
        problem_code=problem_code,
        message=message,
        started_at=container_status.get("state", {}).get("running", {}).get("startedAt", ""),
        last_exit=pod_diagnosis.format_container_termination(
            container_status.get("lastState", {}).get("terminated")
        ),
        startup_grace_seconds=_compute_startup_grace_seconds(container, container_status),
        sandbox_setup_seconds=_compute_seconds_between_conditions(
            conditions, "PodScheduled", "PodReadyToStartContainers"
        ),
        seconds_to_ready=_compute_seconds_to_ready(container, container_status, conditions.get("Ready", {})),
        ready_since=parse_timestamp(conditions["Ready"].get("lastTransitionTime", "")) if ready else None,
        stop_delay_seconds=_parse_stop_delay_seconds(container),
        has_log_hold=LOG_HOLD in list_duties(container),
        has_volume_guard=is_guarded,
        has_record_guard=RECORD_GUARD in list_duties(container),
        may_start_empty=volume_guard.has_permit(pod),
    )


def _parse_stop_delay_seconds(container: Object) -> int:
    """Return how long the container's preStop handler sleeps; 0 if it has none or does something else."""
    handler = (container.get("lifecycle") or {}).get("preStop") or {}
    command = " ".join((handler.get("exec") or {}).get("command") or ())
    match = re.fullmatch(r"sleep ([0-9]{1,4})", command)
    return int(match[1] if match else (handler.get("sleep") or {}).get("seconds", 0))


def _compute_seconds_to_ready(container: Object, status: Object, ready_condition: Object) -> int | None:
    """Return the seconds from a container's start until its pod became Ready.

    Return None if the pod is not Ready, or if its probes run less often than once a second.
    """
    # That duty delays its answer until the member is ready.
    kinds = ["startupProbe"] + ["readinessProbe"] * (MEMBER_PROBES not in list_duties(container))
    probes = [container[kind] for kind in kinds if container.get(kind)]
    if not probes or ready_condition.get("status") != "True":
        return None
    for probe in probes:
        if probe.get("initialDelaySeconds", 0) > 1 or probe.get("periodSeconds") != 1:
            return None

    started_at = parse_timestamp(status.get("state", {}).get("running", {}).get("startedAt", ""))
    ready_at = parse_timestamp(ready_condition.get("lastTransitionTime", ""))
    return None if started_at is None or ready_at is None else max(0, int(ready_at - started_at))


def _compute_seconds_between_conditions(
    conditions: Mapping[str, Object], first_type: str, second_type: str
) -> int | None:
    """Return the seconds between two pod conditions becoming true; None unless both are true."""
    timestamps = []
    for condition_type in (first_type, second_type):
        condition = conditions.get(condition_type, {})
        if condition.get("status") != "True":
            return None
        timestamps.append(parse_timestamp(condition.get("lastTransitionTime", "")))
    start, end = timestamps
    return None if start is None or end is None else max(0, int(end - start))


def _compute_startup_grace_seconds(container: Object, status: Object) -> int:
    """Return how long the probes allow a container to start, or 0 once its startup probe has passed."""
    startup_probe = container.get("startupProbe")
    if startup_probe and status.get("started"):
        return 0
    probe = startup_probe or container.get("livenessProbe") or container.get("readinessProbe") or {}
    retry_seconds = int(probe.get("periodSeconds", 10)) * int(probe.get("failureThreshold", 3))
    return int(probe.get("initialDelaySeconds", 0)) + retry_seconds


# node name -> usage by PVC name, or the Reason why the node's statistics could not be read
VolumeUsageByNode: t.TypeAlias = Mapping[str, Mapping[str, VolumeUsage] | Reason]


def parse_pvc(
    pvc: Object,
    ordinal: int,
    mounts: tuple[PvcMount, ...] = (),
    usage_by_node: VolumeUsageByNode | None = None,
) -> Pvc:
    """Return the view of a PersistentVolumeClaim API object, with its mounts and its volume's usage."""
    metadata, spec, status = pvc["metadata"], pvc["spec"], pvc.get("status", {})
    conditions = [
        condition for condition in status.get("conditions", []) if condition.get("status") != "False"
    ]

    return Pvc(
        name=metadata["name"],
        ordinal=ordinal,
        uid=metadata["uid"],
        phase=status.get("phase", "Unknown"),
        requested_size=spec["resources"]["requests"]["storage"],
        capacity=status.get("capacity", {}).get("storage", ""),
        volume=spec.get("volumeName", ""),
        storage_class=spec.get("storageClassName"),
        modes=get_pvc_modes(spec),
        labels=metadata.get("labels", {}),
        owners={
            owner["uid"]: f"{owner['kind']} {owner['name']}" for owner in metadata.get("ownerReferences", [])
        },
        resource_version=metadata.get("resourceVersion", ""),
        terminating="deletionTimestamp" in metadata,
        finalizers=tuple(metadata.get("finalizers", ())),
        conditions={condition["type"]: condition.get("message", "") for condition in conditions},
        resize_status=status.get("allocatedResourceStatuses", {}).get("storage", ""),
        mounts=mounts,
        usage=find_pvc_usage(metadata["name"], mounts, usage_by_node or {}),
    )


def get_pvc_modes(spec: Object) -> frozenset[str]:
    """Return the access modes and the volume mode in the spec of a PVC or a volumeClaimTemplate."""
    return frozenset([*spec.get("accessModes", []), spec.get("volumeMode", "Filesystem")])


def find_pvc_mounts(pods: list[Object], statefulset: Object | None) -> dict[str, tuple[PvcMount, ...]]:
    """Return the pods that mount each PVC, by PVC name. Pods that have succeeded or failed are ignored."""
    ordinals = {
        pod["metadata"]["name"]: ordinal for ordinal, pod in find_owned_pods(pods, statefulset).items()
    }
    mounts: dict[str, tuple[PvcMount, ...]] = {}
    for pod in pods:
        phase = pod.get("status", {}).get("phase")
        if phase in ("Succeeded", "Failed"):
            continue

        name, spec = pod["metadata"]["name"], pod["spec"]
        started_at = pod.get("status", {}).get("startTime", "")
        for volume in spec.get("volumes", []):
            pvc_name = volume.get("persistentVolumeClaim", {}).get("claimName")
            if pvc_name:
                read_only = _is_mounted_read_only(spec, volume)
                mount = PvcMount(name, spec.get("nodeName", ""), ordinals.get(name), started_at, read_only)
                mounts[pvc_name] = (*mounts.get(pvc_name, ()), mount)
    return mounts


def _is_mounted_read_only(pod_spec: Object, volume: Object) -> bool:
    """Return whether no container of the pod can write to the volume, as is typical of a backup pod."""
    if volume["persistentVolumeClaim"].get("readOnly"):
        return True
    mounts = []
    for kind in ("initContainers", "containers", "ephemeralContainers"):
        for container in pod_spec.get(kind) or ():
            mounts += [
                mount for mount in container.get("volumeMounts") or () if mount["name"] == volume["name"]
            ]
    return bool(mounts) and all(mount.get("readOnly") for mount in mounts)


def list_other_pods_writing_to_pvc(mounts: Iterable[PvcMount], ordinal: int) -> tuple[str, ...]:
    """Return the names of the pods, other than the member's own, that can write to a member's PVC."""
    return tuple(mount.pod for mount in mounts if mount.ordinal != ordinal and not mount.read_only)


def find_pvc_usage(
    pvc_name: str, mounts: Iterable[PvcMount], usage_by_node: VolumeUsageByNode
) -> VolumeUsage | Reason | None:
    """Return a PVC's disk usage, as reported by a node that mounts the PVC.

    If no node reports it, return the error from reading such a node's statistics, or None if none failed.
    """
    results = [usage_by_node[mount.node] for mount in mounts if mount.node in usage_by_node]
    for result in results:
        if not isinstance(result, Reason) and pvc_name in result:
            return result[pvc_name]
    return next((result for result in results if isinstance(result, Reason)), None)


HOST_PATH_HAS_NO_STATS = Reason(
    "space_unmeasurable",
    "The volume is a hostPath volume, and the kubelet reports no statistics for that volume type.",
)


def has_kubelet_stats(volume: Object) -> bool:
    """Return whether the kubelet reports usage statistics for this type of PersistentVolume."""
    return "hostPath" not in volume["spec"]


def parse_node(name: str, node: Object | None) -> Node:
    """Return the view of a Node API object. A node that does not exist counts as not Ready."""
    if node is None:
        return Node(name, False)

    conditions = get_true_condition_types(node)
    return Node(
        name,
        "Ready" in conditions,
        tuple(pressure for pressure in NODE_PRESSURE_CONDITIONS if pressure in conditions),
        is_control_plane_node(node),
    )


def parse_matching_pdbs(pdbs: list[Object], labels: Mapping[str, str]) -> tuple[DisruptionBudget, ...]:
    """Return the views of the PodDisruptionBudgets whose selector matches these pod labels."""
    matching = [pdb for pdb in pdbs if matches_selector(pdb["spec"].get("selector"), labels)]
    return tuple(
        DisruptionBudget(
            pdb["metadata"]["name"],
            pdb.get("status", {}).get("disruptionsAllowed", 0),
            is_blocking_evictions(pdb),
        )
        for pdb in matching
    )


# For each limit field of a PodDisruptionBudget, the value that allows no eviction. Only one field can be set.
BLOCKING_PDB_LIMITS: Object = {"maxUnavailable": 0, "minAvailable": "100%"}


def is_blocking_evictions(pdb: Object) -> bool:
    """Return whether an operation set the PodDisruptionBudget to block evictions, and it still does.

    The annotation alone is not enough, because a GitOps tool may have reverted the limit.
    """
    annotations = pdb["metadata"].get("annotations") or {}
    return EVICTIONS_BLOCKED_ANNOTATION in annotations and any(
        pdb["spec"].get(field) == limit for field, limit in BLOCKING_PDB_LIMITS.items()
    )


def parse_endpoint_slices(slices: list[Object], ready: bool) -> dict[str, frozenset[str]]:
    """Return the UIDs of the pods behind each Service, by Service name.

    :param ready: True selects the ready endpoints, and False the unready ones.
    """
    uids_by_service: dict[str, set[str]] = {}
    for endpoint_slice in slices:
        service = endpoint_slice["metadata"].get("labels", {}).get("kubernetes.io/service-name", "")
        uids = uids_by_service.setdefault(service, set())
        for endpoint in endpoint_slice.get("endpoints") or []:
            conditions = endpoint.get("conditions") or {}
            if (conditions.get("ready") is not False) is ready:
                target = endpoint.get("targetRef") or {}
                uids.add(str(target.get("uid", "")))

    return {service: frozenset(uids) for service, uids in uids_by_service.items()}


def parse_recent_events(events: list[Object], object_names: Collection[str], now: float) -> tuple[Event, ...]:
    """Return the events of the last ``RECENT_EVENT_SECONDS`` about the named objects, oldest first."""
    recent = []
    for event in events:
        involved, timestamp = event["involvedObject"], parse_timestamp(get_event_timestamp(event))
        if involved.get("name") in object_names and (
            timestamp is None or now - timestamp <= RECENT_EVENT_SECONDS
        ):
            count = int(event.get("count") or (event.get("series") or {}).get("count") or 1)
            recent.append(
                Event(
                    f"{involved.get('kind')}/{involved.get('name')}",
                    str(event.get("reason", "")),
                    str(event.get("message", "")),
                    count,
                    get_event_timestamp(event),
                )
            )
    return tuple(sorted(recent, key=lambda event: event.timestamp))
