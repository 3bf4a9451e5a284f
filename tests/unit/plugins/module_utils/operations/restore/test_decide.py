# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of a restore.

A restore ends correctly wherever it is killed, resumed or rolled back. It never damages an original volume.
"""

from __future__ import annotations

import typing as t
from collections.abc import Sequence
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.pvc_findings import (
    parse_pvc_bindings_annotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    journal as restore_journal,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.decide import (
    decide,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.model import (
    POLICY_OPEN,
    RestoreProgressTracker,
    RestoreRunOptions,
    RestoreState,
    update_progress_tracker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    OriginalPvc,
    RestoreJournal,
    SavedPvc,
    parse_journal,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.messages import mentions
from tests.unit.examples import count_examples

from ...restore_world import NEW_JOURNAL, World

OPTIONS = RestoreRunOptions("new", stable_seconds=2, step_timeout=60)

Step = tuple[str, int]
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


def run_restore(
    world: World, run_options: RestoreRunOptions, steps: Sequence[Step], limit: int = 400
) -> model.Action:
    """Run a restore, and return its final action. The steps skip or kill its first actions."""
    tracker, remaining = RestoreProgressTracker(), list(steps)
    for _attempt in range(limit):
        state = world.observe(tracker)
        action = decide(state, run_options)
        if isinstance(action, (model.RestoreEnded, Hold)):
            return action
        kind, max_copy_steps = remaining.pop(0) if remaining else ("act", 99)
        wrote = world.act(action, max_copy_steps if kind == "kill" else 99) if kind != "skip" else False
        tracker = (
            RestoreProgressTracker()
            if kind == "kill"
            else update_progress_tracker(tracker, state, action, wrote)
        )
    raise AssertionError(f"the restore did not end: {action}")


def assert_restored(world: World) -> None:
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
        "a volume that a member uses must not be labeled as deletable"
    )


def assert_rolled_back(world: World) -> None:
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
def test_restore_completes_after_being_killed_and_resumed_at_any_step(
    options: dict[str, t.Any], steps: list[Step]
) -> None:
    world = World(**options)
    assert run_restore(world, OPTIONS, steps) == model.RestoreEnded("done")
    assert_restored(world)


@settings(max_examples=count_examples(gate=100, thorough=300))
@given(WORLDS, STEPS, STEPS, st.integers(0, 60))
def test_restore_rollback_from_any_step_returns_the_cluster_to_its_original_state(
    options: dict[str, t.Any], steps: list[Step], rollback_steps: list[Step], rollback_after: int
) -> None:
    world, tracker, action = World(**options), RestoreProgressTracker(), None
    for number in range(rollback_after):
        state = world.observe(tracker)
        action = decide(state, OPTIONS)
        kind, max_copy_steps = steps[number] if number < len(steps) else ("act", 99)
        if isinstance(action, (model.RestoreEnded, model.MarkRestoreIrreversible)):
            break
        wrote = world.act(action, max_copy_steps if kind == "kill" else 99)
        tracker = (
            RestoreProgressTracker()
            if kind == "kill"
            else update_progress_tracker(tracker, state, action, wrote)
        )
    if world.journal is None or world.journal.ended:
        return
    assert run_restore(world, replace(OPTIONS, rollback=True), rollback_steps) == model.RestoreEnded(
        "rolled_back"
    )
    assert_rolled_back(world)


def test_restore_keeps_the_original_members_running_until_every_volume_is_restored() -> None:
    world, tracker = World(), RestoreProgressTracker()
    while True:
        state = world.observe(tracker)
        action = decide(state, OPTIONS)
        if isinstance(action, (model.BlockClients, model.ScaleStatefulSet)):
            break
        assert world.pods == {0, 1, 2}
        tracker = update_progress_tracker(tracker, state, action, world.act(action))
    assert len(world.active_journal.new) == 3 and isinstance(action, model.BlockClients), (
        "clients are blocked before the members stop"
    )


def test_restore_stops_and_starts_the_members_together_and_tries_to_create_each_pod_only_once() -> None:
    actions: list[model.Action] = []

    class WorldThatRejectsPods(World):
        def act(self, action: model.Action, max_copy_steps: int = 99) -> bool:
            actions.append(action)
            return isinstance(action, model.CreateMemberPods) or super().act(action, max_copy_steps)

        def start_pod(self, ordinal: int) -> None:
            if self.now % 4 == 0:
                super().start_pod(ordinal)

    assert run_restore(WorldThatRejectsPods(), OPTIONS, []) == model.RestoreEnded("done")
    (deletion,) = (each for each in actions if isinstance(each, model.DeletePods))
    (creation,) = (each for each in actions if isinstance(each, model.CreateMemberPods))
    assert len(deletion.pods) > 1 and creation.ordinals[-2:] == (1, 2)


def test_restore_stops_when_another_client_scales_the_statefulset_up() -> None:
    world, tracker = World(), RestoreProgressTracker()
    while not (world.journal and world.journal.stopped and world.replicas == 0):
        state = world.observe(tracker)
        action = decide(state, OPTIONS)
        tracker = update_progress_tracker(tracker, state, action, world.act(action))
    world.replicas = 3
    hold = decide(world.observe(tracker), OPTIONS)
    assert isinstance(hold, Hold) and hold.reasons[0].code == "scaled_back"
    assert decide(world.observe(RestoreProgressTracker()), OPTIONS) == model.ScaleStatefulSet(0), (
        "the next run scales the StatefulSet to zero again"
    )


def test_restore_stops_at_an_unexpected_pvc_and_does_not_delete_it() -> None:
    world, tracker = World(running=False, has_volumes=False), RestoreProgressTracker()
    while not (world.journal and world.journal.stopped):
        state = world.observe(tracker)
        action = decide(state, OPTIONS)
        tracker = update_progress_tracker(tracker, state, action, world.act(action))
    world.create_pvc_with_volume("data-pc-1", "stranger")
    hold = run_restore(world, OPTIONS, [])
    assert isinstance(hold, Hold) and hold.reasons[0].code == "claim_unexpected" and "data-pc-1" in world.pvcs


def test_restore_stops_when_a_restored_volume_no_longer_exists() -> None:
    world = World()
    world.journal = replace(
        world.build_initial_journal(NEW_JOURNAL), new={0: "new-0", 1: "new-1", 2: "new-2"}
    )
    hold = run_restore(world, OPTIONS, [])
    assert isinstance(hold, Hold) and hold.reasons[0].code == "volume_gone" and world.pods == {0, 1, 2}


def test_restore_keeps_clients_blocked_when_member_verification_times_out() -> None:
    world = World()
    world.is_unhealthy = True
    hold = run_restore(world, replace(OPTIONS, step_timeout=5), [])
    assert isinstance(hold, Hold) and hold.reasons[0].code == "step_timeout" and world.policy != POLICY_OPEN


def test_restore_journal_round_trips_and_an_empty_journal_is_rejected() -> None:
    old = {
        0: OriginalPvc(SavedPvc("u", {"a": 1}), "pv-0"),
        2: OriginalPvc(SavedPvc("w", {}), ""),
    }
    written = replace(
        NEW_JOURNAL, old=old, new={1: "pv-9"}, newest={"g": 3}, stopped=True, before=3, policy={"spec": {}}
    )
    config_map: dict[str, t.Any] = restore_journal.build_unsigned_config_map(written)
    assert parse_journal(config_map) == written
    with pytest.raises(ValueError, check=lambda error: mentions(error, "missing")):
        parse_journal({"data": {"journal.json": "{}"}})


def test_restore_journal_builds_member_pvc_names_and_short_unique_staging_pvc_names() -> None:
    journal: RestoreJournal = replace(NEW_JOURNAL, name="x" * 52)
    assert (
        journal.member_pvc_name(1) == f"data-{'x' * 52}-1"
        and len(journal.staging_pvc_name(1)) <= 63
        and journal.staging_pvc_name(1) != journal.staging_pvc_name(2)
    )


class MissingRecordsWorld(World):
    """A cluster whose restored members are missing records of the backup."""

    def observe(self, history: RestoreProgressTracker) -> RestoreState:
        observed = super().observe(history)
        return (
            observed
            if observed.verification_failures != ()
            else replace(observed, verification_failures=(Reason("content_lost", "two"),))
        )


def test_restore_stops_immediately_with_clients_blocked_when_members_are_missing_records() -> None:
    world = MissingRecordsWorld()
    hold = run_restore(world, replace(OPTIONS, step_timeout=100_000), [])
    assert isinstance(hold, Hold) and hold.reasons[0].code == "content_lost" and world.policy != POLICY_OPEN
    assert run_restore(world, replace(OPTIONS, rollback=True), []) == model.RestoreEnded("rolled_back")
    assert_rolled_back(world)


class FlappingWorld(World):
    """A cluster whose restored members never pass verification, with a different reason each time."""

    def observe(self, history: RestoreProgressTracker) -> RestoreState:
        observed = super().observe(history)
        if observed.verification_failures is None:
            return observed
        codes = ("no_leader", "lagging", "member_empty", "pod_not_ready")
        return replace(
            observed,
            verification_failures=tuple(
                Reason(code, "now this") for code in codes[: 1 + int(self.now) % 4][-1:]
            ),
        )


def test_restore_times_out_even_if_the_verification_failure_keeps_changing() -> None:
    world = FlappingWorld()
    hold = run_restore(world, replace(OPTIONS, step_timeout=20), [])
    assert isinstance(hold, Hold) and hold.reasons[0].code == "step_timeout" and world.policy != POLICY_OPEN
    assert len([v for v in world.volumes if v.startswith("new-")]) == 3, (
        "the restore created no further volumes"
    )
    assert run_restore(world, replace(OPTIONS, rollback=True), []) == model.RestoreEnded("rolled_back")
    assert_rolled_back(world)


class PolicyRevertingWorld(World):
    """A cluster in which another controller unblocks the clients as soon as the restore blocks them."""

    def do_blockclients(self, _action: model.BlockClients) -> None:
        """Leave the NetworkPolicy open."""


def test_restore_stops_with_no_progress_when_its_network_policy_change_is_reverted() -> None:
    hold = run_restore(PolicyRevertingWorld(), OPTIONS, [])
    assert isinstance(hold, Hold) and hold.reasons[0].code == "no_progress"


def test_restore_completes_while_clients_keep_writing() -> None:
    class BusyWorld(World):
        def observe(self, history: RestoreProgressTracker) -> RestoreState:
            observed = super().observe(history)
            return (
                replace(observed, last_log_indexes={"g": 1000 + int(self.now)})
                if observed.last_log_indexes
                else observed
            )

    world = BusyWorld()
    assert run_restore(world, OPTIONS, []) == model.RestoreEnded("done")


def test_restore_records_the_restored_pvcs_as_known_good_when_starting_the_members() -> None:
    world, tracker = World(), RestoreProgressTracker()
    while True:
        state = world.observe(tracker)
        action = decide(state, OPTIONS)
        if action == model.ScaleStatefulSet(3):
            break
        tracker = update_progress_tracker(tracker, state, action, world.act(action))
    recorded = (
        parse_pvc_bindings_annotation(model.build_known_good_pvcs_annotation(state, world.active_journal))
        or {}
    )
    assert recorded == {name: (pvc.uid, pvc.volume) for name, pvc in world.pvcs.items()}
    assert {world.volumes[pvc.volume].content for pvc in recorded.values()} == {"restored"}


class UnlabeledVolumesWorld(World):
    """A restore that was started by a version that did not label the restored volumes."""

    def observe(self, history: RestoreProgressTracker) -> RestoreState:
        for volume in self.volumes.values():
            volume.has_restore_labels = False
        return super().observe(history)


def test_restore_rollback_keeps_restored_volumes_that_have_no_restore_labels() -> None:
    world = UnlabeledVolumesWorld()
    world.is_unhealthy = True
    assert isinstance(run_restore(world, replace(OPTIONS, step_timeout=5), []), Hold)
    assert run_restore(world, replace(OPTIONS, rollback=True), []) == model.RestoreEnded("rolled_back")
    for _tick in range(9):
        world.tick()
    copies = set(world.volumes) - world.original_volumes
    assert len(copies) == 3 and all(world.volumes[v].reclaim_policy == "Retain" for v in copies)
    assert all(world.pvcs[f"data-pc-{o}"].volume == f"old-{o}" for o in range(3))


def test_restore_rollback_deletes_no_original_volume_that_the_journal_lists_as_restored() -> None:
    world = World()
    world.journal = replace(
        world.build_initial_journal(NEW_JOURNAL), old={}, new={o: f"old-{o}" for o in range(3)}, stopped=True
    )
    run_restore(world, replace(OPTIONS, rollback=True), [])
    for _tick in range(9):
        world.tick()  # asserts that the original volumes exist
    assert all(world.volumes[name].reclaim_policy == "Retain" for name in world.original_volumes)


class WorldWithUnequalCopies(World):
    """Member 2 has the longest log, so member 0 must not start before member 1 has caught up with it."""

    def start_pod(self, ordinal: int) -> None:
        if ordinal == 0 and self.volumes[self.pvcs["data-pc-0"].volume].content == "restored":
            assert self.pods == {1, 2} and self.now - self.last_pod_started_at > 2
        super().start_pod(ordinal)


@given(WORLDS, STEPS)
@settings(max_examples=count_examples(gate=30, thorough=60))
def test_restore_starts_the_members_with_the_longest_log_first_even_if_killed(world_options, steps) -> None:
    world = WorldWithUnequalCopies(**world_options)
    assert run_restore(world, replace(OPTIONS, start_first_ordinals=(1, 2)), steps) == model.RestoreEnded(
        "done"
    )
    assert_restored(world)
    assert world.first_ordinal == 0


def test_restore_rollback_after_only_some_members_started_resets_the_start_ordinal_and_replicas() -> None:
    world, run_options, tracker = (
        WorldWithUnequalCopies(),
        replace(OPTIONS, start_first_ordinals=(1, 2)),
        RestoreProgressTracker(),
    )
    while world.first_ordinal == 0:
        state = world.observe(tracker)
        action = decide(state, run_options)
        tracker = update_progress_tracker(tracker, state, action, world.act(action))
    assert run_restore(world, replace(OPTIONS, rollback=True), []) == model.RestoreEnded("rolled_back")
    assert (world.first_ordinal, world.replicas) == (0, 3)
