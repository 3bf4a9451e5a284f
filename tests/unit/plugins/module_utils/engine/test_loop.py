# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the reconcile loop handles conflicts, API outages, a lost Lease, failures and completion."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    ApiServerFailing,
    Conflict,
    FieldConflict,
    Forbidden,
    PcError,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import loop
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.loop import (
    Iteration,
    LoopOperation,
    ReconcileLoop,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    Hold,
    Wait,
    update_condition_duration_seconds,
)

from tests.support.contexts import build_context
from tests.support.messages import mentions


@dataclass(frozen=True)
class State:
    """An observed state: the number of iterations so far, and how many of them wrote."""

    iterations: int
    writes: int
    is_rolling_back: bool = False
    at: float | None = 0.0


class Write(t.NamedTuple):
    """A write action that raises ``failure``, if set. ``then`` is the action that follows the write."""

    failure: Exception | None = None
    then: t.Any = None


class Done(t.NamedTuple):
    """The final action of a successful run."""


HOLD = Hold((Reason("lagging", "it lags"),))
WAIT = Wait((Reason("not_stable", "not yet"),))


class FakeLease:
    """A Lease that another run may hold."""

    def __init__(self, held: bool = True, lost: str = "") -> None:
        self.is_held, self.loss_description = held, lost


@dataclass(frozen=True)
class FakeOptions:
    """Options whose default step timeout outlasts any API server outage."""

    step_timeout: float = 1e12


@dataclass
class ScriptedOperation(LoopOperation[State]):
    """An operation that takes its actions from a list, and then returns Done."""

    actions: list[t.Any]
    failing_observations: int = 0  # how many observations raise Unreachable
    can_roll_back: bool = False
    act_count: int = 0
    did_write_before_wait: list[bool] = field(default_factory=list)
    states: list[State] = field(default_factory=list)
    final_action_types = (Done,)
    poll_interval_seconds = 0.0
    options = FakeOptions()

    def plan(self) -> t.Any:
        raise NotImplementedError

    def observe(self, previous: Iteration[State] | None) -> State:
        if previous is not None and self.failing_observations > 0:
            self.failing_observations -= 1
            raise Unreachable("away")
        last = previous.state if previous else State(0, 0)
        wrote = previous.did_write if previous else False
        self.states.append(State(last.iterations + 1, last.writes + wrote, last.is_rolling_back))
        return self.states[-1]

    def decide(self, state: State) -> t.Any:
        return self.actions.pop(0) if self.actions else Done()

    def report_progress(self, state: State, action: t.Any) -> None:
        self.ctx.log(f"{type(action).__name__} after {self.act_count} writes")

    def apply(self, action: t.Any, state: State) -> bool:
        self.act_count += 1
        if action.failure:
            raise action.failure
        return True

    def wait_for_next_iteration(self, iteration: Iteration[State]) -> Iteration[State]:
        self.did_write_before_wait.append(iteration.did_write)
        return iteration

    def start_rollback(self, state: State, failure: PcError) -> State | None:
        if not self.can_roll_back:
            return None
        self.can_roll_back = False
        return State(state.iterations, state.writes, True)


@dataclass
class FakeProgress:
    """Collects the progress lines."""

    abandoned: bool = False
    lines: list[str] = field(default_factory=list)

    def log(self, line: str) -> None:
        self.lines.append(line)


def build_loop(operation: ScriptedOperation, lease: t.Any, progress: FakeProgress) -> ReconcileLoop[State]:
    ctx = operation.ctx = build_context()
    ctx.locks.append(lease)
    vars(ctx)["progress"] = progress
    return ReconcileLoop(operation)


def run_loop(
    operation: ScriptedOperation, lease: FakeLease | None = None, progress: FakeProgress | None = None
) -> tuple[loop.LoopResult[State], list[str]]:
    progress = progress or FakeProgress()
    return build_loop(operation, lease or FakeLease(), progress).run(), progress.lines


CASES: list[tuple[str, list[t.Any], t.Any, int]] = [
    ("there is nothing to do", [], Done(), 0),
    ("each write counts", [Write(), WAIT, Write()], Done(), 2),
    ("a conflict leads to a new decision", [Write(Conflict("changed")), Write()], Done(), 1),
    ("an API outage does not end the loop", [Write(Unreachable("away")), Write()], Done(), 1),
    ("a hold ends the loop", [Write(), HOLD, Write()], HOLD, 1),
    ("a write may be the last before a hold", [Write(then=HOLD), Write()], HOLD, 1),
    ("the hold after a failed write is skipped", [Write(Conflict("changed"), then=HOLD)], Done(), 0),
]


@pytest.mark.parametrize(
    "actions, final_action, write_count", [c[1:] for c in CASES], ids=[c[0] for c in CASES]
)
def test_reconcile_loop_returns_the_final_action_and_the_number_of_writes(
    actions: list[t.Any], final_action: t.Any, write_count: int
) -> None:
    result, _lines = run_loop(ScriptedOperation(list(actions)))
    assert (result.action, result.write_count, result.rollback_cause) == (final_action, write_count, None)


def test_reconcile_loop_raises_a_field_ownership_conflict_without_retrying_the_write() -> None:
    operation = ScriptedOperation([Write(FieldConflict("helm owns the field")), Write()])
    with pytest.raises(FieldConflict):
        run_loop(operation)
    assert operation.act_count == 1


def test_reconcile_loop_writes_nothing_if_it_does_not_get_the_lease() -> None:
    operation = ScriptedOperation([Write(), Write()])
    result, _lines = run_loop(operation, FakeLease(held=False))
    assert (operation.act_count, result.write_count) == (0, 0)


@pytest.mark.parametrize("action", [Write(), WAIT, HOLD], ids=["a write", "a wait", "a hold"])
@pytest.mark.parametrize(
    "lease, progress, code",
    [
        (FakeLease(lost="another"), FakeProgress(), "lease_lost"),
        (FakeLease(), FakeProgress(abandoned=True), "abandoned"),
    ],
    ids=["the Lease is lost", "the run is abandoned"],
)
def test_loop_stops_without_writing_when_the_lease_is_lost_or_the_run_is_abandoned(
    action: t.Any, lease: FakeLease, progress: FakeProgress, code: str
) -> None:
    operation = ScriptedOperation([action])
    result, _lines = run_loop(operation, lease, progress)
    assert isinstance(result.action, Hold) and result.action.reasons[0].code == code
    assert operation.act_count == 0


def test_finished_operation_succeeds_even_when_the_lease_is_lost() -> None:
    assert run_loop(ScriptedOperation([]), FakeLease(lost="another"))[0].action == Done()


def test_loop_waits_out_an_api_outage_and_keeps_its_state() -> None:
    operation = ScriptedOperation([Write()], failing_observations=3)
    result, lines = run_loop(operation)
    assert result.state == State(2, 1) and lines.count(wait.API_UNREACHABLE_MESSAGE) == 3


def test_duration_of_a_long_write_does_not_count_toward_the_api_outage_timeout(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    class SlowOperation(ScriptedOperation):
        options = FakeOptions(step_timeout=60.0)
        now = 0.0

        def apply(self, action: t.Any, state: State) -> bool:
            SlowOperation.now += 3600.0
            return super().apply(action, state)

    monkeypatch.setattr(loop.time, "monotonic", lambda: SlowOperation.now)
    assert run_loop(SlowOperation([Write()], failing_observations=1))[0].write_count == 1


def test_reconcile_loop_fails_without_a_retry_if_the_api_is_unreachable_at_the_first_observation() -> None:
    class UnreachableOperation(ScriptedOperation):
        def observe(self, previous: Iteration[State] | None) -> State:
            raise Unreachable("away")

    with pytest.raises(Unreachable):
        run_loop(UnreachableOperation([]))


def test_reconcile_loop_raises_the_error_of_a_failed_write_if_the_operation_cannot_roll_back() -> None:
    operation = ScriptedOperation([Write(), Write(Forbidden("no"))])
    run = build_loop(operation, FakeLease(), FakeProgress())
    with pytest.raises(Forbidden):
        run.run()
    assert run.write_count == 1, "the write count must survive the failure"


@pytest.mark.parametrize("failing", [Write(Forbidden("no")), HOLD], ids=["a failure", "a hold"])
def test_reconcile_loop_rolls_back_after_a_failed_write_or_a_safety_stop_if_the_operation_can(
    failing: t.Any,
) -> None:
    result, _lines = run_loop(ScriptedOperation([Write(), failing, Write()], can_roll_back=True))
    assert result.state.is_rolling_back and result.write_count == 2 and isinstance(result.action, Done)
    assert result.rollback_cause is not None and result.rollback_cause.reason == (
        "lagging" if failing is HOLD else "forbidden"
    )


def test_loop_reports_its_progress_in_every_iteration_before_it_writes() -> None:
    _result, lines = run_loop(ScriptedOperation([Write(), WAIT]))
    assert lines == ["Write after 0 writes", "Wait after 1 writes", "Done after 1 writes"]


def test_reconcile_loop_fails_instead_of_retrying_if_an_api_outage_interrupts_a_half_done_write() -> None:
    half_done = Unreachable("away")
    half_done.partial_result["changed"] = True
    with pytest.raises(Unreachable):
        run_loop(ScriptedOperation([Write(half_done), Write()]))


class TickingOperation(ScriptedOperation):
    """An operation whose clock advances by one second with each write."""

    now = 0.0

    def apply(self, action: t.Any, state: State) -> bool:
        TickingOperation.now += 1.0
        return super().apply(action, state)


def test_failing_webhook_is_logged_once_and_raised_after_the_retry_limit(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(loop.time, "monotonic", lambda: TickingOperation.now)
    message = 'failed calling webhook "w": connection refused'
    progress = FakeProgress()
    with pytest.raises(ApiServerFailing, match="webhook"):
        run_loop(
            TickingOperation([Write(ApiServerFailing(message))] * 900, can_roll_back=True), progress=progress
        )
    assert (
        ApiServerFailing.max_retry_seconds <= TickingOperation.now <= ApiServerFailing.max_retry_seconds + 5
    )
    (line,) = [line for line in progress.lines if message in line]
    assert mentions(line, "api_failing")


DURATION_CASES: list[tuple[str, float, float, float]] = [
    ("time before the first observation does not count", 0.0, 600.0, 0.001),
    ("a short gap between observations counts in full", 5.0, 2.0, 7.0),
    ("a long gap between observations is capped", 5.0, 600.0, 15.0),
]


@pytest.mark.parametrize(
    "previous_seconds, elapsed_seconds, expected",
    [c[1:] for c in DURATION_CASES],
    ids=[c[0] for c in DURATION_CASES],
)
def test_time_that_a_condition_has_held_counts_from_its_first_observation_and_caps_long_poll_gaps(
    previous_seconds: float, elapsed_seconds: float, expected: float
) -> None:
    assert update_condition_duration_seconds(previous_seconds, elapsed_seconds) == expected
