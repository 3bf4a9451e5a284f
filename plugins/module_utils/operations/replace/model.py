# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Immutable data of a volume replacement: its options, its state and its actions. No decisions are made here.

The *target member* is the member whose volume is replaced. A *seed* is a volume cloned from a healthy member,
which is called the *source*. The *replacement record* is the StatefulSet annotation that stores the progress.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ...base.timing import Timing
from ...cluster.health.raft import HealthLimits
from ...cluster.model import Health, Member, Observation, Pod, Pvc, Reason
from ...cluster.volumes.model import PersistentVolumeView
from ...cluster.volumes.shard_loss import NO_SHARDS, ShardPlacement
from ...engine import model
from ...engine.model import Hold, Wait
from ...engine.pods.empty_start import PermitAction
from ...engine.restarts.downtime_estimates import MAX_SEEDS_PER_RUN
from ...records.state_annotations import ReplacementRecord


@dataclass(frozen=True)
class ReplaceOptions(Timing):
    """The settings of a volume replacement.

    They name the member, say whether its new volume starts empty or as a clone, and give the timeouts in
    seconds.
    """

    ordinal: int
    discard_volume: bool = False  # replace the volume even if the member is serving
    needs_explicit_join: bool = False  # a new member does not ask to join, but waits until it is added
    use_seed: bool = False  # a replacement that starts now uses a seed, and the member stays a voter
    source_ordinal: int | None = None  # the member to clone for the seed; None chooses the best one
    reconnect_seconds: float = 0.0  # how long the leader may be unable to reach a restarted member
    replay_seconds: float = 0.0  # how much longer a start takes, to read the write-ahead files
    namespace: str = ""
    health_limits: HealthLimits = field(default_factory=HealthLimits)
    discard_messages: bool = False  # the user accepts the loss of messages stored on this member


@dataclass(frozen=True)
class RunHistory:
    """The information that a replacement carries from one observation to the next."""

    stability: model.Stability = field(default_factory=model.Stability)
    has_written: bool = False  # this run has changed something
    last_call_error: str = ""  # why the last request failed; empty if it succeeded
    stalled_join_kind: str = ""  # the result of ``classify_stalled_join``; empty if the join has not stalled
    stalled_join_seconds: float = 0.0
    initial_seed_count: int | None = None  # how many seeds had been created before this run started


@dataclass(frozen=True)
class ReplaceState:
    """The state of a replacement: the latest observation, its health result and the history of this run.

    A volume field is None if the PersistentVolume does not exist, and a Reason if it could not be read.
    """

    observation: Observation
    health: Health
    volume: PersistentVolumeView | Reason | None  # the volume of the target member's PVC
    history: RunHistory = RunHistory()
    seed_volume: PersistentVolumeView | Reason | None = None
    # Read only while the member is stopped and still has its old PVC. None: no member lists the shards.
    shard_placement: ShardPlacement | None = NO_SHARDS

    def has_reached_seed_limit(self, record: ReplacementRecord) -> bool:
        """Return whether this run has copied as many volumes as one run may."""
        return record.seeds - (self.history.initial_seed_count or 0) >= MAX_SEEDS_PER_RUN

    @property
    def stall(self) -> model.StallTracker:
        """The time and the number of writes since the replacement last made progress."""
        return self.history.stability.stall


@dataclass(frozen=True)
class SaveReplacementRecord:
    """The action that stores the replacement's progress (``record``) in an annotation on the StatefulSet.

    A ``record`` of None removes the annotation. Each change also makes the StatefulSet controller reconcile
    the StatefulSet again. The controller's back-off could otherwise delay the new pod by about 15 seconds.
    """

    record: ReplacementRecord | None
    problem: str = field(default="", compare=False)  # for the progress line: why another attempt starts


@dataclass(frozen=True)
class RetainVolume:
    """Set a PersistentVolume's reclaim policy to Retain, so that the volume outlives its PVC."""

    name: str
    volume: PersistentVolumeView


@dataclass(frozen=True)
class AddFinalizer:
    """Add the finalizer that keeps the PVC in Terminating after it is deleted."""

    pvc: Pvc


@dataclass(frozen=True)
class DeleteMemberPvc:
    """Delete the member's PVC, so that no new pod can start with it."""

    pvc: Pvc


@dataclass(frozen=True)
class StopMember:
    """The action that stops the member that is being replaced, by deleting its pod."""

    pod: Pod


@dataclass(frozen=True)
class LeaveRaftGroups:
    """Ask the raft leader to remove the member that is being replaced from every raft group."""

    leader_id: int


@dataclass(frozen=True)
class CopyVolume:
    """Clone a healthy member's volume, verify the clone, and record its name on the StatefulSet.

    Unlike the other actions, this action takes many API writes.
    """

    source: Member


@dataclass(frozen=True)
class LiftFence:
    """Delete the inspection pod of a fenced (deliberately stopped) member, because it mounts the old PVC."""


@dataclass(frozen=True)
class ReserveClonedVolume:
    """The action that reserves the cloned PersistentVolume for the member's new PVC."""

    volume_name: str
    pvc: str


@dataclass(frozen=True)
class DiscardCopy:
    """Delete a cloned volume that no member will use, then store ``record`` on the StatefulSet."""

    volume_name: str
    pvc: str
    record: ReplacementRecord


@dataclass(frozen=True)
class RemoveFinalizer:
    """Remove the finalizer that keeps a deleted PVC in Terminating."""

    pvc: Pvc


@dataclass(frozen=True)
class JoinRaftGroups:
    """Ask the raft leader to finish adding the member as a voter.

    With ``as_learner``, ask the leader to add the member as a learner (non-voting member) instead. That is
    the first step for a member that no raft group knows yet.
    """

    leader_id: int
    address: str
    as_learner: bool = False


@dataclass(frozen=True)
class Replaced:
    """The final action: the member is serving from a new volume.

    With ``was_cancelled``, the member is serving from its original volume, which was never released.
    """

    was_cancelled: bool = False


Action: t.TypeAlias = (
    SaveReplacementRecord
    | RetainVolume
    | AddFinalizer
    | DeleteMemberPvc
    | StopMember
    | LeaveRaftGroups
    | CopyVolume
    | LiftFence
    | ReserveClonedVolume
    | DiscardCopy
    | RemoveFinalizer
    | JoinRaftGroups
    | PermitAction
    | Wait
    | Hold
    | Replaced
)
