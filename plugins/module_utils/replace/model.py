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
class Goal(Timing):
    """Which member, and how patiently; times in seconds."""

    ordinal: int
    discard: bool = False  # it is meant although the member serves
    taken_in: bool = False  # a new member waits until it is taken in, and asks nobody
    by_copy: bool = False  # where it begins: with a copy of a whole voter's volume, and its vote kept
    source: int | None = None  # the ordinal of that voter; None: whoever fits best
    cut_off_seconds: float = 0.0  # for which its leader may not find it when it is back
    pause_seconds: int = 0  # for which writes may stand still, once
    away_ms: int = 0  # of a member that restarts, as the profile has it
    syncs: bool = True  # the disk of a member that serves has all that it has acknowledged
    file_bytes: int | None = None  # to be copied file by file, at most; None: there are snapshots
    namespace: str = ""
    limits: HealthLimits = field(default_factory=HealthLimits)
    discard_messages: bool = False  # the user accepts the loss of messages stored on this member


@dataclass(frozen=True)
class Memory:
    """What looks before this one have left."""

    roll: model.Stability = field(default_factory=model.Stability)
    wrote: bool = False  # this run has changed something
    refused: str = ""  # the leader's words, where it has refused the last call
    half: str = ""  # how the join has stopped
    half_for: float = 0.0
    seeds: int | None = None  # how many copies there had been when this run began


@dataclass(frozen=True)
class State:
    """One look, judged, and the memory after it; ``volume`` stands behind the member's claim, ``seed`` is the
    one with the copy, ``hold`` the pod that keeps the copy's source from starting.
    """

    seen: Observation
    verdict: Health
    volume: PersistentVolumeView | Reason | None
    memory: Memory = Memory()
    seed: PersistentVolumeView | Reason | None = None
    hold: Pod | None = None
    # Read only while the member is stopped and still has its old PVC. None: no member lists the shards.
    placement: ShardPlacement | None = NO_SHARDS

    @property
    def at(self) -> float | None:
        """Unix time of the observation."""
        return self.memory.roll.observed_at

    @property
    def gain(self) -> model.StallTracker:
        """How long nothing was gained."""
        return self.memory.roll.stall


@dataclass(frozen=True)
class WriteNote:
    """Write the note, or take it away; the controller looks at the set anew whenever it changes."""

    note: ReplacementRecord | None


@dataclass(frozen=True)
class Keep:
    """Let the volume outlive its claim."""

    name: str
    volume: PersistentVolumeView


@dataclass(frozen=True)
class AddFinalizer:
    """Have the claim stay while it is being deleted."""

    claim: Pvc


@dataclass(frozen=True)
class DeleteClaim:
    """Delete the claim: from now on no new pod can start on it."""

    claim: Pvc


@dataclass(frozen=True)
class Stop:
    """Delete the pod."""

    pod: Pod


@dataclass(frozen=True)
class Leave:
    """Have the leader take the member out of every group."""

    leader: int


@dataclass(frozen=True)
class CopyVolume:
    """Make a volume of a whole voter's, prove it, and note it; many writes."""

    source: Member
    hold_seconds: int = 0  # for which the source is stopped at most; 0: it serves on


@dataclass(frozen=True)
class MakePod:
    """Make a member's pod, which the controller would not while a lower ordinal is not Ready."""

    ordinal: int


@dataclass(frozen=True)
class MakeClaim:
    """Make the claim that the copy waits for."""


@dataclass(frozen=True)
class EndHold:
    """Delete the pod that holds members: they start at once."""

    source: int


@dataclass(frozen=True)
class LiftFence:
    """Delete the pod that has fenced the member: it reads the claim that is to go."""


@dataclass(frozen=True)
class HandOver:
    """Have the copy wait for the member's next claim."""

    volume: str
    claim: str


@dataclass(frozen=True)
class DiscardCopy:
    """Remove a copy that nobody will start on, and write ``note``."""

    volume: str
    claim: str
    note: ReplacementRecord


@dataclass(frozen=True)
class RemoveFinalizer:
    """Hold the claim no longer."""

    claim: Pvc


@dataclass(frozen=True)
class Join:
    """Have the leader finish the member's own join; or (new) make a learner of one that no group knows."""

    leader: int
    address: str
    new: bool = False


@dataclass(frozen=True)
class Done:
    """It serves from a new volume; or (undone) from the one that it had, which was never given up."""

    undone: bool = False


Action: t.TypeAlias = (
    WriteNote
    | Keep
    | AddFinalizer
    | DeleteClaim
    | Stop
    | Leave
    | CopyVolume
    | MakePod
    | MakeClaim
    | EndHold
    | LiftFence
    | HandOver
    | DiscardCopy
    | RemoveFinalizer
    | Join
    | Wait
    | Hold
    | Done
)
