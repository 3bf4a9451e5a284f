# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides the next step of an offline upgrade. Pure.

Each step can be repeated, and ends with the write that changes the recorded phase. A run that follows a
killed run therefore starts with the step of that phase.
"""

from __future__ import annotations

import enum
import typing as t
from collections.abc import Callable

from ...base.aliases import Log
from ...base.errors import PcError, end_sentence
from ...base.reasons import get_rule
from ...cluster.broker.broker_names import BROKER_ID
from ...records.manifest import ShardSummary
from ...records.state_annotations import PHASE_RESTORING, PHASE_STARTING, PHASE_STOPPING


class Step(enum.Enum):
    """A part of the upgrade, or of its undoing."""

    PREPARE = enum.auto()  # rehearse and pull the image, while the cluster serves
    SWITCH = enum.auto()  # stop the broker, back up, stop the members, and write the new template
    VERIFY = enum.auto()  # start and check all servers, without clients
    OPEN = enum.auto()  # start the broker for clients
    CANCEL = enum.auto()  # start the old members on their unchanged volumes
    REVERT = enum.auto()  # stop the new members, and write the old template
    RESTORE = enum.auto()  # start the old members on the backup


_FORWARD = {PHASE_STOPPING: Step.SWITCH, PHASE_STARTING: Step.VERIFY, PHASE_RESTORING: Step.RESTORE}
_BACKWARD = {PHASE_STOPPING: Step.CANCEL, PHASE_STARTING: Step.REVERT, PHASE_RESTORING: Step.RESTORE}


class Progress(t.NamedTuple):
    """What one run has tried so far."""

    steps: tuple[Step, ...] = ()
    failed: Step | None = None  # the step whose failure is undone
    is_undo_requested: bool = False

    @property
    def is_undone(self) -> bool:
        """Whether the old image serves at the end of this run."""
        return Step.CANCEL in self.steps or Step.RESTORE in self.steps


class Cluster(t.Protocol):
    """What ``run_steps`` acts on. ``act.Executor`` implements this."""

    def read_phase(self) -> str:
        """Return the recorded phase; empty if the cluster has no record."""

    def carry_out(self, step: Step, failure_code: str) -> None:
        """Carry out a step. ``failure_code`` says why the upgrade is undone."""

    def may_have_served(self) -> bool:
        """Return False only if no client can have reached the broker since this run has verified it."""


def run_steps(cluster: Cluster, is_undo_requested: bool, log: Log) -> tuple[Progress, PcError | None]:
    """Return what was done, and the failure that was undone.

    :raises PcError: a step has failed, and cannot be undone.
    """
    progress, failure = Progress(is_undo_requested=is_undo_requested), t.cast(PcError | None, None)
    while step := _choose_step(cluster.read_phase(), progress):
        progress = progress._replace(steps=(*progress.steps, step))
        try:
            cluster.carry_out(step, failure.reason if failure else "")
        except PcError as error:
            if failure:
                error.args = (f"{end_sentence(str(failure))} The next step failed too: {error}",)
            if get_rule(error.reason).control_lost or not _can_undo(progress, cluster.may_have_served):
                raise
            log(f"undoing the change of image: {error.reason}: {error}")
            progress, failure = progress._replace(failed=step), error
    return progress, failure


def _choose_step(phase: str, progress: Progress) -> Step | None:
    """Return the next step; None at the end. ``phase`` is empty while the cluster has no record."""
    if phase:
        return (_BACKWARD if progress.failed or progress.is_undo_requested else _FORWARD)[phase]
    if not progress.steps:
        return Step.PREPARE
    if progress.steps[-1] is not Step.OPEN:
        return Step.OPEN
    return Step.REVERT if progress.failed is Step.OPEN and not progress.is_undone else None


def _can_undo(progress: Progress, may_have_served: Callable[[], bool]) -> bool:
    """Return whether the run goes back after its last step has failed, which must lose no client's write."""
    failed = progress.steps[-1]
    if failed is Step.OPEN:
        return not (progress.failed or progress.is_undone or may_have_served())
    return failed in (Step.SWITCH, Step.VERIFY)


def members_may_store_messages(shards: ShardSummary | None) -> bool:
    """Return False only if a backup has listed the message shards, and the broker leads all of them."""
    return shards is None or any(row.node != BROKER_ID for row in (*shards.covered, *shards.not_covered))
