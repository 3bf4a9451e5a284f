# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a new volume starts empty or as a copy, and which members are replaced without confirmation."""

from __future__ import annotations

import typing as t
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.content import (
    WriteRate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    Stability,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.raft_membership import (
    ignore_unfinished_operation_problems,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import seed
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.checks import (
    build_replacement_plan,
    check_preconditions,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.decide import (
    MemberToReplace,
    decide_next_replacement_action,
    find_member_to_replace,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    ReplaceState,
    RunHistory,
    SaveReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.run import (
    VolumeReplacement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_HELD,
    PHASE_RELEASED,
    ReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import calls
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    DEFAULT_SNAPSHOT_BEHAVIOR,
    PROFILES,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)

from tests.support.contexts import build_context

from .test_decide import STATEFULSET
from .test_seed import EMPTY_SNAPSHOTS, SEED_OPTIONS, EmptySnapshotWorld, build_world
from .test_simulation import LIMITS, TARGET, Group


def override_raft_views(observed: Observation, ordinal: int | None = None, **fields: t.Any) -> Observation:
    """Return the observation with fields changed in every raft group of one member, or of all members."""

    def override(m: Member) -> Member:
        if m.raft is None or ordinal not in (None, m.ordinal):
            return m
        return replace(m, raft={name: replace(view, **fields) for name, view in m.raft.items()})

    return replace(observed, members=tuple(map(override, observed.members)))


def evaluate_state(observed: Observation) -> ReplaceState:
    return ReplaceState(
        observed, ignore_unfinished_operation_problems(evaluation.evaluate_health(observed, LIMITS)), None
    )


KEEPS_DELETED = RaftSnapshotBehavior(SNAPSHOT_KEEPS_DELETED, 1000)
# fill, snapshot behavior, purged index, leaders -> whether to copy (None: if a copy is possible)
FILL_CASES: list[tuple[str, RaftSnapshotBehavior, int | None, tuple[int, ...], bool | None]] = [
    ("auto", EMPTY_SNAPSHOTS, 4000, (1, 1, 1), True),
    ("auto", EMPTY_SNAPSHOTS, 4000, (1, 3, 1), True),
    ("auto", EMPTY_SNAPSHOTS, None, (1, 1, 1), False),
    ("auto", EMPTY_SNAPSHOTS, None, (1, 3, 1), None),
    ("auto", EMPTY_SNAPSHOTS, None, (TARGET, TARGET, TARGET), None),
    ("auto", KEEPS_DELETED, 4000, (1,), None),
    ("auto", KEEPS_DELETED, None, (1,), False),
    ("auto", DEFAULT_SNAPSHOT_BEHAVIOR, 4000, (1,), False),
    ("seed", DEFAULT_SNAPSHOT_BEHAVIOR, None, (1,), True),
    ("join", EMPTY_SNAPSHOTS, 4000, (1,), False),
]


@pytest.mark.parametrize("fill, snapshots, purged, leaders, expected", FILL_CASES)
def test_replacement_clones_a_volume_if_requested_or_if_raft_cannot_send_an_empty_member_all_records(
    fill: str,
    snapshots: RaftSnapshotBehavior,
    purged: int | None,
    leaders: tuple[int, ...],
    expected: bool | None,
) -> None:
    observed = override_raft_views(
        EmptySnapshotWorld([Group(leader) for leader in leaders]).observe(), purged=purged
    )
    state = evaluate_state(replace(observed, snapshot_behavior=snapshots))
    case = t.cast(MemberToReplace, find_member_to_replace(state, SEED_OPTIONS))
    assert seed.should_clone_volume(fill, case.membership, state.observation, state.health) is expected


LARGE_BYTES = seed.LARGE_DATA_BYTES
# the profile, the dry run's errors, the other members' data size in bytes, whether a copy is made
COPY_CASES: list[tuple[str, str, list[Refused], int | None, bool]] = [
    ("much data, and a copy is possible", "v0_1", [], LARGE_BYTES, True),
    ("unknown data size", "v0_1", [], None, True),
    ("little data, so an empty member recovers sooner", "v0_1", [], LARGE_BYTES - 1, False),
    ("the dry run is rejected", "v0_1", [Refused("forbidden", "no")], LARGE_BYTES, False),
    ("the server starts only on its own data", "contract", [], LARGE_BYTES, False),
]


@pytest.mark.parametrize(
    "profile, refusals, data_bytes, copied", [c[1:] for c in COPY_CASES], ids=[c[0] for c in COPY_CASES]
)
def test_member_joins_with_an_empty_volume_if_a_copy_is_impossible_or_not_worthwhile(
    monkeypatch: pytest.MonkeyPatch,
    profile: str,
    refusals: list[Refused],
    data_bytes: int | None,
    copied: bool,
) -> None:
    monkeypatch.setattr(calls, "measure_record_bytes", lambda *_args: data_bytes)
    state = evaluate_state(
        replace(override_raft_views(build_world().observe(), purged=4000), snapshot_behavior=KEEPS_DELETED)
    )
    dry_run_ordinals: list[int] = []

    def dry_run(_state: ReplaceState, m: Member) -> list[Refused]:
        dry_run_ordinals.append(m.ordinal)
        return refusals

    ctx = build_context()
    vars(ctx)["profile"] = PROFILES[profile]
    replacement = VolumeReplacement(ctx, SEED_OPTIONS, seed.FILL_AUTO)
    replacement._executor = t.cast(t.Any, SimpleNamespace(copier=SimpleNamespace(dry_run=dry_run)))
    assert [replacement._should_clone_volume(state), replacement._should_clone_volume(state)] == [
        copied,
        copied,
    ]
    assert len(dry_run_ordinals) <= 1, "the dry run happens at most once"


def test_member_stuck_installing_a_snapshot_is_replaced_without_confirmation() -> None:
    observed = replace(
        build_world(missing=0).observe(), snapshot_behavior=KEEPS_DELETED, content_comparisons=None
    )
    assert [r.reason for r in check_preconditions(evaluate_state(observed), SEED_OPTIONS, STATEFULSET)] == [
        "nothing_to_replace"
    ]
    stuck_indexes = dict.fromkeys(("last_log", "applied", "snapshot", "purged"), 4200)
    state = evaluate_state(override_raft_views(observed, TARGET - 1, **stuck_indexes))
    assert check_preconditions(state, SEED_OPTIONS, STATEFULSET) == []
    assert not seed.does_cloning_depend_on_data_size(
        state.observation.members[TARGET - 1], state.observation, state.health
    ), "a stuck snapshot is reason enough for a copy"


def test_long_reconnect_time_makes_cloning_a_volume_impossible_at_an_otherwise_safe_write_rate() -> None:
    history_with_writes = RunHistory(Stability(write_rate=WriteRate(entries_per_second=(20.0,))))
    state = replace(
        evaluate_state(replace(build_world().observe(), snapshot_behavior=KEEPS_DELETED)),
        history=history_with_writes,
    )
    assert list(seed.list_reasons_cloning_is_impossible(state, SEED_OPTIONS)) == []
    reasons = seed.list_reasons_cloning_is_impossible(state, replace(SEED_OPTIONS, reconnect_seconds=140))
    assert [reason.code for reason in reasons] == ["log_window"]


def test_replacement_copies_the_volume_again_if_the_member_gets_stuck_installing_a_raft_snapshot() -> None:
    record = ReplacementRecord(1, "old", ("before",), PHASE_RELEASED, by_copy=True, seed="v0", seeds=1)
    world = build_world(
        missing=0,
        annotations=names.build_replacement_annotation_patch("1", record)["metadata"]["annotations"],
    )
    stuck_indexes = dict.fromkeys(("last_log", "applied", "snapshot", "purged"), 4200)
    state = evaluate_state(
        override_raft_views(
            replace(world.observe(), snapshot_behavior=KEEPS_DELETED), TARGET - 1, **stuck_indexes
        )
    )
    assert isinstance(decide_next_replacement_action(state, SEED_OPTIONS), Wait), (
        "a small snapshot finishes quickly"
    )
    stalled = RunHistory(Stability(stall=StallTracker(stalled_seconds=SEED_OPTIONS.stuck_timeout)))
    action = decide_next_replacement_action(replace(state, history=stalled), SEED_OPTIONS)
    assert (
        isinstance(action, SaveReplacementRecord)
        and action.record
        and (action.record.phase, action.record.rounds) == (PHASE_HELD, 2)
    )


def test_resumed_replacement_waits_for_a_leader_election() -> None:
    """The stopped member may have been the leader, and a run killed at that point is rerun immediately."""
    record = ReplacementRecord(1, "c0", (), PHASE_HELD, by_copy=True)
    world = build_world(
        pod=None, annotations=names.build_replacement_annotation_patch("1", record)["metadata"]["annotations"]
    )
    state = evaluate_state(override_raft_views(world.observe(), state="Candidate", leader=None))
    assert check_preconditions(state, SEED_OPTIONS, STATEFULSET) == []
    assert [step["step"] for step in build_replacement_plan(state, SEED_OPTIONS)] == [
        "hold",
        "delete",
        "copy",
        "release",
        "start",
    ]
    assert isinstance(decide_next_replacement_action(state, SEED_OPTIONS), Wait)
