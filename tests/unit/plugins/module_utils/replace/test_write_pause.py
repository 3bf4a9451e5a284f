# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of a copy is stopped only with consent, for no longer than that, and starts with the member."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.content import WriteRate
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Member, Pod
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Stability
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import (
    checks,
    seed,
    write_pause,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.decide import (
    decide_next_replacement_action,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import (
    Action,
    CopyVolume,
    CreatePod,
    CreatePvc,
    ReplaceOptions,
    ReplaceState,
    RunHistory,
    SaveReplacementRecord,
    UnblockMembers,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ..cluster.test_evaluation import claim as bound
from ..cluster.test_evaluation import pod as running
from .test_decide import LIVE
from .test_fill import judged
from .test_seed import EMPTY_SNAPSHOTS, SEEDS, EmptySnapshotWorld, build_world
from .test_simulation import IDS, TARGET, Group, Run

FAST = 300  # entries a second
ASKS = replace(SEEDS, restart_downtime_ms=2000)
MAY = replace(ASKS, max_write_pause_seconds=30)
HELD = names.ReplacementRecord(1, "c0", (), names.PHASE_HELD, by_copy=True)


def writing(rate: float, made: EmptySnapshotWorld | None = None, **seen: t.Any) -> ReplaceState:
    state = judged(replace((made or build_world()).look(), **seen))
    return replace(state, history=RunHistory(Stability(write_rate=WriteRate(entries_per_second=(rate,)))))


# entries a second, the goal, what else is seen -> the refusal, and words of it
REFUSED: list[tuple[str, float, ReplaceOptions, dict[str, t.Any], str, str]] = [
    ("writers are slow", 10, ASKS, {}, "", ""),
    ("they are fast", FAST, ASKS, {}, "log_window", "pc_pause_writes=20"),
    ("and may stand still", FAST, MAY, {}, "", ""),
    ("for less than it takes", FAST, replace(ASKS, max_write_pause_seconds=5), {}, "log_window", "8 s"),
    ("too fast for two that start together", 900, MAY, {}, "log_window", ""),
    ("one of both may be cut off", 20, replace(MAY, reconnect_seconds=140), {}, "log_window", ""),
    ("no snapshots", 0, replace(ASKS, file_copy_bytes=600 << 20), {}, "no_snapshot_class", "18 s"),
    ("no snapshots, and consent", 0, replace(MAY, file_copy_bytes=600 << 20), {}, "", ""),
    (
        "nobody would find its configuration",
        FAST,
        MAY,
        {"missing_config_maps": ("c",)},
        "log_window",
        "ConfigMap c",
    ),
    ("one could not come back", FAST, MAY, {"unschedulable_reasons": {2: "closed"}}, "", ""),
    (
        "neither could",
        FAST,
        MAY,
        {"unschedulable_reasons": {0: "shut", 2: "closed"}},
        "log_window",
        "shut; closed",
    ),
    (
        "the named one could not",
        FAST,
        replace(MAY, source_ordinal=2),
        {"unschedulable_reasons": {2: "x"}},
        "log_window",
        ": x",
    ),
]


@pytest.mark.parametrize(
    "rate, goal, seen, code, words", [c[1:] for c in REFUSED], ids=[c[0] for c in REFUSED]
)
def test_what_speaks_against_a_pause_is_said_before_anybody_stops(
    rate: float, goal: ReplaceOptions, seen: dict[str, t.Any], code: str, words: str
) -> None:
    found = list(seed.list_reasons_cloning_is_impossible(writing(rate, **seen), goal))
    assert [reason.code for reason in found] == ([code] if code else [])
    assert all(words in reason.message for reason in found)


def test_the_seconds_that_a_refusal_names_are_enough() -> None:
    (refusal,) = seed.list_reasons_cloning_is_impossible(writing(FAST), ASKS)
    (seconds,) = re.findall(r"pc_pause_writes=(\d+)", refusal.message)
    assert not list(
        seed.list_reasons_cloning_is_impossible(
            writing(FAST), replace(ASKS, max_write_pause_seconds=int(seconds))
        )
    )


@pytest.mark.parametrize(
    "rate, goal, seconds",
    [
        (10, MAY, []),
        (FAST, MAY, [8.0]),
        (10, replace(MAY, server_syncs_writes=False), [8.0]),
        (10, replace(ASKS, server_syncs_writes=False), []),
    ],
)
def test_the_plan_has_a_pause_only_where_one_helps_and_is_allowed(
    rate: int, goal: ReplaceOptions, seconds: list[float]
) -> None:
    assert [
        step["seconds"]
        for step in checks.build_replacement_plan(writing(rate), goal)
        if step["step"] == "pause"
    ] == seconds


@pytest.mark.parametrize("updated, source", [(None, 2), (2, 0)])
def test_nobody_is_stopped_who_would_come_back_on_another_revision(updated: int | None, source: int) -> None:
    def revised(m: Member) -> Member:
        return replace(m, pod=replace(m.pod, revision="other")) if m.pod and m.ordinal == updated else m

    made = build_world(pod=None)
    state = writing(FAST, made, members=tuple(map(revised, made.look().members)))
    action = seed.choose_action_to_clone_volume(
        state, MAY, replace(bound(1), terminating=True, finalizers=(names.REPLACING_FINALIZER,)), HELD
    )
    assert isinstance(action, CopyVolume) and (action.source.ordinal, action.max_stop_seconds) == (source, 28)


@pytest.mark.parametrize("source", [1, 7, -1])
def test_a_note_that_names_no_other_member_makes_no_pod(source: int) -> None:
    planted = names.build_replacement_annotation_patch("1", HELD._replace(source=source))["metadata"][
        "annotations"
    ]
    assert decide_next_replacement_action(
        writing(0, build_world(pod=None, annotations=planted)), MAY
    ) == SaveReplacementRecord(HELD)


@dataclass
class Ordered(EmptySnapshotWorld):
    """The log grows while a majority runs; the controller makes no pod above a member that does not."""

    source: int | None = None  # raft id of who is stopped
    source_pod: bool = True
    hold_ends: int | None = None
    dies_after: int = 0  # writes of the next copy, after which the run is killed; 0: it is not
    still: int = 0  # seconds without writes

    def holds(self) -> bool:
        return self.hold_ends is not None and self.now < self.hold_ends

    def up(self, i: int) -> bool:
        return i != self.source and super().up(i)

    def tick(self) -> None:
        majority = sum(map(self.up, IDS)) > 1
        self.rate = FAST if majority else 0
        self.still += not majority
        super().tick()

        self.source_pod |= self.source is not None and self.source < TARGET
        if self.holds():
            self.starts_at = self.now + 3
        elif self.source is not None and self.source_pod:
            self.down[self.source], self.source = self.now + 2, None
        if self.volumes and self.pod and self.now == self.starts_at:
            self.missing = 700 if self.log - self.copy_ends >= EMPTY_SNAPSHOTS.lag_threshold_entries else 0

    def _make(self) -> None:
        if self.up(1):
            self._claim()
            self._pod()

    def _claim(self) -> None:
        if self.claim is None:
            assert self.copy and self.copy.pvc == bound(1).name, "an empty volume"
            self.volumes += 1
            self.claim = replace(bound(1), uid=f"c{self.volumes}", volume="seed")

    def _pod(self) -> None:
        self.made += 1
        self.pod, self.starts_at = f"p{self.made}", self.now + 3

    def _member(self, i: int) -> Member:
        found = super()._member(i)
        if i != self.source:
            return found
        waits = replace(running(i - 1, ready=False), node="", container_running=False)
        return replace(found, pod=waits if self.source_pod else None)

    def hold(self) -> Pod | None:
        if self.hold_ends is None:
            return None
        return replace(running(9), phase="Pending" if self.holds() else "Failed")

    def interlocked(self) -> bool:
        return self.copy is not None or super().interlocked()

    def act(self, action: Action) -> None:
        if isinstance(action, CopyVolume) and action.max_stop_seconds:
            self._copy_stopped(action)
        elif isinstance(action, CreatePvc):
            self._claim()
        elif isinstance(action, CreatePod) and action.ordinal == TARGET - 1:
            self._pod()
        elif isinstance(action, CreatePod):
            self.source_pod = True
        elif isinstance(action, UnblockMembers):
            self.hold_ends = None
        else:
            super().act(action)

    def _copy_stopped(self, action: CopyVolume) -> None:
        writes, self.dies_after = self.dies_after or 5, 0
        note = t.cast(names.ReplacementRecord, names.parse_replacement_annotation(self.annotations))
        super().act(SaveReplacementRecord(note._replace(source=action.source.ordinal)))
        if writes > 1:
            self.hold_ends = self.now + action.max_stop_seconds
        if writes > 2:
            self.source, self.source_pod = action.source.id, writes > 3
        if writes > 4:
            super().act(action)


class Pausing(Run):
    """One run that may stop writes."""

    def _look(self, memory: RunHistory, wrote: bool) -> ReplaceState:
        self.goal = MAY
        made = t.cast(Ordered, self.world)
        return replace(super()._look(memory, wrote), seed_volume=made.copy, blocker_pod=made.hold())


def driven(made: Ordered, steps: int = 400, until: t.Callable[[], object] = lambda: False) -> str:
    run = Pausing(made)
    for _step in range(steps):
        if run.ended or until():
            break
        made.tick()
        run.step()
    return run.ended


@pytest.mark.parametrize("leader", IDS)
def test_under_fast_writers_one_copy_and_one_pause_heal_it(leader: int) -> None:
    made = Ordered([Group(leader) for _group in range(3)])
    assert driven(made) == "done"
    assert (made.missing, made.copies, made.hold_ends) == (0, 1, None)
    assert 0 < made.still <= MAY.max_write_pause_seconds


def test_status_says_first_that_a_member_is_held() -> None:
    made = Ordered([Group(1)])
    driven(made, until=lambda: made.source)
    first = judged(made.look()).health.reasons[0]
    assert (first.code, first.member) == ("member_held", 2)


@settings(max_examples=count_examples(gate=40, thorough=150))
@given(st.sampled_from(IDS), st.integers(0, 4), st.integers(1, 30), st.sampled_from([0, 3, 14, 60]))
def test_killed_anywhere_and_run_again_at_any_time_it_ends_right(
    leader: int, dies_after: int, steps: int, later: int
) -> None:
    made = Ordered([Group(leader)], dies_after=dies_after)
    driven(made, steps)
    for _second in range(later):
        made.tick()

    assert driven(made) == "done"
    assert all(map(made.up, IDS)) and (made.missing, made.hold_ends) == (0, None)


def test_where_the_source_never_comes_back_the_copy_brings_a_majority() -> None:
    made = Ordered([Group(1)])
    driven(made, until=lambda: made.copy)
    made.source, made.hold_ends, made.down[3] = None, None, 10_000
    assert driven(made) == "step_timeout"
    assert made.up(TARGET) and made.missing == 0


def test_a_source_is_not_stopped_whose_node_was_closed_since_it_was_chosen() -> None:
    source = writing(0).observation.members[2]
    assert write_pause.require_clone_source_can_stop(source, writing(0)) == source.pod
    with pytest.raises(Refused, match="cordoned"):
        write_pause.require_clone_source_can_stop(source, writing(0, unschedulable_reasons={2: "cordoned"}))


def test_who_goes_on_without_consent_is_refused_before_the_member_stops() -> None:
    begun = build_world(
        annotations=names.build_replacement_annotation_patch("1", HELD)["metadata"]["annotations"]
    )
    refusals = checks.check_preconditions(writing(0, begun), replace(ASKS, file_copy_bytes=1), LIVE)
    assert [refused.reason for refused in refusals] == ["no_snapshot_class"]


def test_a_planted_note_stops_nobody_whom_the_majority_needs() -> None:
    note = HELD._replace(phase=names.PHASE_SEEDED, source=2)
    made = Ordered([Group(1)], down={3: 10_000})
    made.act(SaveReplacementRecord(note))
    assert driven(made) == "step_timeout" and made.pod == "p0"


def test_a_pause_that_cannot_help_is_not_offered() -> None:
    cases = [(900, MAY), (20, replace(MAY, reconnect_seconds=140)), (FAST, ASKS)]
    too_fast, cut_off, offered = (
        next(iter(seed.list_reasons_cloning_is_impossible(writing(rate), goal))) for rate, goal in cases
    )
    assert "pc_pause_writes" in offered.message
    assert "pc_pause_writes" not in too_fast.message + cut_off.message
    assert too_fast.message.rpartition(". ")[2] == cut_off.message.rpartition(". ")[2]
