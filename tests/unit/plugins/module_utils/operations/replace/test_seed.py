# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member with missing records restarts on a copy of an intact voter's volume.

The copy is made after the member has stopped, and is recent enough to catch up from the raft log. The member
never starts on another volume, whenever the run is killed.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.content import (
    has_all_records,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation, Pvc
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.model import (
    PersistentVolumeView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import MAX_PLAN_ATTEMPTS
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.raft_membership import (
    ignore_unfinished_operation_problems,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts import (
    downtime_estimates,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import (
    replace_member,
    seed,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    Action,
    CopyVolume,
    DiscardCopy,
    ReplaceOptions,
    ReplaceState,
    ReserveClonedVolume,
    RunHistory,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_HELD,
    PHASE_RELEASED,
    PHASE_SEEDED,
    ReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_EMPTY,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ...cluster.test_evaluation import build_bound_pvc
from .test_simulation import IDS, LIMITS, SIMULATION_OPTIONS, TARGET, Group, Run, World

EMPTY_SNAPSHOTS = RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000)
SEED_OPTIONS = replace(SIMULATION_OPTIONS, use_seed=True)
COPY_SECONDS = 12  # seconds


@dataclass
class EmptySnapshotWorld(World):
    """A cluster whose server sends empty raft snapshots to lagging members."""

    broken: bool = False
    groups_with_data: set[int] = field(default_factory=lambda: {0, 1, 2})
    log: int = 5000
    rate: int = 10  # entries per second
    extra_rate: int = 0  # additional entries per second while the target is down
    missing: int = 700  # records that the target is missing
    copy: PersistentVolumeView | None = None
    copy_last_index: int = 0
    copies: int = 0
    startup_delay: int = 0  # seconds that the next pod takes to start
    snapshots_to_send: int = 0  # how many more copies get a raft snapshot, however recent they are

    def tick(self) -> None:
        self.log += self.rate + (0 if self.pod else self.extra_rate)
        super().tick()
        for g in self.groups:
            if not self.is_up(g.leader) and self.now % 3 == 0:
                g.leader = next((i for i in IDS if self.is_up(i)), g.leader)

    def is_safe_to_replace(self) -> bool:
        """Return whether the others have quorum. Leadership does not matter if the member keeps its vote."""
        others = {i for i in IDS if i != TARGET and self.is_up(i)}
        return all(len(g.voters & others) > len(g.voters) // 2 for g in self.groups)

    def _create_pod(self) -> None:
        """Create the pod. A new PVC binds to the volume that is reserved for that PVC."""
        self.pods_created += 1
        if self.pvc is None:
            assert self.copy and (self.copy.pvc, self.copy.pvc_uid) == (build_bound_pvc(1).name, ""), (
                "an empty volume"
            )
            self.pvc = replace(build_bound_pvc(1), uid=f"c{self.pods_created}", volume="seed")
            self.volumes += 1
            lag = self.log + (2 + self.startup_delay) * self.rate - self.copy_last_index
            self.missing = 700 if lag >= EMPTY_SNAPSHOTS.lag_threshold_entries else 0
            assert self.startup_delay or not self.missing, (
                "the log no longer has the entries that the copy is missing"
            )
            if self.snapshots_to_send:
                self.missing, self.snapshots_to_send = 200, self.snapshots_to_send - 1
        self.pod, self.starts_at = f"p{self.pods_created}", self.now + 2 + self.startup_delay
        self.startup_delay = 0

    def _build_view(self, i: int, n: int, g: Group) -> RaftGroupView:
        base_view = super()._build_view(i, n, g)
        indexes = {"last_log": self.log, "applied": self.log, "purged": self.log - 1000, "snapshot": self.log}
        return replace(base_view, **indexes)

    def observe(self) -> Observation:
        comparisons = {
            0: RecordComparison(900),
            1: RecordComparison(900, self.missing),
            2: RecordComparison(900),
        }
        running = {i - 1: comparisons[i - 1] for i in IDS if self.is_up(i)}
        return replace(super().observe(), snapshot_behavior=EMPTY_SNAPSHOTS, content_comparisons=running)

    def act(self, action: Action) -> None:
        if isinstance(action, CopyVolume):
            pvc = t.cast(Pvc, self.pvc)
            assert self.pod is None and pvc.terminating, "the member had not stopped"
            assert action.source.ordinal != TARGET - 1
            assert all(g.leader != TARGET for g in self.groups), "the copy's vote names the member itself"
            self.copy_last_index, self.copies = self.log, self.copies + 1
            for _second in range(COPY_SECONDS):
                self.tick()
            self.copy = PersistentVolumeView("Bound", "Delete", "ebs", "seed-claim", pvc="seed-claim")
            record = t.cast(ReplacementRecord, names.parse_replacement_annotation(self.annotations))
            marks = {f"g{n}": self.copy_last_index for n in range(len(self.groups))}
            seeded = replace(record, phase=PHASE_SEEDED, seed="seed", seeds=record.seeds + 1, marks=marks)
            self.annotations = names.build_replacement_annotation_patch("1", seeded)["metadata"][
                "annotations"
            ]
        elif isinstance(action, ReserveClonedVolume):
            self.copy = PersistentVolumeView("Available", "Retain", "ebs", "", pvc=action.pvc)
        elif isinstance(action, DiscardCopy):
            self.copy = None
            self.annotations = names.build_replacement_annotation_patch("1", action.record)["metadata"][
                "annotations"
            ]
        else:
            super().act(action)


class SeedRun(Run):
    """One run that replaces the member's volume with a copy."""

    options = SEED_OPTIONS

    def _read_state(self, history: RunHistory, did_write: bool) -> ReplaceState:
        self.options = SEED_OPTIONS
        state = super()._read_state(history, did_write)
        return replace(state, seed_volume=t.cast(EmptySnapshotWorld, self.world).copy)


def build_world(**overrides: t.Any) -> EmptySnapshotWorld:
    return EmptySnapshotWorld([Group(1), Group(1), Group(1)], **overrides)


def run_to_end(world: EmptySnapshotWorld, turns: int = 400) -> str:
    run = SeedRun(world)
    for _turn in range(turns):
        if run.outcome:
            break
        world.tick()
        run.step()
    return run.outcome


def test_member_with_missing_records_gets_a_copy_and_keeps_its_vote() -> None:
    world = build_world()
    assert run_to_end(world) == "done"
    record = names.parse_replacement_annotation(world.annotations)
    assert world.missing == 0 and world.copies == 1 and world.volumes == 1
    assert record is not None and record.volumes == ("v0",), "the old volume is recorded and retained"
    assert all(g.voters == set(IDS) for g in world.groups)
    assert run_to_end(world) == "done" and world.copies == 1, "a second run finds nothing to do"


@pytest.mark.parametrize("leaders", [(1, 3, 1), (TARGET, TARGET, TARGET), (TARGET, 1, 3)])
def test_replacement_by_copy_succeeds_with_any_placement_of_leaders(leaders: tuple[int, ...]) -> None:
    world = EmptySnapshotWorld([Group(leader) for leader in leaders])
    assert run_to_end(world) == "done" and world.missing == 0


@settings(max_examples=count_examples(gate=40, thorough=150))
@given(
    st.lists(st.sampled_from(["nothing", "nothing", "nothing", "kill", "elect", "down"]), max_size=60),
    st.randoms(use_true_random=False),
)
def test_replacement_by_copy_survives_kills_elections_and_outages_without_an_empty_start(
    events: list[str], chance: t.Any
) -> None:
    world = build_world()
    run = SeedRun(world)
    for event in events:
        if event == "kill" or run.outcome:
            run = SeedRun(world)
        elif event == "elect":
            for g in world.groups:
                g.leader = chance.choice([i for i in IDS if world.is_up(i)] or [1])
        elif event == "down" and world.is_up(1) and world.is_up(3):
            world.down[chance.choice([1, 3])] = world.now + chance.randint(1, 6)
        world.tick()
        run.step()
    for _turn in range(8):
        world.tick()
    assert run_to_end(world) == "done" and world.missing == 0


def test_replacement_copies_the_volume_again_if_the_member_starts_too_late_to_catch_up() -> None:
    world = build_world(rate=25)
    run = SeedRun(world)
    while world.copies == 0:
        world.tick()
        run.step()
    world.startup_delay = 32
    assert run_to_end(world) == "done" and world.missing == 0
    assert world.copies == 2 and world.volumes == 2


def test_second_replacement_run_repairs_a_member_that_still_missed_records_after_three_volume_copies() -> (
    None
):
    world = build_world(snapshots_to_send=4)
    assert run_to_end(world) == "begun_anew" and world.copies == 3 and world.is_up(TARGET)
    assert run_to_end(world) == "done" and world.copies == 5 and world.missing == 0


def test_replacement_stops_without_a_copy_after_the_maximum_number_of_attempts() -> None:
    record = ReplacementRecord(1, "old", ("before",), PHASE_RELEASED, rounds=MAX_PLAN_ATTEMPTS)
    annotations = names.build_replacement_annotation_patch("1", record)["metadata"]["annotations"]
    world = build_world(annotations=annotations)
    assert run_to_end(world) == "begun_anew" and (world.copies, world.volumes) == (0, 0)


def test_cloning_is_refused_if_another_member_has_records_that_the_leader_is_missing() -> None:
    """That member may have records that both the leader and the target have lost."""
    world = build_world()
    observed = replace(
        world.observe(),
        content_comparisons={
            0: RecordComparison(900),
            1: RecordComparison(900, 5),
            2: RecordComparison(900, 0, 700),
        },
    )
    state = ReplaceState(
        observed, ignore_unfinished_operation_problems(evaluation.evaluate_health(observed, LIMITS)), None
    )
    assert "content_surplus" in {
        reason.code for reason in seed.list_reasons_cloning_is_impossible(state, SEED_OPTIONS)
    }


# the requested source, the records of members 0 and 2 -> why the source is rejected
SOURCE_CASES: list[tuple[str, int, RecordComparison, RecordComparison, list[str]]] = [
    ("an intact follower", 2, RecordComparison(900), RecordComparison(900), []),
    ("an intact leader", 0, RecordComparison(900), RecordComparison(900), []),
    (
        "the source is missing records",
        2,
        RecordComparison(900),
        RecordComparison(900, 7),
        ["content_missing"],
    ),
    ("another member is missing records", 0, RecordComparison(900), RecordComparison(900, 7), []),
    (
        "the source could not be compared",
        2,
        RecordComparison(900),
        RecordComparison(error="silent"),
        ["content_unknown"],
    ),
    ("the source does not exist", 7, RecordComparison(900), RecordComparison(900), ["ordinal_unknown"]),
    (
        "the source is the target",
        TARGET - 1,
        RecordComparison(900),
        RecordComparison(900),
        ["ordinal_unknown"],
    ),
    (
        "the user chooses the member with surplus records",
        2,
        RecordComparison(900),
        RecordComparison(900, 0, 7),
        [],
    ),
    ("the user chooses the leader", 0, RecordComparison(900), RecordComparison(900, 0, 7), []),
]


@pytest.mark.parametrize(
    "source, first, last, codes", [c[1:] for c in SOURCE_CASES], ids=[c[0] for c in SOURCE_CASES]
)
def test_requested_clone_source_is_rejected_unless_it_is_another_intact_member(
    source: int, first: RecordComparison, last: RecordComparison, codes: list[str]
) -> None:
    world = build_world()
    observed = replace(world.observe(), content_comparisons={0: first, 1: RecordComparison(900, 5), 2: last})
    state = ReplaceState(
        observed, ignore_unfinished_operation_problems(evaluation.evaluate_health(observed, LIMITS)), None
    )
    options = replace(SEED_OPTIONS, source_ordinal=source)
    assert [reason.code for reason in seed.list_reasons_cloning_is_impossible(state, options)] == codes
    assert [reason.code for reason in seed.check_requested_clone_source(state, options)] == codes, (
        "a resumed run makes the same check"
    )


@pytest.mark.parametrize(
    "fill, source, expected",
    [("auto", None, "auto"), ("auto", 2, "seed"), ("seed", 0, "seed"), ("join", 2, ""), ("auto", 1, "")],
)
def test_seed_from_option_selects_cloning_and_is_rejected_with_fill_join_or_the_replaced_member(
    fill: str, source: int | None, expected: str
) -> None:
    params = {"fill": fill, "seed_from": source, "ordinal": 1}
    if expected:
        assert replace_member._choose_how_to_populate_volume(ModuleOptions.from_params(params)) == expected
        return
    with pytest.raises(BadInput, match="seed_from"):
        replace_member._choose_how_to_populate_volume(ModuleOptions.from_params(params))


@pytest.mark.parametrize("source, copied", [(None, 2), (0, 0), (2, 2)])
def test_replacement_clones_the_volume_of_the_requested_member_or_by_default_of_a_follower(
    source: int | None, copied: int
) -> None:
    world = build_world()
    world.pod = None
    observed = world.observe()
    state = ReplaceState(
        observed, ignore_unfinished_operation_problems(evaluation.evaluate_health(observed, LIMITS)), None
    )
    terminating_pvc = replace(build_bound_pvc(1), terminating=True, finalizers=(names.REPLACING_FINALIZER,))
    record = ReplacementRecord(1, "c", (), PHASE_HELD, by_copy=True)
    action = seed.choose_action_to_clone_volume(
        state, replace(SEED_OPTIONS, source_ordinal=source), terminating_pvc, record
    )
    assert isinstance(action, CopyVolume) and action.source.ordinal == copied


def test_high_write_rate_stops_the_replacement_before_the_member_is_stopped() -> None:
    world = build_world(rate=200)
    assert run_to_end(world) == "log_window"
    assert world.pod == "p0" and world.pvc and not world.pvc.terminating
    assert names.parse_replacement_annotation(world.annotations) is None


def test_write_rate_that_rises_during_the_replacement_causes_at_most_three_copies() -> None:
    world = build_world(extra_rate=140)
    assert run_to_end(world) == "log_window" and world.copies == downtime_estimates.MAX_SEEDS_PER_RUN
    record = t.cast(ReplacementRecord, names.parse_replacement_annotation(world.annotations))
    assert record.phase == PHASE_HELD and world.pod is None, "the member does not start on an outdated copy"
    world.extra_rate = 0
    assert run_to_end(world) == "done" and world.missing == 0, "the next run continues at a lower write rate"


@pytest.mark.parametrize(
    "snapshot_kind, surplus, expected",
    [(SNAPSHOT_EMPTY, 0, False), (SNAPSHOT_EMPTY, 5, True), (SNAPSHOT_KEEPS_DELETED, 5, False)],
    ids=["missing records", "may be the only member with the records", "kept deleted records"],
)
def test_member_with_extra_records_counts_as_intact_only_on_servers_that_send_empty_raft_snapshots(
    snapshot_kind: str, surplus: int, expected: bool
) -> None:
    observed = build_world().observe()
    comparison = RecordComparison(900, 0 if surplus else 5, surplus)
    observed = replace(
        observed,
        snapshot_behavior=RaftSnapshotBehavior(snapshot_kind, 1000),
        content_comparisons={1: comparison},
    )
    assert has_all_records(observed.members[1], observed) is expected


def test_default_replacement_options_pass_the_preconditions_for_cloning_a_volume() -> None:
    world = build_world()
    observed = world.observe()
    state = ReplaceState(
        observed, ignore_unfinished_operation_problems(evaluation.evaluate_health(observed, LIMITS)), None
    )
    assert list(seed.list_reasons_cloning_is_impossible(state, ReplaceOptions(1, use_seed=True))) == []


def test_first_of_two_members_with_missing_records_can_be_repaired() -> None:
    class TwoDamagedMembersWorld(EmptySnapshotWorld):
        def observe(self) -> Observation:
            observed = super().observe()
            return replace(
                observed,
                content_comparisons={**(observed.content_comparisons or {}), 2: RecordComparison(900, 5)},
            )

    world = TwoDamagedMembersWorld([Group(1)])
    assert run_to_end(world) == "done" and world.missing == 0
    assert names.read_unfinished_replacement(world.annotations) is None


def test_replacement_fails_and_leaves_the_member_running_if_a_second_volume_copy_would_be_outdated() -> None:
    world = build_world()
    run = SeedRun(world)
    while not world.volumes:
        world.tick()
        run.step()
    world.rate, world.missing, world.starts_at = 200, 700, world.now + 10
    assert run_to_end(world) == "log_window" and world.is_up(TARGET) and world.copies == 1
