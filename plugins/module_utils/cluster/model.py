# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Frozen data: what one pass over a cluster has seen. No method here asks or decides.

Small records are named tuples: a dataclass takes ten times as long to define, which every look would pay for.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..server.content import RecordComparison
from ..server.metrics import ProbeResult, RaftGroupView
from ..server.profiles import DEFAULT_SNAPSHOT_BEHAVIOR, RaftSnapshotBehavior
from .names import DEFAULT_PVC_TEMPLATE, format_pvc_name


@dataclass(frozen=True)
class Pod:
    """A member's pod as Kubernetes tells it."""

    name: str
    uid: str
    phase: str
    ready: bool
    terminating: bool
    restart_count: int
    image: str
    revision: str
    node: str
    ip: str
    created_at: str  # RFC 3339
    container_running: bool  # the container runs
    problem_code: str = ""  # stable code of what keeps it from running
    message: str = ""  # Kubernetes' own words for it
    started_at: str = ""  # RFC 3339, of the container that runs now
    last_exit: str = ""  # how the container ended before
    startup_grace_seconds: int = 0  # seconds that its probes give it to start
    sandbox_setup_seconds: int | None = (
        None  # seconds from its place on a node until its volumes and network were there
    )
    seconds_to_ready: int | None = (
        None  # seconds from its container's start; None where probes look too seldom
    )


class VolumeUsage(t.NamedTuple):
    """What a mounted volume's file system has, as the kubelet measured it; bytes, and numbers of inodes."""

    capacity_bytes: int
    free_bytes: int
    inodes: int
    inodes_free: int
    measured_at: str = ""  # RFC 3339

    @property
    def free_percent(self) -> float:
        """Share that is free, of bytes or of inodes: the smaller."""
        shares = [
            100 * free / whole
            for free, whole in ((self.free_bytes, self.capacity_bytes), (self.inodes_free, self.inodes))
            if whole
        ]
        return min(shares, default=0.0)


class PvcMount(t.NamedTuple):
    """A pod that mounts a claim; ``ordinal`` is None where the pod is not one of the set."""

    pod: str
    node: str
    ordinal: int | None
    pod_started_at: str = ""  # RFC 3339, when its node took the pod
    read_only: bool = False  # and can write nothing


@dataclass(frozen=True)
class Pvc:
    """A claim, under a name that gives an ordinal."""

    name: str
    ordinal: int
    uid: str
    phase: str
    requested_size: str  # asked for
    capacity: str  # that it has; empty where that is not known
    volume: str
    storage_class: str | None = None
    modes: frozenset[str] = frozenset()  # access modes, and the volume mode
    labels: t.Mapping[str, str] = field(default_factory=dict)
    owners: t.Mapping[str, str] = field(default_factory=dict)  # uid -> kind and name
    resource_version: str = ""  # resourceVersion: the precondition of a write
    terminating: bool = False
    finalizers: tuple[str, ...] = ()  # what keeps it while it is being deleted
    conditions: t.Mapping[str, str] = field(default_factory=dict)  # type -> message, of those that are true
    resize_status: str = ""  # how far a growth is, in Kubernetes' word
    mounts: tuple[PvcMount, ...] = ()
    usage: VolumeUsage | Reason | None = (
        None  # None: not measured yet; a Reason says why it could not be learned
    )
    event_message: str = ""  # of the newest event about it, where it was asked for
    event_timestamp: float | None = None  # when that was said, in Unix seconds


class Node(t.NamedTuple):
    """What speaks against a node: ``ready`` is None where it could not be learned."""

    name: str
    ready: bool | None
    pressure_conditions: tuple[str, ...] = ()  # DiskPressure, MemoryPressure, PIDPressure


class DisruptionBudget(t.NamedTuple):
    """A PodDisruptionBudget that covers the members."""

    name: str
    disruptions_allowed: int  # disruptions that would be granted now
    evictions_blocked: bool = False  # by an operation of ours


@dataclass(frozen=True)
class Event:
    """One warning of the last minutes about the set, its pods or its claims."""

    involved_object: str  # kind/name
    reason: str
    message: str
    count: int
    timestamp: str  # RFC 3339


@dataclass(frozen=True)
class Member:
    """One ordinal of the StatefulSet: its pod, its claim, its own answers."""

    ordinal: int
    id: int
    pod: Pod | None
    pvc: Pvc | None
    ready: ProbeResult
    alive: ProbeResult
    raft: t.Mapping[str, RaftGroupView] | None  # None: could not learn
    raft_error: ProbeResult


@dataclass(frozen=True)
class StatefulSetView:
    """The StatefulSet itself."""

    name: str
    uid: str
    replicas: int
    first_ordinal: int
    generation_observed: bool  # the controller has seen the newest generation
    partition: int
    current_revision: str
    update_revision: str
    image: str
    strategy: str = "RollingUpdate"  # or OnDelete
    template_hash: str = ""  # digest of the pod template
    annotations: t.Mapping[str, str] = field(default_factory=dict)
    resource_version: str = ""  # resourceVersion: the precondition of a write
    pod_create_error: str = ""  # the controller's words when its last attempt to create a pod failed
    config_map: str = ""  # the one that the template mounts
    pvc_template: str = DEFAULT_PVC_TEMPLATE  # the one that holds the data
    has_pvc_template: bool = True  # it has a claim template at all
    pvc_deletion_triggers: tuple[str, ...] = ()  # when it deletes claims by itself
    terminating: bool = False
    service_name: str = ""  # the one by which members have names
    restart_pod_uids: frozenset[str] = frozenset()  # UIDs of pods that are to be made anew as they are

    def pvc_name(self, ordinal: int) -> str:
        """The name of the claim that a member has its data on."""
        return format_pvc_name(self.name, ordinal, self.pvc_template)


@dataclass(frozen=True)
class Reason:
    """One finding, or why a fact could not be learned. ``code`` is stable; ``member`` an ordinal; ``group`` a
    raft group; ``claim`` the name of one.
    """

    code: str
    message: str
    member: int | None = None
    group: str | None = None
    pvc: str | None = None

    def to_dict(self, *fields: str) -> dict[str, t.Any]:
        """It as results have it: these fields in this order, or those that all of them share."""
        return {name: getattr(self, name) for name in fields or ("code", "member", "group", "message")}


@dataclass(frozen=True)
class Observation:
    """One pass, read concurrently; ``at`` is Unix seconds, ``took_ms`` the whole pass."""

    timestamp: float
    duration_ms: int
    request_count: int
    sts: StatefulSetView | None
    members: tuple[Member, ...]
    pods_resource_version: str = ""  # of the pods' list; a watch goes on from here
    profile: str = ""  # by which it was looked at
    # the set's, but none of its ordinals; where it is gone, those it has left
    foreign_pods: tuple[str, ...] = ()
    missing_config_maps: tuple[str, ...] = ()  # ConfigMaps that the pod template needs, and that do not exist
    # a pod that mounts a member's claim without being it, and whose
    foreign_pvc_writers: tuple[tuple[str, int], ...] = ()
    nodes: t.Mapping[str, Node] = field(default_factory=dict)  # those that run members
    # ordinal -> why no node takes its pod again
    unschedulable_reasons: t.Mapping[int, str] = field(default_factory=dict)
    pdbs: tuple[DisruptionBudget, ...] | None = None  # None: could not learn
    # service -> UIDs of pods that it sends traffic to (None: could not learn), and of others that it selects
    ready_endpoints: t.Mapping[str, frozenset[str]] | None = None
    unready_endpoints: t.Mapping[str, frozenset[str]] = field(default_factory=dict)
    events: tuple[Event, ...] = ()
    pvcs_readable: bool = True
    read_errors: tuple[Reason, ...] = ()  # what was asked of Kubernetes and could not be learned
    snapshot_behavior: RaftSnapshotBehavior = (
        DEFAULT_SNAPSHOT_BEHAVIOR  # of the server that runs there, as far as its profile knows
    )
    content_comparisons: t.Mapping[int, RecordComparison] | None = (
        None  # ordinal -> what it holds; None: nobody was asked
    )

    @property
    def evictions_blocked(self) -> bool:
        """An operation has closed the disruption budget: it is at work, or was killed."""
        return any(budget.evictions_blocked for budget in self.pdbs or ())


class GroupHealth(t.NamedTuple):
    """One raft group judged over all its members."""

    name: str
    leader: int | None  # the id of the one member that leads and is followed
    term: int | None
    voters: tuple[int, ...]
    writes_possible: bool
    reasons: tuple[Reason, ...]


class RestartSafety(t.NamedTuple):
    """Would every group keep a majority of caught-up voters without this ordinal, and would it come back?"""

    ordinal: int
    is_safe: bool
    reason: str
    code: str = "would_break_quorum"  # of that, where it may not go


@dataclass(frozen=True)
class Health:
    """The answer of one pass."""

    healthy: bool
    reasons: tuple[Reason, ...]
    groups: tuple[GroupHealth, ...]
    restart_safety: tuple[RestartSafety, ...]
    concerns: tuple[Reason, ...] = ()  # worth knowing; does not speak against health


class EvaluatedState(t.Protocol):
    """An observation with its health result. The state of every operation has both."""

    @property
    def observation(self) -> Observation:
        """The cluster at one moment."""

    @property
    def health(self) -> Health:
        """The health result for that observation."""
