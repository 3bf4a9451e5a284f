# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that lacks records starts on a copy of a whole voter's volume: made after it has stopped, young
enough for the log, and nobody starts on anything else, whenever the run is killed.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import evaluation, names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.content import has_all_records
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation, Pvc
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PHASE_HELD,
    PHASE_RELEASED,
    PHASE_SEEDED,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership import replace_run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import downtime_estimates
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    MAX_PLAN_ATTEMPTS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.raft_membership import (
    ignore_unfinished_operation_problems,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import seed
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import (
    Action,
    CopyVolume,
    DiscardCopy,
    ReplaceOptions,
    ReplaceState,
    ReserveClonedVolume,
    RunHistory,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    SNAPSHOT_EMPTY,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.model import (
    PersistentVolumeView,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ..cluster.test_evaluation import claim as bound
from .test_simulation import GOAL, IDS, LIMITS, TARGET, Group, Run, World

EMPTY_SNAPSHOTS = RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000)
SEEDS = replace(GOAL, use_seed=True)
COPYING = 12  # seconds


@dataclass
class EmptySnapshotWorld(World):
    """A cluster whose server fills members by snapshots that bring nothing."""

    broken: bool = False
    data: set[int] = field(default_factory=lambda: {0, 1, 2})
    log: int = 5000
    rate: int = 10  # entries a second
    rush: int = 0  # more of them while the target is away
    missing: int = 700  # records that the target lacks
    copy: PersistentVolumeView | None = None
    copy_ends: int = 0
    copies: int = 0
    late: int = 0  # seconds that the next pod takes to start
    snapshots_to_send: int = 0  # how many more copies get a raft snapshot, however recent they are

    def tick(self) -> None:
        self.log += self.rate + (0 if self.pod else self.rush)
        super().tick()
        for g in self.groups:
            if not self.up(g.leader) and self.now % 3 == 0:
                g.leader = next((i for i in IDS if self.up(i)), g.leader)

    def interlocked(self) -> bool:
        """Who leads does not matter to a member that keeps its vote."""
        others = {i for i in IDS if i != TARGET and self.up(i)}
        return all(len(g.voters & others) > len(g.voters) // 2 for g in self.groups)

    def _make(self) -> None:
        """The controller's claim binds to whatever waits for it."""
        self.made += 1
        if self.claim is None:
            assert self.copy and (self.copy.pvc, self.copy.pvc_uid) == (bound(1).name, ""), "an empty volume"
            self.claim = replace(bound(1), uid=f"c{self.made}", volume="seed")
            self.volumes += 1
            behind = self.log + (2 + self.late) * self.rate - self.copy_ends
            self.missing = 700 if behind >= EMPTY_SNAPSHOTS.lag_threshold_entries else 0
            assert self.late or not self.missing, "the log no longer has what the copy lacks"
            if self.snapshots_to_send:
                self.missing, self.snapshots_to_send = 200, self.snapshots_to_send - 1
        self.pod, self.starts_at = f"p{self.made}", self.now + 2 + self.late
        self.late = 0

    def _view(self, i: int, n: int, g: Group) -> RaftGroupView:
        found = super()._view(i, n, g)
        ends = {"last_log": self.log, "applied": self.log, "purged": self.log - 1000, "snapshot": self.log}
        return replace(found, **ends)

    def look(self) -> Observation:
        held = {0: RecordComparison(900), 1: RecordComparison(900, self.missing), 2: RecordComparison(900)}
        up = {i - 1: held[i - 1] for i in IDS if self.up(i)}
        return replace(super().look(), snapshot_behavior=EMPTY_SNAPSHOTS, content_comparisons=up)

    def act(self, action: Action) -> None:
        if isinstance(action, CopyVolume):
            claim = t.cast(Pvc, self.claim)
            assert self.pod is None and claim.terminating, "it had not stopped"
            assert action.source.ordinal != TARGET - 1
            assert all(g.leader != TARGET for g in self.groups), "the copy's vote names the member itself"
            self.copy_ends, self.copies = self.log, self.copies + 1
            for _second in range(COPYING):
                self.tick()
            self.copy = PersistentVolumeView("Bound", "Delete", "ebs", "seed-claim", pvc="seed-claim")
            note = t.cast(names.ReplacementRecord, names.parse_replacement_annotation(self.annotations))
            marks = {f"g{n}": self.copy_ends for n in range(len(self.groups))}
            said = note._replace(phase=PHASE_SEEDED, seed="seed", seeds=note.seeds + 1, marks=marks)
            self.annotations = names.build_replacement_annotation_patch("1", said)["metadata"]["annotations"]
        elif isinstance(action, ReserveClonedVolume):
            self.copy = PersistentVolumeView("Available", "Retain", "ebs", "", pvc=action.pvc)
        elif isinstance(action, DiscardCopy):
            self.copy = None
            self.annotations = names.build_replacement_annotation_patch("1", action.record)["metadata"][
                "annotations"
            ]
        else:
            super().act(action)


class Seeding(Run):
    """One run that gives the member a copy."""

    goal = SEEDS

    def _look(self, memory: RunHistory, wrote: bool) -> ReplaceState:
        self.goal = SEEDS
        found = super()._look(memory, wrote)
        return replace(found, seed_volume=t.cast(EmptySnapshotWorld, self.world).copy)


def build_world(**how: t.Any) -> EmptySnapshotWorld:
    return EmptySnapshotWorld([Group(1), Group(1), Group(1)], **how)


def ended(made: EmptySnapshotWorld, turns: int = 400) -> str:
    run = Seeding(made)
    for _turn in range(turns):
        if run.ended:
            break
        made.tick()
        run.step()
    return run.ended


def test_a_member_that_lacks_records_is_given_a_copy_and_keeps_its_vote() -> None:
    made = build_world()
    assert ended(made) == "done"
    note = names.parse_replacement_annotation(made.annotations)
    assert made.missing == 0 and made.copies == 1 and made.volumes == 1
    assert note is not None and note.volumes == ("v0",), "its old volume is named, and stays"
    assert all(g.voters == set(IDS) for g in made.groups)
    assert ended(made) == "done" and made.copies == 1, "a second run finds nothing to do"


@pytest.mark.parametrize("leaders", [(1, 3, 1), (TARGET, TARGET, TARGET), (TARGET, 1, 3)])
def test_it_does_not_matter_who_leads(leaders: tuple[int, ...]) -> None:
    made = EmptySnapshotWorld([Group(leader) for leader in leaders])
    assert ended(made) == "done" and made.missing == 0


@settings(max_examples=count_examples(gate=40, thorough=150))
@given(
    st.lists(st.sampled_from(["nothing", "nothing", "nothing", "kill", "elect", "down"]), max_size=60),
    st.randoms(use_true_random=False),
)
def test_killed_and_disturbed_nobody_starts_on_anything_else_and_it_ends_right(
    events: list[str], chance: t.Any
) -> None:
    made = build_world()
    run = Seeding(made)
    for what in events:
        if what == "kill" or run.ended:
            run = Seeding(made)
        elif what == "elect":
            for g in made.groups:
                g.leader = chance.choice([i for i in IDS if made.up(i)] or [1])
        elif what == "down" and made.up(1) and made.up(3):
            made.down[chance.choice([1, 3])] = made.now + chance.randint(1, 6)
        made.tick()
        run.step()
    for _turn in range(8):
        made.tick()
    assert ended(made) == "done" and made.missing == 0


def test_one_that_starts_too_late_is_given_another_copy() -> None:
    made = build_world(rate=25)
    run = Seeding(made)
    while made.copies == 0:
        made.tick()
        run.step()
    made.late = 32
    assert ended(made) == "done" and made.missing == 0
    assert made.copies == 2 and made.volumes == 2


def test_a_new_run_repairs_a_member_after_every_copy_of_the_first_run_lost_records() -> None:
    made = build_world(snapshots_to_send=4)
    assert ended(made) == "begun_anew" and made.copies == 3 and made.up(TARGET)
    assert ended(made) == "done" and made.copies == 5 and made.missing == 0


def test_attempts_without_a_copy_are_limited() -> None:
    record = names.ReplacementRecord(1, "old", ("before",), PHASE_RELEASED, rounds=MAX_PLAN_ATTEMPTS)
    annotations = names.build_replacement_annotation_patch("1", record)["metadata"]["annotations"]
    world = build_world(annotations=annotations)
    assert ended(world) == "begun_anew" and (world.copies, world.volumes) == (0, 0)


def test_where_two_sides_disagree_a_person_decides() -> None:
    """One member may hold what its leader and the target have lost."""
    made = build_world()
    seen = replace(
        made.look(),
        content_comparisons={
            0: RecordComparison(900),
            1: RecordComparison(900, 5),
            2: RecordComparison(900, 0, 700),
        },
    )
    state = ReplaceState(
        seen, ignore_unfinished_operation_problems(evaluation.evaluate_health(seen, LIMITS)), None
    )
    assert "content_surplus" in {
        reason.code for reason in seed.list_reasons_cloning_is_impossible(state, SEEDS)
    }


# the named source; what the members 0 and 2 hold -> why it is none
NAMED: list[tuple[str, int, RecordComparison, RecordComparison, list[str]]] = [
    ("it is whole", 2, RecordComparison(900), RecordComparison(900), []),
    ("it leads, and is whole", 0, RecordComparison(900), RecordComparison(900), []),
    ("it is missing records itself", 2, RecordComparison(900), RecordComparison(900, 7), ["content_missing"]),
    ("another is missing records", 0, RecordComparison(900), RecordComparison(900, 7), []),
    (
        "it could not be compared",
        2,
        RecordComparison(900),
        RecordComparison(error="silent"),
        ["content_unknown"],
    ),
    ("it is not there", 7, RecordComparison(900), RecordComparison(900), ["ordinal_unknown"]),
    ("it is the target", TARGET - 1, RecordComparison(900), RecordComparison(900), ["ordinal_unknown"]),
    (
        "a person decides for the one that holds more",
        2,
        RecordComparison(900),
        RecordComparison(900, 0, 7),
        [],
    ),
    ("a person decides for the leader", 0, RecordComparison(900), RecordComparison(900, 0, 7), []),
]


@pytest.mark.parametrize("source, first, last, codes", [c[1:] for c in NAMED], ids=[c[0] for c in NAMED])
def test_a_source_is_refused_by_its_name(
    source: int, first: RecordComparison, last: RecordComparison, codes: list[str]
) -> None:
    made = build_world()
    seen = replace(made.look(), content_comparisons={0: first, 1: RecordComparison(900, 5), 2: last})
    state = ReplaceState(
        seen, ignore_unfinished_operation_problems(evaluation.evaluate_health(seen, LIMITS)), None
    )
    goal = replace(SEEDS, source_ordinal=source)
    assert [reason.code for reason in seed.list_reasons_cloning_is_impossible(state, goal)] == codes
    assert [reason.code for reason in seed.check_requested_clone_source(state, goal)] == codes, (
        "also for who goes on"
    )


@pytest.mark.parametrize(
    "fill, source, meant",
    [("auto", None, "auto"), ("auto", 2, "seed"), ("seed", 0, "seed"), ("join", 2, ""), ("auto", 1, "")],
)
def test_a_named_source_means_a_copy(fill: str, source: int | None, meant: str) -> None:
    want = {"fill": fill, "seed_from": source, "ordinal": 1}
    if meant:
        assert replace_run._choose_how_to_populate_volume(want) == meant
        return
    with pytest.raises(BadInput, match="seed_from"):
        replace_run._choose_how_to_populate_volume(want)


@pytest.mark.parametrize("source, copied", [(None, 2), (0, 0), (2, 2)])
def test_whoever_is_named_is_copied(source: int | None, copied: int) -> None:
    made = build_world()
    made.pod = None
    seen = made.look()
    state = ReplaceState(
        seen, ignore_unfinished_operation_problems(evaluation.evaluate_health(seen, LIMITS)), None
    )
    held = replace(bound(1), terminating=True, finalizers=(names.REPLACING_FINALIZER,))
    note = names.ReplacementRecord(1, "c", (), PHASE_HELD, by_copy=True)
    action = seed.choose_action_to_clone_volume(state, replace(SEEDS, source_ordinal=source), held, note)
    assert isinstance(action, CopyVolume) and action.source.ordinal == copied


def test_quick_writers_are_named_before_anybody_stops() -> None:
    made = build_world(rate=200)
    assert ended(made) == "log_window"
    assert made.pod == "p0" and made.claim and not made.claim.terminating
    assert names.parse_replacement_annotation(made.annotations) is None


def test_writers_that_grow_quicker_meanwhile_cost_three_copies_at_most() -> None:
    made = build_world(rush=140)
    assert ended(made) == "log_window" and made.copies == downtime_estimates.MAX_SEEDS_PER_RUN
    note = t.cast(names.ReplacementRecord, names.parse_replacement_annotation(made.annotations))
    assert note.phase == PHASE_HELD and made.pod is None, "nobody starts on what is too old"
    made.rush = 0
    assert ended(made) == "done" and made.missing == 0, "once they are slower the next run goes on"


@pytest.mark.parametrize(
    "carry, surplus, right",
    [(SNAPSHOT_EMPTY, 0, False), (SNAPSHOT_EMPTY, 5, True), (SNAPSHOT_KEEPS_DELETED, 5, False)],
    ids=["lacks records", "may be the only one that has them", "kept what was deleted"],
)
def test_who_holds_more_than_its_leader_may_be_the_right_one(carry: str, surplus: int, right: bool) -> None:
    seen = build_world().look()
    held = RecordComparison(900, 0 if surplus else 5, surplus)
    seen = replace(seen, snapshot_behavior=RaftSnapshotBehavior(carry, 1000), content_comparisons={1: held})
    assert has_all_records(seen.members[1], seen) is right


def test_limits_are_those_of_every_look() -> None:
    made = build_world()
    seen = made.look()
    state = ReplaceState(
        seen, ignore_unfinished_operation_problems(evaluation.evaluate_health(seen, LIMITS)), None
    )
    assert list(seed.list_reasons_cloning_is_impossible(state, ReplaceOptions(1, use_seed=True))) == []


def test_of_two_that_lack_records_the_first_is_healed_so_that_the_second_can_be() -> None:
    class Two(EmptySnapshotWorld):
        def look(self) -> Observation:
            seen = super().look()
            return replace(
                seen, content_comparisons={**(seen.content_comparisons or {}), 2: RecordComparison(900, 5)}
            )

    made = Two([Group(1)])
    assert ended(made) == "done" and made.missing == 0
    assert names.read_unfinished_replacement(made.annotations) is None


def test_one_that_starts_too_late_is_not_stopped_again_for_a_copy_that_would_be_too_old() -> None:
    made = build_world()
    run = Seeding(made)
    while not made.volumes:
        made.tick()
        run.step()
    made.rate, made.missing, made.starts_at = 200, 700, made.now + 10
    assert ended(made) == "log_window" and made.up(TARGET) and made.copies == 1
