# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a new volume begins empty or as a copy, and for which members that needs no further word."""

from __future__ import annotations

import typing as t
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import evaluation, names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.content import WriteRate
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PHASE_HELD,
    PHASE_RELEASED,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    Stability,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.raft_membership import (
    ignore_unfinished_operation_problems,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import act, seed
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.act import VolumeReplacement
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.checks import (
    build_replacement_plan,
    check_preconditions,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.decide import (
    MemberToReplace,
    decide_next_replacement_action,
    find_member_to_replace,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import (
    ReplaceState,
    RunHistory,
    SaveReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    DEFAULT_SNAPSHOT_BEHAVIOR,
    PROFILES,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)

from .test_decide import LIVE
from .test_seed import EMPTY_SNAPSHOTS, SEEDS, EmptySnapshotWorld, build_world
from .test_simulation import LIMITS, TARGET, Group


def said(seen: Observation, ordinal: int | None = None, **facts: t.Any) -> Observation:
    """The same, where each member, or one, says something else of every group."""

    def other(m: Member) -> Member:
        if m.raft is None or ordinal not in (None, m.ordinal):
            return m
        return replace(m, raft={name: replace(view, **facts) for name, view in m.raft.items()})

    return replace(seen, members=tuple(map(other, seen.members)))


def judged(seen: Observation) -> ReplaceState:
    return ReplaceState(
        seen, ignore_unfinished_operation_problems(evaluation.evaluate_health(seen, LIMITS)), None
    )


KEEPS = RaftSnapshotBehavior(SNAPSHOT_KEEPS_DELETED, 1000)
# who leads; whether a copy is made: None is where one can be
CHOSEN: list[tuple[str, RaftSnapshotBehavior, int | None, tuple[int, ...], bool | None]] = [
    ("auto", EMPTY_SNAPSHOTS, 4000, (1, 1, 1), True),
    ("auto", EMPTY_SNAPSHOTS, 4000, (1, 3, 1), True),
    ("auto", EMPTY_SNAPSHOTS, None, (1, 1, 1), False),
    ("auto", EMPTY_SNAPSHOTS, None, (1, 3, 1), None),
    ("auto", EMPTY_SNAPSHOTS, None, (TARGET, TARGET, TARGET), None),
    ("auto", KEEPS, 4000, (1,), None),
    ("auto", KEEPS, None, (1,), False),
    ("auto", DEFAULT_SNAPSHOT_BEHAVIOR, 4000, (1,), False),
    ("seed", DEFAULT_SNAPSHOT_BEHAVIOR, None, (1,), True),
    ("join", EMPTY_SNAPSHOTS, 4000, (1,), False),
]


@pytest.mark.parametrize("fill, snapshots, purged, leaders, given", CHOSEN)
def test_a_copy_is_made_where_the_others_might_not_fill_an_empty_member(
    fill: str,
    snapshots: RaftSnapshotBehavior,
    purged: int | None,
    leaders: tuple[int, ...],
    given: bool | None,
) -> None:
    seen = said(EmptySnapshotWorld([Group(leader) for leader in leaders]).look(), purged=purged)
    state = judged(replace(seen, snapshot_behavior=snapshots))
    case = t.cast(MemberToReplace, find_member_to_replace(state, SEEDS))
    assert seed.should_clone_volume(fill, case.membership, state.observation, state.health) is given


MUCH = seed.LARGE_DATA_BYTES
# the profile, what the rehearsal says, how much the others hold, whether a copy is made
MADE: list[tuple[str, str, list[Refused], int | None, bool]] = [
    ("there is much, and all that a copy needs", "v0_1", [], MUCH, True),
    ("nobody says how much there is", "v0_1", [], None, True),
    ("there is little: a new member is back sooner", "v0_1", [], MUCH - 1, False),
    ("something is refused", "v0_1", [Refused("forbidden", "no")], MUCH, False),
    ("it starts on its own data alone", "contract", [], MUCH, False),
]


@pytest.mark.parametrize("profile, refusals, much, copied", [c[1:] for c in MADE], ids=[c[0] for c in MADE])
def test_where_no_copy_can_be_made_or_is_not_worth_it_a_member_joins(
    monkeypatch: pytest.MonkeyPatch, profile: str, refusals: list[Refused], much: int | None, copied: bool
) -> None:
    monkeypatch.setattr(act.calls, "measure_record_bytes", lambda *_who: much)
    state = judged(replace(said(build_world().look(), purged=4000), snapshot_behavior=KEEPS))
    asked: list[int] = []

    def rehearse(_look: ReplaceState, m: Member) -> list[Refused]:
        asked.append(m.ordinal)
        return refusals

    observer = SimpleNamespace(profile=PROFILES[profile], namespace="n")
    parts = (None, observer, SimpleNamespace(dry_run=rehearse), SEEDS)
    made = VolumeReplacement(*t.cast(t.Any, parts))
    assert [made._should_clone_volume(state), made._should_clone_volume(state)] == [copied, copied]
    assert len(asked) <= 1, "it is asked for once"


def test_a_member_whose_snapshot_never_ends_is_replaced_without_a_further_word() -> None:
    seen = replace(build_world(missing=0).look(), snapshot_behavior=KEEPS, content_comparisons=None)
    assert [r.reason for r in check_preconditions(judged(seen), SEEDS, LIVE)] == ["nothing_to_replace"]
    stands = dict.fromkeys(("last_log", "applied", "snapshot", "purged"), 4200)
    state = judged(said(seen, TARGET - 1, **stands))
    assert check_preconditions(state, SEEDS, LIVE) == []
    assert not seed.does_cloning_depend_on_data_size(
        state.observation.members[TARGET - 1], state.observation, state.health
    ), "that is proof enough"


def test_writers_are_too_fast_sooner_where_a_returned_member_is_cut_off() -> None:
    paced = RunHistory(Stability(write_rate=WriteRate(entries_per_second=(20.0,))))
    state = replace(judged(replace(build_world().look(), snapshot_behavior=KEEPS)), history=paced)
    assert list(seed.list_reasons_cloning_is_impossible(state, SEEDS)) == []
    found = seed.list_reasons_cloning_is_impossible(state, replace(SEEDS, reconnect_seconds=140))
    assert [reason.code for reason in found] == ["log_window"]


def test_one_that_comes_back_to_such_a_snapshot_is_given_another_copy() -> None:
    note = names.ReplacementRecord(1, "old", ("before",), PHASE_RELEASED, by_copy=True, seed="v0", seeds=1)
    made = build_world(
        missing=0, annotations=names.build_replacement_annotation_patch("1", note)["metadata"]["annotations"]
    )
    stands = dict.fromkeys(("last_log", "applied", "snapshot", "purged"), 4200)
    state = judged(said(replace(made.look(), snapshot_behavior=KEEPS), TARGET - 1, **stands))
    assert isinstance(decide_next_replacement_action(state, SEEDS), Wait), "a small one ends in a moment"
    late = RunHistory(Stability(stall=StallTracker(stalled_seconds=SEEDS.stuck_timeout)))
    action = decide_next_replacement_action(replace(state, history=late), SEEDS)
    assert (
        isinstance(action, SaveReplacementRecord)
        and action.record
        and (action.record.phase, action.record.rounds) == (PHASE_HELD, 2)
    )


def test_whoever_goes_on_waits_for_an_election() -> None:
    """The member that was stopped may have led; a run that is killed then is run again at once."""
    note = names.ReplacementRecord(1, "c0", (), PHASE_HELD, by_copy=True)
    made = build_world(
        pod=None, annotations=names.build_replacement_annotation_patch("1", note)["metadata"]["annotations"]
    )
    state = judged(said(made.look(), state="Candidate", leader=None))
    assert check_preconditions(state, SEEDS, LIVE) == []
    assert [step["step"] for step in build_replacement_plan(state, SEEDS)] == [
        "hold",
        "delete",
        "copy",
        "release",
        "start",
    ]
    assert isinstance(decide_next_replacement_action(state, SEEDS), Wait)
