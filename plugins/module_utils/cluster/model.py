# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Immutable records that describe a cluster at one moment. No method here calls an API or makes a decision.

Small records are named tuples. A dataclass takes ten times as long to define, which slows every module run.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..base.errors import Refused
from ..base.reasons import get_hint
from ..records.names import format_pvc_name
from ..server.content import RecordComparison
from ..server.metrics import ProbeResult, RaftGroupView
from ..server.profiles import DEFAULT_SNAPSHOT_BEHAVIOR, RaftSnapshotBehavior
from .member_addresses import MemberAddresses
from .names import DEFAULT_PVC_TEMPLATE, PAUSED_ANNOTATION


@dataclass(frozen=True)
class Pod:
    """A member's pod, as Kubernetes reports it."""

    name: str
    uid: str
    phase: str
    ready: bool
    terminating: bool  # the pod is being deleted, or its server is about to restart with a new image
    restart_count: int
    image: str
    revision: str
    node: str
    created_at: str  # RFC 3339
    container_running: bool
    problem_code: str = ""  # reason code for what keeps the pod from running
    message: str = ""  # Kubernetes' description of that problem
    started_at: str = ""  # RFC 3339; when the running container started
    last_exit: str = ""  # how the previous container terminated
    startup_grace_seconds: int = 0  # how long the probes allow the container to start
    # Time from scheduling until the pod's volumes and network were ready.
    sandbox_setup_seconds: int | None = None
    # Time from container start until Ready. None if the probes run too rarely to measure it.
    seconds_to_ready: int | None = None
    ready_since: float | None = None  # Unix seconds; None unless the pod is Ready
    stop_delay_seconds: int = 0  # how long a sleep in the preStop handler keeps the server running
    has_log_hold: bool = False
    has_volume_guard: bool = False
    has_record_guard: bool = False
    may_start_empty: bool = False  # the pod has the guard's permit
    planned_restart_count: int = 0  # ``restart_count`` just after the image last changed in this pod

    @property
    def is_being_deleted(self) -> bool:
        """Whether the pod is terminating, and not only its server."""
        return self.terminating and self.restart_count >= self.planned_restart_count

    @property
    def crash_count(self) -> int:
        """How often the server has restarted with its current image."""
        return max(0, self.restart_count - self.planned_restart_count)

    @property
    def is_terminating_or_ended(self) -> bool:
        """Whether the pod is being deleted, or all its containers have stopped for good."""
        return self.terminating or self.phase in ("Failed", "Succeeded")


class VolumeUsage(t.NamedTuple):
    """Capacity and free space of a mounted volume's file system, as measured by the kubelet."""

    capacity_bytes: int
    free_bytes: int
    inodes: int
    inodes_free: int
    measured_at: str = ""  # RFC 3339

    @property
    def free_percent(self) -> float:
        """The percentage of free bytes or of free inodes, whichever is lower."""
        percentages = [
            100 * free / total
            for free, total in ((self.free_bytes, self.capacity_bytes), (self.inodes_free, self.inodes))
            if total
        ]
        return min(percentages, default=0.0)


class PvcMount(t.NamedTuple):
    """A pod that mounts a PVC. ``ordinal`` is None if the pod does not belong to the StatefulSet."""

    pod: str
    node: str
    ordinal: int | None
    pod_started_at: str = ""  # RFC 3339; when the kubelet accepted the pod
    read_only: bool = False  # no container of the pod can write to the volume


@dataclass(frozen=True)
class Pvc:
    """A member's PersistentVolumeClaim. The member's ordinal comes from the PVC's name."""

    name: str
    ordinal: int
    uid: str
    phase: str
    requested_size: str
    capacity: str  # the actual size; empty if unknown
    volume: str
    storage_class: str | None = None
    modes: frozenset[str] = frozenset()  # the access modes and the volume mode
    labels: Mapping[str, str] = field(default_factory=dict)
    owners: Mapping[str, str] = field(default_factory=dict)  # UID -> kind and name
    resource_version: str = ""  # used as the precondition of a write
    terminating: bool = False
    finalizers: tuple[str, ...] = ()
    conditions: Mapping[str, str] = field(default_factory=dict)  # type -> message, for true conditions
    resize_status: str = ""  # from status.allocatedResourceStatuses
    mounts: tuple[PvcMount, ...] = ()
    holders: tuple[str, ...] = ()  # see ``pvc_holders``; only an observation of the members sets this
    # None if the volume has not been measured yet. A Reason explains why the usage could not be read.
    usage: VolumeUsage | Reason | None = None
    event_message: str = ""  # message of the latest event about the PVC, if events were read
    event_timestamp: float | None = None  # time of that event, in Unix seconds


class Node(t.NamedTuple):
    """The health conditions of a node. ``ready`` is None if the node could not be read."""

    name: str
    ready: bool | None
    pressure_conditions: tuple[str, ...] = ()  # DiskPressure, MemoryPressure, PIDPressure
    is_control_plane: bool = False


class DisruptionBudget(t.NamedTuple):
    """A PodDisruptionBudget that covers the members."""

    name: str
    disruptions_allowed: int
    evictions_blocked: bool = False  # an operation of this collection has blocked evictions


@dataclass(frozen=True)
class Event:
    """A recent Kubernetes warning event about the StatefulSet, its pods or its PVCs."""

    involved_object: str  # kind/name
    reason: str
    message: str
    count: int
    timestamp: str  # RFC 3339


@dataclass(frozen=True)
class Member:
    """One ordinal of the StatefulSet, with its pod, its PVC and the server's responses to health queries."""

    ordinal: int
    id: int
    pod: Pod | None
    pvc: Pvc | None
    ready: ProbeResult
    alive: ProbeResult
    raft: Mapping[str, RaftGroupView] | None  # by raft group; None if the raft status could not be read
    raft_error: ProbeResult
    # The raft groups in which its agent reports missing records. Read only while a member does not answer.
    damaged_groups: tuple[str, ...] = ()

    @property
    def is_kept_stopped(self) -> bool:
        """Whether the member's agent does not start the server, because records are missing."""
        return bool(self.damaged_groups) and self.raft is None


@dataclass(frozen=True)
class StatefulSetView:
    """The fields of a StatefulSet that health checks and operations use."""

    name: str
    uid: str
    replicas: int
    first_ordinal: int
    generation_observed: bool  # the controller has observed the latest generation
    partition: int
    current_revision: str
    update_revision: str
    image: str
    strategy: str = "RollingUpdate"  # or OnDelete
    template_hash: str = ""  # hash of the pod template
    annotations: Mapping[str, str] = field(default_factory=dict)
    resource_version: str = ""  # used as the precondition of a write
    pod_create_error: str = ""  # the controller's error, if its last attempt to create a pod failed
    config_map: str = ""  # the ConfigMap that the pod template mounts
    pvc_template: str = DEFAULT_PVC_TEMPLATE  # name of the volumeClaimTemplate for the data
    has_pvc_template: bool = True  # False if there are no volumeClaimTemplates
    pvc_deletion_triggers: tuple[str, ...] = ()  # when the retention policy deletes PVCs
    terminating: bool = False
    service_name: str = ""  # the headless Service that gives the members their DNS names
    restart_pod_uids: frozenset[str] = frozenset()  # pods to recreate although their template is unchanged
    has_log_hold: bool = False  # in the pod template
    updated_replicas: int = 0  # how many pods the controller has seen with the update revision

    @property
    def is_paused(self) -> bool:
        """Whether the user has paused rolling updates."""
        return self.annotations.get(PAUSED_ANNOTATION) == "true"

    def pvc_name(self, ordinal: int) -> str:
        """Return the name of the PVC that stores a member's data."""
        return format_pvc_name(self.name, ordinal, self.pvc_template)


@dataclass(frozen=True)
class Reason:
    """A health finding, or the reason why something could not be read.

    ``code`` is a stable reason code. ``member`` is an ordinal, ``group`` a raft group and ``pvc`` a PVC name.
    ``hint`` replaces the hint of the reason code, for advice that depends on the cluster's state.
    """

    code: str
    message: str
    member: int | None = None
    group: str | None = None
    pvc: str | None = None
    hint: str = ""
    # The values of the placeholders in the code's hint. The default for ``ordinal`` is ``member``.
    hint_values: Mapping[str, object] = field(default_factory=dict, compare=False)

    @classmethod
    def from_error(cls, error: Refused) -> Reason:
        """Return a failed precondition as a finding that is about no member in particular."""
        return cls(error.reason, str(error), hint=error.hint)

    def format_hint(self) -> str:
        """Return this finding's own hint, or else its code's hint with the known values filled in."""
        return self.hint or get_hint(self.code, **{"ordinal": self.member, **self.hint_values})

    def to_error(self) -> Refused:
        """Return the error for a precondition that fails for this reason."""
        return Refused(self.code, self.message, self.format_hint())

    def to_dict(self, *fields: str) -> dict[str, t.Any]:
        """Return the given fields for a module result; by default code, member, group and message."""
        return {name: getattr(self, name) for name in fields or ("code", "member", "group", "message")}


@dataclass(frozen=True)
class Observation:
    """The state of a cluster, read in one round of concurrent requests."""

    timestamp: float  # Unix seconds
    duration_ms: int  # of the whole round
    request_count: int
    sts: StatefulSetView | None
    members: tuple[Member, ...]
    pods_resource_version: str = ""  # resourceVersion of the pod list; a watch continues from it
    profile: str = ""  # name of the server profile used for the observation
    # The StatefulSet's pods outside its range of ordinals. If the StatefulSet is gone, its orphaned pods.
    foreign_pods: tuple[str, ...] = ()
    missing_config_maps: tuple[str, ...] = ()  # ConfigMaps that the pod template needs but that do not exist
    # (pod name, ordinal) for each other pod that can write to the PVC of the member with that ordinal
    foreign_pvc_writers: tuple[tuple[str, int], ...] = ()
    nodes: Mapping[str, Node] = field(default_factory=dict)  # the nodes that run members
    # The members whose node would reject a pod of the newest template, for example because it is cordoned.
    displaced_ordinals: frozenset[int] = frozenset()
    # ordinal -> a sentence that says why the member could not be scheduled again if its pod were deleted now
    unschedulable_reasons: Mapping[int, str] = field(default_factory=dict)
    pdbs: tuple[DisruptionBudget, ...] | None = None  # None if they could not be read
    # Service -> UIDs of the pods that receive its traffic. None if the EndpointSlices could not be read.
    ready_endpoints: Mapping[str, frozenset[str]] | None = None
    # Service -> UIDs of the pods that it selects but sends no traffic to
    unready_endpoints: Mapping[str, frozenset[str]] = field(default_factory=dict)
    addresses: MemberAddresses = field(default_factory=MemberAddresses)
    events: tuple[Event, ...] = ()
    pvcs_readable: bool = True
    read_errors: tuple[Reason, ...] = ()  # failed requests to the Kubernetes API
    snapshot_behavior: RaftSnapshotBehavior = DEFAULT_SNAPSHOT_BEHAVIOR  # from the server's profile
    # ordinal -> how the member's records compare with the others'. None if no comparison was made.
    content_comparisons: Mapping[int, RecordComparison] | None = None
    blocked_proxy: Reason | None = None  # set if a NetworkPolicy probably keeps the members from answering

    @property
    def annotations(self) -> Mapping[str, str]:
        """The StatefulSet's annotations; empty if there is no StatefulSet."""
        return self.sts.annotations if self.sts else {}

    @property
    def evictions_blocked(self) -> bool:
        """Whether an operation has blocked evictions. That operation is still running or was killed."""
        return any(pdb.evictions_blocked for pdb in self.pdbs or ())


class GroupHealth(t.NamedTuple):
    """The health of one raft group, evaluated across all its members."""

    name: str
    leader: int | None  # raft id of the leader; None unless there is exactly one
    term: int | None
    voters: tuple[int, ...]
    writes_possible: bool
    reasons: tuple[Reason, ...]


class RestartSafety(t.NamedTuple):
    """Whether a member can be restarted safely.

    A restart is safe if every raft group keeps a majority of caught-up voters without the member, and the
    member's pod can be scheduled again.
    """

    ordinal: int
    is_safe: bool
    reason: str
    code: str = "would_break_quorum"  # reason code; only meaningful if the restart is not safe

    @property
    def keeps_quorum(self) -> bool:
        """Whether the restart is safe for raft, for an operation that checks the new pod itself."""
        return self.is_safe or self.code == "nowhere_to_go"


@dataclass(frozen=True)
class Health:
    """The result of evaluating the health of one observation."""

    healthy: bool
    reasons: tuple[Reason, ...]
    groups: tuple[GroupHealth, ...]
    restart_safety: tuple[RestartSafety, ...]
    concerns: tuple[Reason, ...] = ()  # warnings; they do not make the cluster unhealthy


class EvaluatedState(t.Protocol):
    """Anything that has an observation and its health result, such as the state of an operation."""

    @property
    def observation(self) -> Observation:
        """The observed state of the cluster at one moment."""

    @property
    def health(self) -> Health:
        """The result of running the health checks on ``observation``."""
