# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of a restore: killed anywhere, run again, undone anywhere, it ends right, and no volume of
before is ever touched.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.pvc_findings import (
    parse_pvc_bindings_annotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import (
    journal as restore_journal,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.decide import decide
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.journal import (
    OriginalPvc,
    RestoreJournal,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.model import (
    POLICY_OPEN,
    RestoreProgressTracker,
    RestoreRunOptions,
    RestoreState,
    update_progress_tracker,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.messages import mentions
from tests.unit.examples import count_examples

from ..restore_world import WANTED, World

GOAL = RestoreRunOptions("new", stable_seconds=2, step_timeout=60)

Step = t.Tuple[str, int]  # noqa: UP006 evaluated
KINDS = ("act", "act", "act", "act", "skip", "kill")
STEPS = st.lists(st.tuples(st.sampled_from(KINDS), st.integers(0, 12)), max_size=60)
WORLDS = st.sampled_from(
    [
        {"running": True, "reclaim_policy": "Delete"},
        {"running": True, "reclaim_policy": "Retain"},
        {"running": False},
        {"running": False, "has_volumes": False},
        {"has_statefulset": False, "has_volumes": False},
        {"has_statefulset": False, "has_volumes": True},
    ]
)


def drive(world: World, goal: RestoreRunOptions, steps: t.Sequence[Step], limit: int = 400) -> model.Action:
    """Run it: whatever the steps do to it first, then undisturbed to its end."""
    memory, left = RestoreProgressTracker(), list(steps)
    for _look in range(limit):
        look = world.observe(memory)
        action = decide(look, goal)
        if isinstance(action, (model.RestoreEnded, Hold)):
            return action
        kind, cut = left.pop(0) if left else ("act", 99)
        wrote = world.act(action, cut if kind == "kill" else 99) if kind != "skip" else False
        memory = (
            RestoreProgressTracker()
            if kind == "kill"
            else update_progress_tracker(memory, look, action, wrote)
        )
    raise AssertionError(f"no end: {action}")


def restored(world: World) -> None:
    assert (
        world.policy == POLICY_OPEN
        and world.replicas == 3
        and not world.temporary_objects
        and not world.missing_objects
    )
    assert set(world.pvcs) == {f"data-pc-{o}" for o in range(3)}
    assert all(
        world.is_bound(n) and world.volumes[c.volume].content == "restored" for n, c in world.pvcs.items()
    )
    assert all(
        world.volumes[v].is_marked_retained and world.volumes[v].reclaim_policy == "Retain"
        for v in world.original_volumes
    )
    assert not any(v.has_restore_labels for v in world.volumes.values()), (
        "what members live on may not be deleted"
    )


def undone(world: World) -> None:
    for _tick in range(9):
        world.tick()
    assert (
        world.policy == POLICY_OPEN
        and not world.temporary_objects
        and world.replicas == world.original_replicas
    )
    assert set(world.volumes) == world.original_volumes and not any(
        v.is_marked_retained for v in world.volumes.values()
    )
    assert all(world.is_bound(n) for n in world.pvcs) and len(world.pvcs) == len(world.original_volumes)


@settings(max_examples=count_examples(gate=100, thorough=300))
@given(WORLDS, STEPS)
def test_killed_anywhere_and_run_again_it_restores(options: dict[str, t.Any], steps: list[Step]) -> None:
    world = World(**options)
    assert drive(world, GOAL, steps) == model.RestoreEnded("done")
    restored(world)


@settings(max_examples=count_examples(gate=100, thorough=300))
@given(WORLDS, STEPS, STEPS, st.integers(0, 60))
def test_undone_from_anywhere_everything_is_as_it_was(
    options: dict[str, t.Any], steps: list[Step], back: list[Step], turn: int
) -> None:
    world, memory, action = World(**options), RestoreProgressTracker(), None
    for number in range(turn):
        look = world.observe(memory)
        action = decide(look, GOAL)
        kind, cut = steps[number] if number < len(steps) else ("act", 99)
        if isinstance(action, (model.RestoreEnded, model.MarkRestoreIrreversible)):
            break
        wrote = world.act(action, cut if kind == "kill" else 99)
        memory = (
            RestoreProgressTracker()
            if kind == "kill"
            else update_progress_tracker(memory, look, action, wrote)
        )
    if world.journal is None or world.journal.ended:
        return
    assert drive(world, replace(GOAL, rollback=True), back) == model.RestoreEnded("rolled_back")
    undone(world)


def test_the_old_members_serve_until_every_copy_is_compared() -> None:
    world, memory = World(), RestoreProgressTracker()
    while True:
        look = world.observe(memory)
        action = decide(look, GOAL)
        if isinstance(action, (model.BlockClients, model.ScaleStatefulSet)):
            break
        assert world.pods == {0, 1, 2}
        memory = update_progress_tracker(memory, look, action, world.act(action))
    assert len(world.active_journal.new) == 3 and isinstance(action, model.BlockClients), (
        "clients are kept away before the members stop"
    )


def test_somebody_who_scales_the_set_meanwhile_stops_it() -> None:
    world, memory = World(), RestoreProgressTracker()
    while not (world.journal and world.journal.stopped and world.replicas == 0):
        look = world.observe(memory)
        action = decide(look, GOAL)
        memory = update_progress_tracker(memory, look, action, world.act(action))
    world.replicas = 3
    held = decide(world.observe(memory), GOAL)
    assert isinstance(held, Hold) and held.reasons[0].code == "scaled_back"
    assert decide(world.observe(RestoreProgressTracker()), GOAL) == model.ScaleStatefulSet(0), (
        "the next run stops it again"
    )


def test_a_claim_that_nobody_knows_is_left_alone() -> None:
    world, memory = World(running=False, has_volumes=False), RestoreProgressTracker()
    while not (world.journal and world.journal.stopped):
        look = world.observe(memory)
        action = decide(look, GOAL)
        memory = update_progress_tracker(memory, look, action, world.act(action))
    world.create_pvc_with_volume("data-pc-1", "stranger")
    held = drive(world, GOAL, [])
    assert isinstance(held, Hold) and held.reasons[0].code == "claim_unexpected" and "data-pc-1" in world.pvcs


def test_a_copy_that_is_gone_is_not_gone_on_with() -> None:
    world = World()
    world.journal = replace(world.build_initial_journal(WANTED), new={0: "new-0", 1: "new-1", 2: "new-2"})
    held = drive(world, GOAL, [])
    assert isinstance(held, Hold) and held.reasons[0].code == "volume_gone" and world.pods == {0, 1, 2}


def test_members_that_are_not_proven_in_time_are_held_behind_the_policy() -> None:
    world = World()
    world.is_unhealthy = True
    held = drive(world, replace(GOAL, step_timeout=5), [])
    assert isinstance(held, Hold) and held.reasons[0].code == "step_timeout" and world.policy != POLICY_OPEN


def test_the_journal_is_read_as_it_was_written() -> None:
    old = {
        0: OriginalPvc({"uid": "u", "spec": {"a": 1}}, "pv-0"),
        2: OriginalPvc({"uid": "w", "spec": {}}, ""),
    }
    written = replace(
        WANTED, old=old, new={1: "pv-9"}, newest={"g": 3}, stopped=True, before=3, policy={"spec": {}}
    )
    found: dict[str, t.Any] = restore_journal.build_unsigned_config_map(written)
    assert restore_journal.parse_journal(found) == written
    with pytest.raises(ValueError, check=lambda error: mentions(error, "backup", "template", "replicas")):
        restore_journal.parse_journal({"data": {"journal.json": "{}"}})


def test_names_are_those_of_the_set_and_of_nobody_else() -> None:
    journal: RestoreJournal = replace(WANTED, name="x" * 52)
    assert (
        journal.member_pvc_name(1) == f"data-{'x' * 52}-1"
        and len(journal.staging_pvc_name(1)) <= 63
        and journal.staging_pvc_name(1) != journal.staging_pvc_name(2)
    )


class MissingRecordsWorld(World):
    """Members that lack records of the backup."""

    def observe(self, history: RestoreProgressTracker) -> RestoreState:
        found = super().observe(history)
        return (
            found
            if found.verification_failures != ()
            else replace(found, verification_failures=(Reason("content_lost", "two"),))
        )


def test_members_that_lack_records_are_not_waited_for_and_no_client_meets_them() -> None:
    world = MissingRecordsWorld()
    held = drive(world, replace(GOAL, step_timeout=100_000), [])
    assert isinstance(held, Hold) and held.reasons[0].code == "content_lost" and world.policy != POLICY_OPEN
    assert drive(world, replace(GOAL, rollback=True), []) == model.RestoreEnded("rolled_back")
    undone(world)


class Unsteady(World):
    """Members that never become what they must be, with another reason at every look; or somebody who gives
    the claim's volume away.
    """

    def observe(self, history: RestoreProgressTracker) -> RestoreState:
        found = super().observe(history)
        if found.verification_failures is None:
            return found
        codes = ("no_leader", "lagging", "member_empty", "pod_not_ready")
        return replace(
            found,
            verification_failures=tuple(
                Reason(code, "now this") for code in codes[: 1 + int(self.now) % 4][-1:]
            ),
        )


def test_a_member_that_never_joins_ends_the_restore_in_a_hold_whatever_it_says() -> None:
    world = Unsteady()
    held = drive(world, replace(GOAL, step_timeout=20), [])
    assert isinstance(held, Hold) and held.reasons[0].code == "step_timeout" and world.policy != POLICY_OPEN
    assert len([v for v in world.volumes if v.startswith("new-")]) == 3, "it made no further copies"
    assert drive(world, replace(GOAL, rollback=True), []) == model.RestoreEnded("rolled_back")
    undone(world)


class Restored(World):
    """Somebody lets clients in again as soon as they are kept away."""

    def do_blockclients(self, _action: model.BlockClients) -> None:
        """It has no effect."""


def test_a_write_that_somebody_takes_back_ends_the_restore_in_a_hold() -> None:
    held = drive(Restored(), GOAL, [])
    assert isinstance(held, Hold) and held.reasons[0].code == "no_progress"


def test_clients_that_go_on_writing_do_not_keep_the_members_from_being_stopped() -> None:
    class Busy(World):
        def observe(self, history: RestoreProgressTracker) -> RestoreState:
            found = super().observe(history)
            return (
                replace(found, last_log_indexes={"g": 1000 + int(self.now)})
                if found.last_log_indexes
                else found
            )

    world = Busy()
    assert drive(world, GOAL, []) == model.RestoreEnded("done")


def test_the_members_start_on_claims_that_are_recorded_as_theirs() -> None:
    world, memory = World(), RestoreProgressTracker()
    while True:
        look = world.observe(memory)
        action = decide(look, GOAL)
        if action == model.ScaleStatefulSet(3):
            break
        memory = update_progress_tracker(memory, look, action, world.act(action))
    recorded = (
        parse_pvc_bindings_annotation(model.build_known_good_pvcs_annotation(look, world.active_journal))
        or {}
    )
    assert recorded == {name: (claim.uid, claim.volume) for name, claim in world.pvcs.items()}
    assert {world.volumes[claim.volume].content for claim in recorded.values()} == {"restored"}


class Unmarked(World):
    """Begun by a version that did not mark its copies."""

    def observe(self, history: RestoreProgressTracker) -> RestoreState:
        for volume in self.volumes.values():
            volume.has_restore_labels = False
        return super().observe(history)


def test_a_copy_that_only_the_journal_tells_of_outlives_the_way_back() -> None:
    world = Unmarked()
    world.is_unhealthy = True
    assert isinstance(drive(world, replace(GOAL, step_timeout=5), []), Hold)
    assert drive(world, replace(GOAL, rollback=True), []) == model.RestoreEnded("rolled_back")
    for _tick in range(9):
        world.tick()
    copies = set(world.volumes) - world.original_volumes
    assert len(copies) == 3 and all(world.volumes[v].reclaim_policy == "Retain" for v in copies)
    assert all(world.pvcs[f"data-pc-{o}"].volume == f"old-{o}" for o in range(3))


def test_a_journal_that_calls_the_members_own_volumes_copies_deletes_none() -> None:
    world = World()
    world.journal = replace(
        world.build_initial_journal(WANTED), old={}, new={o: f"old-{o}" for o in range(3)}, stopped=True
    )
    drive(world, replace(GOAL, rollback=True), [])
    for _tick in range(9):
        world.tick()  # which asserts that the volumes of before are there
    assert all(world.volumes[name].reclaim_policy == "Retain" for name in world.original_volumes)


class WorldWithUnequalCopies(World):
    """Member 2 has the longest log, so member 0 must not start before member 1 has caught up with it."""

    def start_pod(self, ordinal: int) -> None:
        if ordinal == 0 and self.volumes[self.pvcs["data-pc-0"].volume].content == "restored":
            assert self.pods == {1, 2} and self.now - self.last_pod_started_at > 2
        super().start_pod(ordinal)


@given(WORLDS, STEPS)
@settings(max_examples=count_examples(gate=30, thorough=60))
def test_the_members_with_the_longest_log_start_first_wherever_the_run_is_killed(how, steps) -> None:
    world = WorldWithUnequalCopies(**how)
    assert drive(world, replace(GOAL, start_first_ordinals=(1, 2)), steps) == model.RestoreEnded("done")
    restored(world)
    assert world.first_ordinal == 0


def test_undoing_a_restore_while_the_first_members_run_resets_the_ordinals() -> None:
    world, goal, memory = (
        WorldWithUnequalCopies(),
        replace(GOAL, start_first_ordinals=(1, 2)),
        RestoreProgressTracker(),
    )
    while world.first_ordinal == 0:
        look = world.observe(memory)
        action = decide(look, goal)
        memory = update_progress_tracker(memory, look, action, world.act(action))
    assert drive(world, replace(GOAL, rollback=True), []) == model.RestoreEnded("rolled_back")
    assert (world.first_ordinal, world.replicas) == (0, 3)
