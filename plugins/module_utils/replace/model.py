# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Frozen data of a replacement: its goal, a look with what looks before have left, and the actions. No method
here decides.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..cluster.model import Health, Member, Observation, Pod, Pvc, Reason
from ..cluster.names import ReplacementRecord
from ..cluster.raft import HealthLimits
from ..cluster.shard_loss import NO_SHARDS, ShardPlacement
from ..operation import model
from ..operation.model import Hold, Wait
from ..timing import Timing
from ..volumes.model import PersistentVolumeView


@dataclass(frozen=True)
class ReplaceOptions(Timing):
    """Which member, and how patiently; times in seconds."""

    ordinal: int
    discard_volume: bool = False  # it is meant although the member serves
    needs_explicit_join: bool = False  # a new member waits until it is taken in, and asks nobody
    use_seed: bool = False  # where it begins: with a copy of a whole voter's volume, and its vote kept
    source_ordinal: int | None = None  # the ordinal of that voter; None: whoever fits best
    reconnect_seconds: float = 0.0  # for which its leader may not find it when it is back
    max_write_pause_seconds: int = 0  # for which writes may stand still, once
    restart_downtime_ms: int = 0  # of a member that restarts, as the profile has it
    server_syncs_writes: bool = True  # the disk of a member that serves has all that it has acknowledged
    file_copy_bytes: int | None = None  # to be copied file by file, at most; None: there are snapshots
    namespace: str = ""
    health_limits: HealthLimits = field(default_factory=HealthLimits)
    discard_messages: bool = False  # the user accepts the loss of messages stored on this member


@dataclass(frozen=True)
class RunHistory:
    """What looks before this one have left."""

    stability: model.Stability = field(default_factory=model.Stability)
    has_written: bool = False  # this run has changed something
    last_call_error: str = ""  # the leader's words, where it has refused the last call
    stalled_join_kind: str = ""  # how the join has stopped
    stalled_join_seconds: float = 0.0
    initial_seed_count: int | None = None  # how many copies there had been when this run began


@dataclass(frozen=True)
class ReplaceState:
    """One look, judged, and the memory after it; ``volume`` stands behind the member's claim, ``seed`` is the
    one with the copy, ``hold`` the pod that keeps the copy's source from starting.
    """

    observation: Observation
    health: Health
    volume: PersistentVolumeView | Reason | None
    history: RunHistory = RunHistory()
    seed_volume: PersistentVolumeView | Reason | None = None
    blocker_pod: Pod | None = None
    # Read only while the member is stopped and still has its old PVC. None: no member lists the shards.
    shard_placement: ShardPlacement | None = NO_SHARDS

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""
        return self.history.stability.observed_at

    @property
    def stall(self) -> model.StallTracker:
        """How long nothing was gained."""
        return self.history.stability.stall


@dataclass(frozen=True)
class WriteNote:
    """Write the note, or take it away; the controller looks at the set anew whenever it changes."""

    record: ReplacementRecord | None


@dataclass(frozen=True)
class RetainVolume:
    """Let the volume outlive its claim."""

    name: str
    volume: PersistentVolumeView


@dataclass(frozen=True)
class AddFinalizer:
    """Have the claim stay while it is being deleted."""

    pvc: Pvc


@dataclass(frozen=True)
class DeleteClaim:
    """Delete the claim: from now on no new pod can start on it."""

    pvc: Pvc


@dataclass(frozen=True)
class Stop:
    """Delete the pod."""

    pod: Pod


@dataclass(frozen=True)
class LeaveRaftGroups:
    """Have the leader take the member out of every group."""

    leader_id: int


@dataclass(frozen=True)
class CopyVolume:
    """Make a volume of a whole voter's, prove it, and note it; many writes."""

    source: Member
    max_stop_seconds: int = 0  # for which the source is stopped at most; 0: it serves on


@dataclass(frozen=True)
class CreatePod:
    """Make a member's pod, which the controller would not while a lower ordinal is not Ready."""

    ordinal: int


@dataclass(frozen=True)
class CreatePvc:
    """Make the claim that the copy waits for."""


@dataclass(frozen=True)
class EndHold:
    """Delete the pod that holds members: they start at once."""

    source_ordinal: int


@dataclass(frozen=True)
class LiftFence:
    """Delete the pod that has fenced the member: it reads the claim that is to go."""


@dataclass(frozen=True)
class HandOver:
    """Have the copy wait for the member's next claim."""

    volume_name: str
    pvc: str


@dataclass(frozen=True)
class DiscardCopy:
    """Remove a copy that nobody will start on, and write ``note``."""

    volume_name: str
    pvc: str
    record: ReplacementRecord


@dataclass(frozen=True)
class RemoveFinalizer:
    """Hold the claim no longer."""

    pvc: Pvc


@dataclass(frozen=True)
class JoinRaftGroups:
    """Have the leader finish the member's own join; or (new) make a learner of one that no group knows."""

    leader_id: int
    address: str
    as_learner: bool = False


@dataclass(frozen=True)
class Done:
    """It serves from a new volume; or (undone) from the one that it had, which was never given up."""

    was_cancelled: bool = False


Action: t.TypeAlias = (
    WriteNote
    | RetainVolume
    | AddFinalizer
    | DeleteClaim
    | Stop
    | LeaveRaftGroups
    | CopyVolume
    | CreatePod
    | CreatePvc
    | EndHold
    | LiftFence
    | HandOver
    | DiscardCopy
    | RemoveFinalizer
    | JoinRaftGroups
    | Wait
    | Hold
    | Done
)
