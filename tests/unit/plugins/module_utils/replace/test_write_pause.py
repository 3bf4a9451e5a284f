# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of a copy stops only with consent, within the allowed time, and starts with the target."""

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
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_HELD,
    PHASE_SEEDED,
    ReplacementRecord,
)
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

from ..cluster.test_evaluation import build_bound_pvc, build_running_pod
from .test_decide import STATEFULSET
from .test_seed import EMPTY_SNAPSHOTS, SEED_OPTIONS, EmptySnapshotWorld, build_world
from .test_seed_choice import evaluate_state
from .test_simulation import IDS, TARGET, Group, Run

FAST = 300  # entries per second
NO_PAUSE = replace(SEED_OPTIONS, restart_downtime_ms=2000)
PAUSE_ALLOWED = replace(NO_PAUSE, max_write_pause_seconds=30)
HELD_RECORD = ReplacementRecord(1, "c0", (), PHASE_HELD, by_copy=True)


def build_state_at_write_rate(
    rate: float, world: EmptySnapshotWorld | None = None, **overrides: t.Any
) -> ReplaceState:
    state = evaluate_state(replace((world or build_world()).observe(), **overrides))
    return replace(state, history=RunHistory(Stability(write_rate=WriteRate(entries_per_second=(rate,)))))


# entries per second, options, observation overrides -> the reason code and a part of its message
PAUSE_CASES: list[tuple[str, float, ReplaceOptions, dict[str, t.Any], str, str]] = [
    ("low write rate", 10, NO_PAUSE, {}, "", ""),
    ("high write rate", FAST, NO_PAUSE, {}, "log_window", "pc_pause_writes=20"),
    ("high write rate, pause allowed", FAST, PAUSE_ALLOWED, {}, "", ""),
    ("allowed pause too short", FAST, replace(NO_PAUSE, max_write_pause_seconds=5), {}, "log_window", "8 s"),
    ("write rate too high even if both members start together", 900, PAUSE_ALLOWED, {}, "log_window", ""),
    (
        "one of the two members may be cut off",
        20,
        replace(PAUSE_ALLOWED, reconnect_seconds=140),
        {},
        "log_window",
        "",
    ),
    (
        "no VolumeSnapshotClass",
        0,
        replace(NO_PAUSE, file_copy_bytes=600 << 20),
        {},
        "no_snapshot_class",
        "18 s",
    ),
    (
        "no VolumeSnapshotClass, pause allowed",
        0,
        replace(PAUSE_ALLOWED, file_copy_bytes=600 << 20),
        {},
        "",
        "",
    ),
    (
        "a restarted source would miss its ConfigMap",
        FAST,
        PAUSE_ALLOWED,
        {"missing_config_maps": ("c",)},
        "log_window",
        "ConfigMap c",
    ),
    (
        "one possible source is unschedulable",
        FAST,
        PAUSE_ALLOWED,
        {"unschedulable_reasons": {2: "closed"}},
        "",
        "",
    ),
    (
        "both possible sources are unschedulable",
        FAST,
        PAUSE_ALLOWED,
        {"unschedulable_reasons": {0: "shut", 2: "closed"}},
        "log_window",
        "shut; closed",
    ),
    (
        "the requested source is unschedulable",
        FAST,
        replace(PAUSE_ALLOWED, source_ordinal=2),
        {"unschedulable_reasons": {2: "x"}},
        "log_window",
        ": x",
    ),
]


@pytest.mark.parametrize(
    "rate, options, overrides, code, message_part",
    [c[1:] for c in PAUSE_CASES],
    ids=[c[0] for c in PAUSE_CASES],
)
def test_reasons_against_a_write_pause_are_reported_before_any_member_stops(
    rate: float, options: ReplaceOptions, overrides: dict[str, t.Any], code: str, message_part: str
) -> None:
    reasons = list(
        seed.list_reasons_cloning_is_impossible(build_state_at_write_rate(rate, **overrides), options)
    )
    assert [reason.code for reason in reasons] == ([code] if code else [])
    assert all(message_part in reason.message for reason in reasons)


def test_cloning_refused_for_a_high_write_rate_is_allowed_with_the_write_pause_the_error_suggests() -> None:
    (refusal,) = seed.list_reasons_cloning_is_impossible(build_state_at_write_rate(FAST), NO_PAUSE)
    (seconds,) = re.findall(r"pc_pause_writes=(\d+)", refusal.message)
    assert not list(
        seed.list_reasons_cloning_is_impossible(
            build_state_at_write_rate(FAST), replace(NO_PAUSE, max_write_pause_seconds=int(seconds))
        )
    )


@pytest.mark.parametrize(
    "rate, options, seconds",
    [
        (10, PAUSE_ALLOWED, []),
        (FAST, PAUSE_ALLOWED, [8.0]),
        (10, replace(PAUSE_ALLOWED, server_syncs_writes=False), [8.0]),
        (10, replace(NO_PAUSE, server_syncs_writes=False), []),
    ],
)
def test_replacement_plan_has_a_write_pause_only_if_a_pause_helps_and_is_allowed(
    rate: int, options: ReplaceOptions, seconds: list[float]
) -> None:
    assert [
        step["seconds"]
        for step in checks.build_replacement_plan(build_state_at_write_rate(rate), options)
        if step["step"] == "pause"
    ] == seconds


@pytest.mark.parametrize("updated, source", [(None, 2), (2, 0)])
def test_member_that_would_restart_on_another_pod_revision_is_not_chosen_as_the_clone_source(
    updated: int | None, source: int
) -> None:
    def change_revision(m: Member) -> Member:
        return replace(m, pod=replace(m.pod, revision="other")) if m.pod and m.ordinal == updated else m

    world = build_world(pod=None)
    state = build_state_at_write_rate(
        FAST, world, members=tuple(map(change_revision, world.observe().members))
    )
    action = seed.choose_action_to_clone_volume(
        state,
        PAUSE_ALLOWED,
        replace(build_bound_pvc(1), terminating=True, finalizers=(names.REPLACING_FINALIZER,)),
        HELD_RECORD,
    )
    assert isinstance(action, CopyVolume) and (action.source.ordinal, action.max_stop_seconds) == (source, 28)


@pytest.mark.parametrize("source", [1, 7, -1])
def test_invalid_clone_source_in_the_replacement_annotation_is_cleared_and_creates_no_pod(
    source: int,
) -> None:
    forged = names.build_replacement_annotation_patch("1", replace(HELD_RECORD, source=source))["metadata"][
        "annotations"
    ]
    assert decide_next_replacement_action(
        build_state_at_write_rate(0, build_world(pod=None, annotations=forged)), PAUSE_ALLOWED
    ) == SaveReplacementRecord(HELD_RECORD)


@dataclass
class OrderedWorld(EmptySnapshotWorld):
    """A cluster whose log grows only while there is quorum.

    The controller creates no pod above a member that is down.
    """

    source: int | None = None  # raft ID of the stopped source
    has_source_pod: bool = True
    blocker_expires_at: int | None = None
    killed_after_writes: int = 0  # the run is killed after this many writes of the next copy; 0: never
    paused_seconds: int = 0  # seconds without writes

    def is_blocked(self) -> bool:
        return self.blocker_expires_at is not None and self.now < self.blocker_expires_at

    def is_up(self, i: int) -> bool:
        return i != self.source and super().is_up(i)

    def tick(self) -> None:
        majority = sum(map(self.is_up, IDS)) > 1
        self.rate = FAST if majority else 0
        self.paused_seconds += not majority
        super().tick()

        self.has_source_pod |= self.source is not None and self.source < TARGET
        if self.is_blocked():
            self.starts_at = self.now + 3
        elif self.source is not None and self.has_source_pod:
            self.down[self.source], self.source = self.now + 2, None
        if self.volumes and self.pod and self.now == self.starts_at:
            self.missing = (
                700 if self.log - self.copy_last_index >= EMPTY_SNAPSHOTS.lag_threshold_entries else 0
            )

    def _create_pod(self) -> None:
        if self.is_up(1):
            self._create_pvc()
            self._start_pod()

    def _create_pvc(self) -> None:
        if self.pvc is None:
            assert self.copy and self.copy.pvc == build_bound_pvc(1).name, "an empty volume"
            self.volumes += 1
            self.pvc = replace(build_bound_pvc(1), uid=f"c{self.volumes}", volume="seed")

    def _start_pod(self) -> None:
        self.pods_created += 1
        self.pod, self.starts_at = f"p{self.pods_created}", self.now + 3

    def _build_member(self, i: int) -> Member:
        base_member = super()._build_member(i)
        if i != self.source:
            return base_member
        pending_pod = replace(build_running_pod(i - 1, ready=False), node="", container_running=False)
        return replace(base_member, pod=pending_pod if self.has_source_pod else None)

    def get_blocker_pod(self) -> Pod | None:
        if self.blocker_expires_at is None:
            return None
        return replace(build_running_pod(9), phase="Pending" if self.is_blocked() else "Failed")

    def is_safe_to_replace(self) -> bool:
        return self.copy is not None or super().is_safe_to_replace()

    def act(self, action: Action) -> None:
        if isinstance(action, CopyVolume) and action.max_stop_seconds:
            self._copy_stopped(action)
        elif isinstance(action, CreatePvc):
            self._create_pvc()
        elif isinstance(action, CreatePod) and action.ordinal == TARGET - 1:
            self._start_pod()
        elif isinstance(action, CreatePod):
            self.has_source_pod = True
        elif isinstance(action, UnblockMembers):
            self.blocker_expires_at = None
        else:
            super().act(action)

    def _copy_stopped(self, action: CopyVolume) -> None:
        writes, self.killed_after_writes = self.killed_after_writes or 5, 0
        record = t.cast(ReplacementRecord, names.parse_replacement_annotation(self.annotations))
        super().act(SaveReplacementRecord(replace(record, source=action.source.ordinal)))
        if writes > 1:
            self.blocker_expires_at = self.now + action.max_stop_seconds
        if writes > 2:
            self.source, self.has_source_pod = action.source.id, writes > 3
        if writes > 4:
            super().act(action)


class PausingRun(Run):
    """One run that is allowed to pause writes."""

    def _read_state(self, history: RunHistory, did_write: bool) -> ReplaceState:
        self.options = PAUSE_ALLOWED
        world = t.cast(OrderedWorld, self.world)
        return replace(
            super()._read_state(history, did_write),
            seed_volume=world.copy,
            blocker_pod=world.get_blocker_pod(),
        )


def run_until(world: OrderedWorld, steps: int = 400, until: t.Callable[[], object] = lambda: False) -> str:
    run = PausingRun(world)
    for _step in range(steps):
        if run.outcome or until():
            break
        world.tick()
        run.step()
    return run.outcome


@pytest.mark.parametrize("leader", IDS)
def test_one_copy_with_one_write_pause_repairs_a_member_at_a_high_write_rate(leader: int) -> None:
    world = OrderedWorld([Group(leader) for _group in range(3)])
    assert run_until(world) == "done"
    assert (world.missing, world.copies, world.blocker_expires_at) == (0, 1, None)
    assert 0 < world.paused_seconds <= PAUSE_ALLOWED.max_write_pause_seconds


def test_first_health_reason_is_member_held_while_a_member_is_stopped_to_have_its_volume_copied() -> None:
    world = OrderedWorld([Group(1)])
    run_until(world, until=lambda: world.source)
    first = evaluate_state(world.observe()).health.reasons[0]
    assert (first.code, first.member) == ("member_held", 2)


@settings(max_examples=count_examples(gate=40, thorough=150))
@given(st.sampled_from(IDS), st.integers(0, 4), st.integers(1, 30), st.sampled_from([0, 3, 14, 60]))
def test_replacement_with_a_write_pause_finishes_after_a_kill_at_any_point_and_any_delay(
    leader: int, dies_after: int, steps: int, later: int
) -> None:
    world = OrderedWorld([Group(leader)], killed_after_writes=dies_after)
    run_until(world, steps)
    for _second in range(later):
        world.tick()

    assert run_until(world) == "done"
    assert all(map(world.is_up, IDS)) and (world.missing, world.blocker_expires_at) == (0, None)


def test_replaced_member_has_all_records_and_restores_quorum_even_if_the_clone_source_never_restarts() -> (
    None
):
    world = OrderedWorld([Group(1)])
    run_until(world, until=lambda: world.copy)
    world.source, world.blocker_expires_at, world.down[3] = None, None, 10_000
    assert run_until(world) == "step_timeout"
    assert world.is_up(TARGET) and world.missing == 0
    assert [member for member in IDS if world.is_up(member)] == [1, TARGET]
    assert world.rate == FAST, "the log grows only while there is quorum"


def test_clone_source_member_is_not_stopped_if_its_node_was_cordoned_after_it_was_chosen() -> None:
    source = build_state_at_write_rate(0).observation.members[2]
    assert write_pause.require_clone_source_can_stop(source, build_state_at_write_rate(0)) == source.pod
    with pytest.raises(Refused, match="cordoned"):
        write_pause.require_clone_source_can_stop(
            source, build_state_at_write_rate(0, unschedulable_reasons={2: "cordoned"})
        )


def test_resumed_file_copy_without_an_allowed_pause_is_refused_before_the_member_stops() -> None:
    started = build_world(
        annotations=names.build_replacement_annotation_patch("1", HELD_RECORD)["metadata"]["annotations"]
    )
    refusals = checks.check_preconditions(
        build_state_at_write_rate(0, started), replace(NO_PAUSE, file_copy_bytes=1), STATEFULSET
    )
    assert [refused.reason for refused in refusals] == ["no_snapshot_class"]


def test_forged_annotation_does_not_stop_a_member_that_quorum_needs() -> None:
    record = replace(HELD_RECORD, phase=PHASE_SEEDED, source=2)
    world = OrderedWorld([Group(1)], down={3: 10_000})
    world.act(SaveReplacementRecord(record))
    assert run_until(world) == "step_timeout" and world.pod == "p0"


def test_cloning_error_suggests_no_write_pause_if_the_write_rate_or_reconnect_time_is_too_high_for_one() -> (
    None
):
    cases = [(900, PAUSE_ALLOWED), (20, replace(PAUSE_ALLOWED, reconnect_seconds=140)), (FAST, NO_PAUSE)]
    too_fast, cut_off, offered = (
        next(iter(seed.list_reasons_cloning_is_impossible(build_state_at_write_rate(rate), options)))
        for rate, options in cases
    )
    assert "pc_pause_writes" in offered.message
    assert "pc_pause_writes" not in too_fast.message + cut_off.message
    assert too_fast.message.rpartition(". ")[2] == cut_off.message.rpartition(". ")[2]
