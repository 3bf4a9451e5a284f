# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one loop: what it does with a conflict, a silence, a lost Lease, a failure, and an end."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils import wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    ApiServerFailing,
    Conflict,
    FieldConflict,
    Forbidden,
    PcError,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import reconcile
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    Hold,
    Wait,
    update_condition_duration_seconds,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.reconcile import (
    Iteration,
    Operation,
    ReconcileLoop,
)

from tests.messages import mentions


@dataclass(frozen=True)
class Seen:
    """A state: how many passes there were, and how many of them wrote."""

    passes: int
    writes: int
    back: bool = False
    at: float | None = 0.0


class Write(t.NamedTuple):
    """A write that fails as it is told to, and may say what follows it."""

    failure: Exception | None = None
    then: t.Any = None


class Done(t.NamedTuple):
    """The end."""


HELD = Hold((Reason("lagging", "it lags"),))
WAIT = Wait((Reason("not_stable", "not yet"),))


class Lease:
    """A Lease that somebody else may have."""

    def __init__(self, held: bool = True, lost: str = "") -> None:
        self.has_lease, self.lease_loss_description, self.taken = held, lost, 0

    def take_lease(self) -> None:
        self.taken += 1


@dataclass(frozen=True)
class Patient:
    """A goal that gives an absent API server all the time that there is."""

    step_timeout: float = 1e12


@dataclass
class Script(Operation[Seen]):
    """An operation that decides what a list says; after it, the end."""

    actions: list[t.Any]
    silent: int = 0  # observations that fail
    undo: bool = False
    acted: int = 0
    idled: list[bool] = field(default_factory=list)
    seen: list[Seen] = field(default_factory=list)
    final_action_types = (Done,)
    poll_interval_seconds = 0.0
    options = Patient()

    def observe(self, previous: Iteration[Seen] | None) -> Seen:
        if previous is not None and self.silent > 0:
            self.silent -= 1
            raise Unreachable("away")
        last = previous.state if previous else Seen(0, 0)
        wrote = previous.did_write if previous else False
        self.seen.append(Seen(last.passes + 1, last.writes + wrote, last.back))
        return self.seen[-1]

    def decide(self, state: Seen) -> t.Any:
        return self.actions.pop(0) if self.actions else Done()

    def format_progress_lines(self, state: Seen, action: t.Any) -> t.Iterable[str]:
        return [type(action).__name__]

    def act(self, action: t.Any, state: Seen) -> bool:
        self.acted += 1
        if action.failure:
            raise action.failure
        return True

    def wait_for_next_iteration(self, iteration: Iteration[Seen]) -> Iteration[Seen]:
        self.idled.append(iteration.did_write)
        return iteration

    def start_rollback(self, state: Seen, failure: PcError) -> Seen | None:
        if not self.undo:
            return None
        self.undo = False
        return Seen(state.passes, state.writes, True)


@dataclass
class Hearer:
    """Whoever reads the lines."""

    abandoned: bool = False
    lines: list[str] = field(default_factory=list)

    def log(self, line: str) -> None:
        self.lines.append(line)


def run(
    script: Script, lease: Lease | None = None, hearer: Hearer | None = None
) -> tuple[reconcile.LoopResult[Seen], list[str]]:
    hearer = hearer or Hearer()
    return ReconcileLoop(script, lease or Lease(), hearer).run(), hearer.lines


CASES: list[tuple[str, list[t.Any], t.Any, int]] = [
    ("there is nothing to do", [], Done(), 0),
    ("each write counts", [Write(), WAIT, Write()], Done(), 2),
    ("what was changed meanwhile is decided again", [Write(Conflict("changed")), Write()], Done(), 1),
    ("an API server that goes away decides nothing", [Write(Unreachable("away")), Write()], Done(), 1),
    ("a hold ends it", [Write(), HELD, Write()], HELD, 1),
    ("a write may be the last before a hold", [Write(then=HELD), Write()], HELD, 1),
    ("it is not, where it was not written", [Write(Conflict("changed"), then=HELD)], Done(), 0),
]


@pytest.mark.parametrize("actions, end, writes", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_how_it_ends(actions: list[t.Any], end: t.Any, writes: int) -> None:
    ended, _lines = run(Script(list(actions)))
    assert (ended.action, ended.write_count, ended.rollback_cause) == (end, writes, None)


def test_a_field_conflict_is_never_retried() -> None:
    script = Script([Write(FieldConflict("helm owns the field")), Write()])
    with pytest.raises(FieldConflict):
        run(script)
    assert script.acted == 1


def test_without_the_lease_nothing_is_written() -> None:
    script = Script([Write(), Write()])
    ended, _lines = run(script, Lease(held=False))
    assert (script.acted, ended.write_count) == (0, 0)


@pytest.mark.parametrize("action", [Write(), WAIT, HELD], ids=["a write", "a wait", "a hold"])
@pytest.mark.parametrize(
    "lease, hearer, code",
    [(Lease(lost="another"), Hearer(), "lease_lost"), (Lease(), Hearer(abandoned=True), "abandoned")],
    ids=["the Lease is lost", "nobody is left to hear of it"],
)
def test_whoever_may_not_act_stops(action: t.Any, lease: Lease, hearer: Hearer, code: str) -> None:
    script = Script([action])
    ended, _lines = run(script, lease, hearer)
    assert isinstance(ended.action, Hold) and ended.action.reasons[0].code == code
    assert script.acted == 0


def test_what_is_done_is_done_whoever_has_the_lease() -> None:
    assert run(Script([]), Lease(lost="another"))[0].action == Done()


def test_the_lease_is_taken_for_writes_alone() -> None:
    lease = Lease()
    run(Script([WAIT, WAIT]), lease)
    assert lease.taken == 0


def test_what_was_observed_before_a_long_wait_for_the_lease_is_not_acted_on(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    times = iter([0.0, 5.0, 5.0, 6.0, 6.1, 7.0])
    monkeypatch.setattr(reconcile.time, "monotonic", lambda: next(times))
    script = Script([Write(), Write()])
    ended, lines = run(script)
    assert (script.acted, ended.write_count, lines) == (1, 1, ["Write", "Done"])


def test_a_silence_is_waited_for_and_keeps_what_was_seen() -> None:
    script = Script([Write()], silent=3)
    ended, lines = run(script)
    assert ended.state == Seen(2, 1) and lines.count(wait.API_UNREACHABLE_MESSAGE) == 3


def test_what_has_taken_hours_is_not_lost_for_a_silence_after_it(monkeypatch: pytest.MonkeyPatch) -> None:
    class Long(Script):
        options = Patient(step_timeout=60.0)
        now = 0.0

        def act(self, action: t.Any, state: Seen) -> bool:
            Long.now += 3600.0
            return super().act(action, state)

    monkeypatch.setattr(reconcile.time, "monotonic", lambda: Long.now)
    assert run(Long([Write()], silent=1))[0].write_count == 1


def test_a_first_observation_that_fails_is_a_failure() -> None:
    class Away(Script):
        def observe(self, previous: Iteration[Seen] | None) -> Seen:
            raise Unreachable("away")

    with pytest.raises(Unreachable):
        run(Away([]))


def test_a_failure_ends_it_where_there_is_no_way_back() -> None:
    script = Script([Write(), Write(Forbidden("no"))])
    loop = ReconcileLoop(script, Lease(), Hearer())
    with pytest.raises(Forbidden):
        loop.run()
    assert loop.write_count == 1, "whoever reports the failure knows what was written before it"


@pytest.mark.parametrize("failing", [Write(Forbidden("no")), HELD], ids=["a failure", "a hold"])
def test_where_there_is_a_way_back_it_goes_on_from_there(failing: t.Any) -> None:
    ended, _lines = run(Script([Write(), failing, Write()], undo=True))
    assert ended.state.back and ended.write_count == 2 and isinstance(ended.action, Done)
    assert ended.rollback_cause is not None and ended.rollback_cause.reason == (
        "lagging" if failing is HELD else "forbidden"
    )


def test_a_watcher_sees_every_pass_before_its_write() -> None:
    class Watcher:
        def __init__(self) -> None:
            self.saw_: list[tuple[str, int]] = []

        def on_iteration(self, state: Seen, action: t.Any) -> None:
            self.saw_.append((type(action).__name__, script.acted))

    script, watcher = Script([Write(), WAIT]), Watcher()
    ReconcileLoop(script, Lease(), Hearer(), [watcher]).run()
    assert watcher.saw_ == [("Write", 0), ("Wait", 1), ("Done", 1)]


def test_an_outage_after_something_was_written_is_no_outage_to_wait_for() -> None:
    half_done = Unreachable("away")
    half_done.partial_result["changed"] = True
    with pytest.raises(Unreachable):
        run(Script([Write(half_done), Write()]))


class Falling(Script):
    """Its writes fail behind an API server that answers; time goes on by a second with each."""

    now = 0.0

    def act(self, action: t.Any, state: Seen) -> bool:
        Falling.now += 1.0
        return super().act(action, state)


def test_what_fails_behind_an_api_server_that_answers_is_told_in_its_words_and_soon(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(reconcile.time, "monotonic", lambda: Falling.now)
    words = 'failed calling webhook "w": connection refused'
    hearer = Hearer()
    with pytest.raises(ApiServerFailing, match="webhook"):
        run(Falling([Write(ApiServerFailing(words))] * 900, undo=True), hearer=hearer)
    assert ApiServerFailing.max_retry_seconds <= Falling.now <= ApiServerFailing.max_retry_seconds + 5
    (line,) = [line for line in hearer.lines if words in line]
    assert mentions(line, "api_failing")


WATCHED: list[tuple[str, float, float, float]] = [
    ("the time before the first good look proves nothing", 0.0, 600.0, 0.001),
    ("what was watched counts", 5.0, 2.0, 7.0),
    ("what nobody watched does not", 5.0, 600.0, 15.0),
]


@pytest.mark.parametrize("before, passed, wanted", [c[1:] for c in WATCHED], ids=[c[0] for c in WATCHED])
def test_how_long_something_has_held(before: float, passed: float, wanted: float) -> None:
    assert update_condition_duration_seconds(before, passed) == wanted
