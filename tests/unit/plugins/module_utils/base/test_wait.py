# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the wait loops with a fake clock: stable periods, timeouts, stuck states and API outages."""

from __future__ import annotations

import threading
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import (
    Clock,
    StuckDetector,
    Waiter,
    describe_wait,
    list_current_waits,
    poll_until_timeout,
    wait_until_stable,
)


class FakeClock:
    """A clock that advances only when it is paused."""

    def __init__(self) -> None:
        self.time = 0.0

    def clock(self) -> Clock:
        return Clock(lambda: self.time, self.pause)

    def pause(self, seconds: float) -> None:
        self.time += seconds


def run_wait(
    state_at: Callable[[float], str], stable: float, timeout: float, stuck_timeout: float = 5.0
) -> tuple[bool, bool, float]:
    """Wait for a stable state. ``state_at`` returns "good", "bad" or "stuck" for each moment."""
    fake = FakeClock()
    outcome = wait_until_stable(
        observe=lambda: state_at(fake.time),
        is_good=lambda state: state == "good",
        should_give_up=StuckDetector[str](stuck_timeout, lambda state: "stuck" if state == "stuck" else ""),
        stable_seconds=stable,
        timeout_seconds=timeout,
        clock=fake.clock(),
    )
    return outcome.is_stable, outcome.gave_up, outcome.elapsed_seconds


CASES: list[tuple[str, Callable[[float], str], float, float, tuple[bool, bool, float]]] = [
    ("good immediately", lambda now: "good", 0, 0, (True, False, 0)),
    ("bad with a zero timeout", lambda now: "bad", 0, 0, (False, False, 0)),
    ("good after a while", lambda now: "good" if now >= 3 else "bad", 0, 10, (True, False, 3)),
    ("good for long enough", lambda now: "good", 4, 10, (True, False, 4)),
    (
        "a bad state restarts the stable period",
        lambda now: "bad" if 2 <= now < 3 else "good",
        4,
        10,
        (True, False, 7),
    ),
    ("never good for long enough", lambda now: "good" if now % 2 < 1 else "bad", 4, 10, (False, False, 10)),
    ("stuck for too long", lambda now: "stuck", 0, 100, (False, True, 5)),
    ("stuck, but not for long", lambda now: "stuck" if now < 3 else "good", 0, 100, (True, False, 3)),
    (
        "stuck again after a while",
        lambda now: "stuck" if now < 3 or now >= 5 else "bad",
        0,
        100,
        (False, True, 10),
    ),
]


@pytest.mark.parametrize(
    "state_at, stable, timeout, result", [c[1:] for c in CASES], ids=[c[0] for c in CASES]
)
def test_wait_until_stable_ends_when_the_state_is_stable_or_stuck_or_at_the_timeout(
    state_at: Callable[[float], str], stable: float, timeout: float, result: tuple[bool, bool, float]
) -> None:
    assert run_wait(state_at, stable, timeout) == pytest.approx(result)


@pytest.mark.parametrize("good_from, earlier, seconds", [(0, 9, 0), (2, 9, 2), (2, 0, 6), (0, 3, 1)])
def test_wait_until_stable_counts_the_time_for_which_the_state_was_good_before(good_from, earlier, seconds):
    fake = FakeClock()
    outcome = wait_until_stable(
        lambda: fake.time >= good_from,
        bool,
        4,
        20,
        fake.clock(),
        count_earlier_seconds=lambda _first: earlier,
    )
    assert outcome.is_stable and outcome.elapsed_seconds == pytest.approx(seconds)


def test_wait_until_stable_survives_an_api_outage_and_counts_the_stable_period_from_zero_again() -> None:
    fake = FakeClock()

    def observe() -> str:
        if 2 <= fake.time < 5:
            raise Unreachable("away")
        return "good"

    outcome = wait_until_stable(observe, lambda state: state == "good", 4, 20, fake.clock())
    assert outcome.is_stable and outcome.elapsed_seconds == pytest.approx(9)


@pytest.mark.parametrize(
    "responses, seconds", [([], 0), (["bad"], 3)], ids=["never reachable", "does not recover"]
)
def test_wait_raises_unreachable_when_the_api_server_stays_down(responses: list[str], seconds: float) -> None:
    fake, answers = FakeClock(), list(responses)

    def observe() -> str:
        if not answers:
            raise Unreachable("away")
        return answers.pop()

    with pytest.raises(Unreachable):
        wait_until_stable(observe, lambda state: state == "good", 0, 3, fake.clock())
    assert fake.time == pytest.approx(seconds)


@pytest.mark.parametrize("seconds, times", [(1.5, [0, 1, 2]), (0.0, [0, 1]), (-1.0, [0])])
def test_polling_makes_one_last_attempt_after_the_timeout(seconds: float, times: list[float]) -> None:
    fake = FakeClock()
    assert [fake.time for _attempt in poll_until_timeout(seconds, 1.0, clock=fake.clock())] == times


def test_polling_loop_propagates_an_exception_from_its_abort_check() -> None:
    def check() -> None:
        raise InterruptedError("another run owns the Lease")

    with pytest.raises(InterruptedError):
        next(iter(poll_until_timeout(5.0, 0.0, check)))


@pytest.mark.parametrize("seconds, checks", [(0.0, 0), (-3.0, 0), (2.5, 3)])
def test_waiter_calls_its_abort_check_once_a_second_while_it_sleeps(seconds: float, checks: int) -> None:
    fake, check_times = FakeClock(), list[float]()
    Waiter(0, lambda: check_times.append(fake.time), fake.clock()).sleep(seconds)
    assert (fake.time, len(check_times)) == (max(0.0, seconds), checks)


def test_new_thread_does_not_report_the_last_wait_of_a_thread_that_has_ended():
    waits = []
    for work in (lambda: describe_wait("ended"), lambda: waits.extend(list_current_waits())) * 20:
        thread = threading.Thread(target=work)
        thread.start()
        thread.join()
    assert "ended" not in {each.text for each in waits}
