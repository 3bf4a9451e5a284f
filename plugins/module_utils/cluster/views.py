# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes' objects into the model. Pure; an absent field has the meaning that the API gives its
absence.
"""

from __future__ import annotations

import hashlib
import json
import re
import typing as t
from datetime import datetime

from ..aliases import Object
from ..compat import UTC
from ..k8s import pod_diagnosis
from ..k8s.event_messages import get_event_timestamp
from ..k8s.objects import get_container_status, get_owner_uids, get_true_conditions
from ..k8s.selectors import matches_selector
from ..server.profiles import Profile, find_server_container
from .model import DisruptionBudget, Event, Node, Pod, Pvc, PvcMount, Reason, StatefulSetView, VolumeUsage
from .names import (
    EVICTIONS_BLOCKED_ANNOTATION,
    FINISHED_ANNOTATION,
    STAGED_ANNOTATION,
    find_data_pvc_template,
    list_pvc_deletion_triggers,
)

_VOLUME_STATS_FIELDS = ("capacityBytes", "availableBytes", "inodes", "inodesFree")


def parse_volume_stats(summary: t.Mapping[str, t.Any], namespace: str) -> dict[str, VolumeUsage]:
    """Claim name -> what its volume has, from one kubelet's ``/stats/summary``; a claim without whole figures
    is left out.
    """
    found: dict[str, VolumeUsage] = {}
    for pod in _as_dict_list(summary.get("pods")):
        for volume in _as_dict_list(pod.get("volume")):
            claim = volume.get("pvcRef")
            figures = [n for n in map(volume.get, _VOLUME_STATS_FIELDS) if isinstance(n, int) and n >= 0]
            if not isinstance(claim, dict) or claim.get("namespace") != namespace:
                continue
            if len(figures) == len(_VOLUME_STATS_FIELDS):
                capacity, free, inodes, inodes_free = figures
                measured = str(volume.get("time", ""))
                found[str(claim.get("name"))] = VolumeUsage(capacity, free, inodes, inodes_free, measured)
    return found


def _as_dict_list(value: object) -> list[dict[str, t.Any]]:
    return [item for item in value if isinstance(item, dict)] if isinstance(value, list) else []


RECENT_EVENT_SECONDS = 600
NODE_PRESSURE_CONDITIONS = ("DiskPressure", "MemoryPressure", "PIDPressure")


def parse_timestamp(text: str) -> float | None:
    """RFC 3339 in UTC, with or without a fraction, as Unix seconds; None where it is none."""
    try:
        moment = datetime.fromisoformat(re.sub(r"\.\d+|Z$", "", text or ""))
    except ValueError:
        return None
    return moment.replace(tzinfo=UTC).timestamp()


def list_desired_ordinals(view: StatefulSetView | None) -> range:
    """The ordinals that the set is to have."""
    return range(view.first_ordinal, view.first_ordinal + view.replicas) if view else range(0)


def find_owned_pods(pods: list[Object], sts: Object | None) -> dict[int, Object]:
    """The set's pods by ordinal, known by owner and name."""
    if not sts:
        return {}
    meta = sts["metadata"]
    member_name = re.compile(re.escape(meta["name"]) + r"-(\d+)")
    found = {}
    for pod in pods:
        match = member_name.fullmatch(pod["metadata"]["name"])
        if match and meta["uid"] in get_owner_uids(pod):
            found[int(match[1])] = pod
    return found


def parse_statefulset(sts: Object, profile: Profile) -> StatefulSetView:
    """A StatefulSet as the model has it; absent counters mean zero."""
    spec, status = sts["spec"], sts.get("status", {})
    return StatefulSetView(
        name=sts["metadata"]["name"],
        uid=sts["metadata"]["uid"],
        replicas=spec.get("replicas", 1),
        first_ordinal=spec.get("ordinals", {}).get("start", 0),
        generation_observed=status.get("observedGeneration", 0) >= sts["metadata"].get("generation", 1),
        partition=spec.get("updateStrategy", {}).get("rollingUpdate", {}).get("partition", 0),
        current_revision=status.get("currentRevision", ""),
        update_revision=status.get("updateRevision", ""),
        image=find_server_container(spec["template"]["spec"], profile.container_name)["image"],
        strategy=spec.get("updateStrategy", {}).get("type", "RollingUpdate"),
        template_hash=hash_pod_template(spec["template"]),
        annotations=read_statefulset_annotations(sts),
        resource_version=sts["metadata"].get("resourceVersion", ""),
        config_map=find_config_volume(spec["template"])["configMap"].get("name", ""),
        pvc_template=find_data_pvc_template(sts),
        has_pvc_template=bool(spec.get("volumeClaimTemplates")),
        pvc_deletion_triggers=list_pvc_deletion_triggers(sts),
        terminating="deletionTimestamp" in sts["metadata"],
        service_name=spec.get("serviceName", ""),
    )


def find_config_volume(template: Object) -> Object:
    """The volume with the configuration; one that names no ConfigMap where there is none."""
    volumes = [v for v in template["spec"].get("volumes", []) if "configMap" in v]
    found: Object = next(
        (v for v in volumes if v["name"] == "config"), volumes[0] if volumes else {"configMap": {"name": ""}}
    )
    return found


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


def read_statefulset_annotations(sts: Object) -> dict[str, str]:
    """Return a StatefulSet's annotations, with a legacy hash of its template replaced by ``digest``."""
    found = dict(sts["metadata"].get("annotations") or {})
    for key in found.keys() & {STAGED_ANNOTATION, FINISHED_ANNOTATION}:
        if found[key] == hash_pod_template_legacy(sts["spec"]["template"]):
            found[key] = hash_pod_template(sts["spec"]["template"])
    return found


def is_template_staged(sts: Object) -> bool:
    """Check whether the StatefulSet's pod template is the one that an upgrade or a rollback has staged."""
    return read_statefulset_annotations(sts).get(STAGED_ANNOTATION) == hash_pod_template(
        sts["spec"]["template"]
    )


def parse_pod(pod: Object, name: str) -> Pod:
    """A pod as the model has it, with what keeps it from running in Kubernetes' own words."""
    meta, spec, status = pod["metadata"], pod["spec"], pod.get("status", {})
    conditions = {c["type"]: c for c in status.get("conditions", [])}
    described = find_server_container(spec, name)
    mine = get_container_status(pod, described["name"])
    ready = "Ready" in get_true_conditions(pod)
    trouble, message = pod_diagnosis.diagnose_pod(pod, mine, ready)
    return Pod(
        name=meta["name"],
        uid=meta["uid"],
        phase=status.get("phase", "Unknown"),
        ready=ready,
        terminating="deletionTimestamp" in meta,
        restart_count=mine.get("restartCount", 0),
        image=described["image"],
        revision=meta.get("labels", {}).get("controller-revision-hash", ""),
        node=spec.get("nodeName", ""),
        ip=status.get("podIP", ""),
        created_at=meta.get("creationTimestamp", ""),
        container_running="running" in mine.get("state", {}),
        problem_code=trouble,
        message=message,
        started_at=mine.get("state", {}).get("running", {}).get("startedAt", ""),
        last_exit=pod_diagnosis.format_termination(mine.get("lastState", {}).get("terminated")),
        startup_grace_seconds=_compute_startup_grace_seconds(described, mine),
        sandbox_setup_seconds=_compute_seconds_between_conditions(
            conditions, "PodScheduled", "PodReadyToStartContainers"
        ),
        seconds_to_ready=_compute_seconds_to_ready(described, mine, conditions.get("Ready", {})),
    )


def _compute_seconds_to_ready(described: Object, status: Object, ready: Object) -> int | None:
    """Whole seconds from a container's start until it was ready; None where it is not, or where its probes
    look less often than each second.
    """
    probes = [described[kind] for kind in ("startupProbe", "readinessProbe") if described.get(kind)]
    if not probes or ready.get("status") != "True":
        return None
    for probe in probes:
        if probe.get("initialDelaySeconds", 0) > 1 or probe.get("periodSeconds") != 1:
            return None

    begun = parse_timestamp(status.get("state", {}).get("running", {}).get("startedAt", ""))
    end = parse_timestamp(ready.get("lastTransitionTime", ""))
    return None if begun is None or end is None else max(0, int(end - begun))


def _compute_seconds_between_conditions(
    conditions: t.Mapping[str, Object], first: str, then: str
) -> int | None:
    """Whole seconds from one condition of a pod to another; None where either does not hold, or is not told
    by this Kubernetes.
    """
    times = []
    for kind in (first, then):
        condition = conditions.get(kind, {})
        if condition.get("status") != "True":
            return None
        times.append(parse_timestamp(condition.get("lastTransitionTime", "")))
    begin, end = times
    return None if begin is None or end is None else max(0, int(end - begin))


def _compute_startup_grace_seconds(described: Object, status: Object) -> int:
    """Seconds that Kubernetes gives a container to start before it acts; 0 once its startup probe passed."""
    startup = described.get("startupProbe")
    if startup and status.get("started"):
        return 0
    probe = startup or described.get("livenessProbe") or described.get("readinessProbe") or {}
    periods = int(probe.get("periodSeconds", 10)) * int(probe.get("failureThreshold", 3))
    return int(probe.get("initialDelaySeconds", 0)) + periods


VolumeUsageByNode: t.TypeAlias = t.Mapping[
    str, t.Mapping[str, VolumeUsage] | Reason
]  # node -> ``usages``, or why not


def parse_pvc(
    claim: Object, ordinal: int, mounted: tuple[PvcMount, ...] = (), measured: VolumeUsageByNode | None = None
) -> Pvc:
    """A claim as the model has it."""
    meta, spec, status = claim["metadata"], claim["spec"], claim.get("status", {})
    conditions = [c for c in status.get("conditions", []) if c.get("status") != "False"]

    return Pvc(
        name=meta["name"],
        ordinal=ordinal,
        uid=meta["uid"],
        phase=status.get("phase", "Unknown"),
        requested_size=spec["resources"]["requests"]["storage"],
        capacity=status.get("capacity", {}).get("storage", ""),
        volume=spec.get("volumeName", ""),
        storage_class=spec.get("storageClassName"),
        modes=get_pvc_modes(spec),
        labels=meta.get("labels", {}),
        owners={o["uid"]: f"{o['kind']} {o['name']}" for o in meta.get("ownerReferences", [])},
        resource_version=meta.get("resourceVersion", ""),
        terminating="deletionTimestamp" in meta,
        finalizers=tuple(meta.get("finalizers", ())),
        conditions={c["type"]: c.get("message", "") for c in conditions},
        resize_status=status.get("allocatedResourceStatuses", {}).get("storage", ""),
        mounts=mounted,
        usage=find_pvc_usage(meta["name"], mounted, measured or {}),
    )


def get_pvc_modes(spec: Object) -> frozenset[str]:
    """Access modes and volume mode of a claim or its template."""
    return frozenset([*spec.get("accessModes", []), spec.get("volumeMode", "Filesystem")])


def find_pvc_mounts(pods: list[Object], sts: Object | None) -> dict[str, tuple[PvcMount, ...]]:
    """Claim name -> the pods that mount it; a pod that has ended mounts nothing."""
    ordinals = {pod["metadata"]["name"]: ordinal for ordinal, pod in find_owned_pods(pods, sts).items()}
    found: dict[str, tuple[PvcMount, ...]] = {}
    for pod in pods:
        phase = pod.get("status", {}).get("phase")
        if phase in ("Succeeded", "Failed"):
            continue

        name, spec = pod["metadata"]["name"], pod["spec"]
        since = pod.get("status", {}).get("startTime", "")
        for volume in spec.get("volumes", []):
            claim = volume.get("persistentVolumeClaim", {}).get("claimName")
            if claim:
                reads = _is_mounted_read_only(spec, volume)
                mount = PvcMount(name, spec.get("nodeName", ""), ordinals.get(name), since, reads)
                found[claim] = (*found.get(claim, ()), mount)
    return found


def _is_mounted_read_only(spec: Object, volume: Object) -> bool:
    """Can a pod write nothing to a volume, as one that backs it up?"""
    if volume["persistentVolumeClaim"].get("readOnly"):
        return True
    mounted = []
    for kind in ("initContainers", "containers", "ephemeralContainers"):
        for each in spec.get(kind) or ():
            mounted += [m for m in each.get("volumeMounts") or () if m["name"] == volume["name"]]
    return bool(mounted) and all(mount.get("readOnly") for mount in mounted)


def list_foreign_writers(mounted: t.Iterable[PvcMount], ordinal: int) -> tuple[str, ...]:
    """The pods that can write to a member's claim without being that member."""
    return tuple(mount.pod for mount in mounted if mount.ordinal != ordinal and not mount.read_only)


def find_pvc_usage(
    claim: str, mounted: t.Iterable[PvcMount], measured: VolumeUsageByNode
) -> VolumeUsage | Reason | None:
    """What the nodes on which a claim is mounted say of its volume."""
    answers = [measured[mount.node] for mount in mounted if mount.node in measured]
    for answer in answers:
        if not isinstance(answer, Reason) and claim in answer:
            return answer[claim]
    return next((answer for answer in answers if isinstance(answer, Reason)), None)


HOST_PATH_HAS_NO_STATS = Reason(
    "space_unmeasurable",
    "its volume is a hostPath, of which a kubelet has no statistics: what it has left is unknown",
)


def has_kubelet_stats(volume: Object) -> bool:
    """Does a kubelet measure volumes of this kind?"""
    return "hostPath" not in volume["spec"]


def parse_node(name: str, node: Object | None) -> Node:
    """A node as the model has it; one that does not exist is not ready."""
    if node is None:
        return Node(name, False)

    true = get_true_conditions(node)
    return Node(
        name, "Ready" in true, tuple(pressure for pressure in NODE_PRESSURE_CONDITIONS if pressure in true)
    )


def parse_matching_pdbs(objects: list[Object], labels: t.Mapping[str, str]) -> tuple[DisruptionBudget, ...]:
    """The budgets whose selector takes in pods with these labels."""
    covering = [b for b in objects if matches_selector(b["spec"].get("selector"), labels)]
    return tuple(
        DisruptionBudget(
            b["metadata"]["name"],
            b.get("status", {}).get("disruptionsAllowed", 0),
            is_blocking_evictions(b),
        )
        for b in covering
    )


def is_blocking_evictions(budget: Object) -> bool:
    """Has an operation of ours closed it, and has nobody opened it since, as a tool does that keeps what it
    has once applied?
    """
    notes = budget["metadata"].get("annotations") or {}
    return EVICTIONS_BLOCKED_ANNOTATION in notes and budget["spec"].get("maxUnavailable") == 0


def parse_endpoint_slices(slices: list[Object], ready: bool) -> dict[str, frozenset[str]]:
    """Service -> UIDs of the pods that it sends traffic to; or of those that it selects and sends none to."""
    found: dict[str, set[str]] = {}
    for piece in slices:
        service = piece["metadata"].get("labels", {}).get("kubernetes.io/service-name", "")
        uids = found.setdefault(service, set())
        for endpoint in piece.get("endpoints") or []:
            conditions = endpoint.get("conditions") or {}
            if (conditions.get("ready") is not False) is ready:
                target = endpoint.get("targetRef") or {}
                uids.add(str(target.get("uid", "")))

    return {service: frozenset(uids) for service, uids in found.items()}


def parse_recent_events(objects: list[Object], names: t.Collection[str], now: float) -> tuple[Event, ...]:
    """Warnings of the last minutes about these names, the oldest first."""
    found = []
    for e in objects:
        about, at = e["involvedObject"], parse_timestamp(get_event_timestamp(e))
        if about.get("name") in names and (at is None or now - at <= RECENT_EVENT_SECONDS):
            count = int(e.get("count") or (e.get("series") or {}).get("count") or 1)
            found.append(
                Event(
                    f"{about.get('kind')}/{about.get('name')}",
                    str(e.get("reason", "")),
                    str(e.get("message", "")),
                    count,
                    get_event_timestamp(e),
                )
            )
    return tuple(sorted(found, key=lambda e: e.timestamp))
