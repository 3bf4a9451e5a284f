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
from .names import TEMPLATE, claim_name


@dataclass(frozen=True)
class Pod:
    """A member's pod as Kubernetes tells it."""

    name: str
    uid: str
    phase: str
    ready: bool
    terminating: bool
    restarts: int
    image: str
    revision: str
    node: str
    ip: str
    created: str  # RFC 3339
    started: bool  # the container runs
    trouble: str = ""  # stable code of what keeps it from running
    message: str = ""  # Kubernetes' own words for it
    started_at: str = ""  # RFC 3339, of the container that runs now
    last_exit: str = ""  # how the container ended before
    grace: int = 0  # seconds that its probes give it to start
    prepared: int | None = None  # seconds from its place on a node until its volumes and network were there
    ready_after: int | None = None  # seconds from its container's start; None where probes look too seldom


class Usage(t.NamedTuple):
    """What a mounted volume's file system has, as the kubelet measured it; bytes, and numbers of inodes."""

    capacity: int
    free: int
    inodes: int
    inodes_free: int
    measured: str = ""  # RFC 3339

    @property
    def free_percent(self) -> float:
        """Share that is free, of bytes or of inodes: the smaller."""
        shares = [
            100 * free / whole
            for free, whole in ((self.free, self.capacity), (self.inodes_free, self.inodes))
            if whole
        ]
        return min(shares, default=0.0)


class Mount(t.NamedTuple):
    """A pod that mounts a claim; ``ordinal`` is None where the pod is not one of the set."""

    pod: str
    node: str
    ordinal: int | None
    since: str = ""  # RFC 3339, when its node took the pod
    reads: bool = False  # and can write nothing


@dataclass(frozen=True)
class Claim:
    """A claim, under a name that gives an ordinal."""

    name: str
    ordinal: int
    uid: str
    phase: str
    size: str  # asked for
    capacity: str  # that it has; empty where that is not known
    volume: str
    storage_class: str | None = None
    modes: frozenset[str] = frozenset()  # access modes, and the volume mode
    labels: t.Mapping[str, str] = field(default_factory=dict)
    owners: t.Mapping[str, str] = field(default_factory=dict)  # uid -> kind and name
    version: str = ""  # resourceVersion: the precondition of a write
    terminating: bool = False
    finalizers: tuple[str, ...] = ()  # what keeps it while it is being deleted
    conditions: t.Mapping[str, str] = field(default_factory=dict)  # type -> message, of those that are true
    resize: str = ""  # how far a growth is, in Kubernetes' word
    mounts: tuple[Mount, ...] = ()
    usage: Usage | Reason | None = None  # None: not measured yet; a Reason says why it could not be learned
    words: str = ""  # of the newest event about it, where it was asked for
    heard: float | None = None  # when that was said, in Unix seconds


class Node(t.NamedTuple):
    """What speaks against a node: ``ready`` is None where it could not be learned."""

    name: str
    ready: bool | None
    pressures: tuple[str, ...] = ()  # DiskPressure, MemoryPressure, PIDPressure


class Budget(t.NamedTuple):
    """A PodDisruptionBudget that covers the members."""

    name: str
    allowed: int  # disruptions that would be granted now
    closed: bool = False  # by an operation of ours


@dataclass(frozen=True)
class Event:
    """One warning of the last minutes about the set, its pods or its claims."""

    object: str  # kind/name
    reason: str
    message: str
    count: int
    at: str  # RFC 3339


@dataclass(frozen=True)
class Member:
    """One ordinal of the StatefulSet: its pod, its claim, its own answers."""

    ordinal: int
    id: int
    pod: Pod | None
    claim: Claim | None
    ready: ProbeResult
    alive: ProbeResult
    raft: t.Mapping[str, RaftGroupView] | None  # None: could not learn
    raft_error: ProbeResult


@dataclass(frozen=True)
class SetView:
    """The StatefulSet itself."""

    name: str
    uid: str
    replicas: int
    first_ordinal: int
    observed: bool  # the controller has seen the newest generation
    partition: int
    current_revision: str
    update_revision: str
    image: str
    strategy: str = "RollingUpdate"  # or OnDelete
    template: str = ""  # digest of the pod template
    annotations: t.Mapping[str, str] = field(default_factory=dict)
    version: str = ""  # resourceVersion: the precondition of a write
    create_failure: str = ""  # the controller's words when its last attempt to create a pod failed
    config_map: str = ""  # the one that the template mounts
    claim_template: str = TEMPLATE  # the one that holds the data
    has_claims: bool = True  # it has a claim template at all
    deletes: tuple[str, ...] = ()  # when it deletes claims by itself
    terminating: bool = False
    service: str = ""  # the one by which members have names
    restarting: frozenset[str] = frozenset()  # UIDs of pods that are to be made anew as they are

    def claim(self, ordinal: int) -> str:
        """The name of the claim that a member has its data on."""
        return claim_name(self.name, ordinal, self.claim_template)


@dataclass(frozen=True)
class Reason:
    """One finding, or why a fact could not be learned. ``code`` is stable; ``member`` an ordinal; ``group`` a
    raft group; ``claim`` the name of one.
    """

    code: str
    message: str
    member: int | None = None
    group: str | None = None
    claim: str | None = None

    def row(self, *fields: str) -> dict[str, t.Any]:
        """It as results have it: these fields in this order, or those that all of them share."""
        return {name: getattr(self, name) for name in fields or ("code", "member", "group", "message")}


@dataclass(frozen=True)
class Observation:
    """One pass, read concurrently; ``at`` is Unix seconds, ``took_ms`` the whole pass."""

    at: float
    took_ms: int
    requests: int
    set: SetView | None
    members: tuple[Member, ...]
    version: str = ""  # of the pods' list; a watch goes on from here
    profile: str = ""  # by which it was looked at
    # the set's, but none of its ordinals; where it is gone, those it has left
    foreign_pods: tuple[str, ...] = ()
    missing: tuple[str, ...] = ()  # ConfigMaps that the pod template needs, and that do not exist
    # a pod that mounts a member's claim without being it, and whose
    intruders: tuple[tuple[str, int], ...] = ()
    nodes: t.Mapping[str, Node] = field(default_factory=dict)  # those that run members
    # ordinal -> why no node takes its pod again
    nowhere_to_go: t.Mapping[int, str] = field(default_factory=dict)
    budgets: tuple[Budget, ...] | None = None  # None: could not learn
    # service -> UIDs of pods that it sends traffic to (None: could not learn), and of others that it selects
    served: t.Mapping[str, frozenset[str]] | None = None
    withheld: t.Mapping[str, frozenset[str]] = field(default_factory=dict)
    events: tuple[Event, ...] = ()
    claims_known: bool = True
    unknown: tuple[Reason, ...] = ()  # what was asked of Kubernetes and could not be learned
    snapshots: RaftSnapshotBehavior = (
        DEFAULT_SNAPSHOT_BEHAVIOR  # of the server that runs there, as far as its profile knows
    )
    content: t.Mapping[int, RecordComparison] | None = (
        None  # ordinal -> what it holds; None: nobody was asked
    )

    @property
    def budget_closed(self) -> bool:
        """An operation has closed the disruption budget: it is at work, or was killed."""
        return any(budget.closed for budget in self.budgets or ())


class GroupVerdict(t.NamedTuple):
    """One raft group judged over all its members."""

    name: str
    leader: int | None  # the id of the one member that leads and is followed
    term: int | None
    voters: tuple[int, ...]
    writes_possible: bool
    reasons: tuple[Reason, ...]


class RestartVerdict(t.NamedTuple):
    """Would every group keep a majority of caught-up voters without this ordinal, and would it come back?"""

    ordinal: int
    ok: bool
    reason: str
    code: str = "would_break_quorum"  # of that, where it may not go


@dataclass(frozen=True)
class Verdict:
    """The answer of one pass."""

    healthy: bool
    reasons: tuple[Reason, ...]
    groups: tuple[GroupVerdict, ...]
    restarts: tuple[RestartVerdict, ...]
    concerns: tuple[Reason, ...] = ()  # worth knowing; does not speak against health


class EvaluatedState(t.Protocol):
    """An observation with its health result. The state of every operation has both."""

    @property
    def seen(self) -> Observation:
        """The cluster at one moment."""

    @property
    def verdict(self) -> Verdict:
        """The health result for that observation."""
