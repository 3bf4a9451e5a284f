# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting, with a false clock: a stable window has no break, and a wait ends when there is nothing to wait
for.
"""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import (
    Clock,
    StuckDetector,
    Waiter,
    poll_until_timeout,
    wait_until_stable,
)


class False_:
    """A clock that only pauses move."""

    def __init__(self) -> None:
        self.time = 0.0

    def clock(self) -> Clock:
        return Clock(lambda: self.time, self.pause)

    def pause(self, seconds: float) -> None:
        self.time += seconds


def wait(
    story: t.Callable[[float], str], stable: float, timeout: float, patience: float = 5.0
) -> tuple[bool, bool, float]:
    """``story`` says at each moment: good, bad or stuck."""
    false = False_()
    ended = wait_until_stable(
        observe=lambda: story(false.time),
        is_good=lambda seen: seen == "good",
        should_give_up=StuckDetector[str](patience, lambda seen: "stuck" if seen == "stuck" else ""),
        stable_seconds=stable,
        timeout_seconds=timeout,
        clock=false.clock(),
    )
    return ended.is_stable, ended.gave_up, ended.elapsed_seconds


CASES: list[tuple[str, t.Callable[[float], str], float, float, tuple[bool, bool, float]]] = [
    ("good at once", lambda now: "good", 0, 0, (True, False, 0)),
    ("bad, and no time", lambda now: "bad", 0, 0, (False, False, 0)),
    ("good after a while", lambda now: "good" if now >= 3 else "bad", 0, 10, (True, False, 3)),
    ("good for long enough", lambda now: "good", 4, 10, (True, False, 4)),
    (
        "a break starts the window afresh",
        lambda now: "bad" if 2 <= now < 3 else "good",
        4,
        10,
        (True, False, 7),
    ),
    ("never for long enough", lambda now: "good" if now % 2 < 1 else "bad", 4, 10, (False, False, 10)),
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


@pytest.mark.parametrize("story, stable, timeout, result", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_until_stable(
    story: t.Callable[[float], str], stable: float, timeout: float, result: tuple[bool, bool, float]
) -> None:
    assert wait(story, stable, timeout) == pytest.approx(result)


def test_a_server_that_was_there_is_waited_for_and_what_nobody_watched_proves_nothing() -> None:
    false = False_()

    def look() -> str:
        if 2 <= false.time < 5:
            raise Unreachable("away")
        return "good"

    ended = wait_until_stable(look, lambda seen: seen == "good", 4, 20, false.clock())
    assert ended.is_stable and ended.elapsed_seconds == pytest.approx(9)


@pytest.mark.parametrize("said, seconds", [([], 0), (["bad"], 3)], ids=["never there", "not back"])
def test_a_server_that_does_not_answer_is_told_in_the_end(said: list[str], seconds: float) -> None:
    false, answers = False_(), list(said)

    def look() -> str:
        if not answers:
            raise Unreachable("away")
        return answers.pop()

    with pytest.raises(Unreachable):
        wait_until_stable(look, lambda seen: seen == "good", 0, 3, false.clock())
    assert false.time == pytest.approx(seconds)


@pytest.mark.parametrize("seconds, times", [(1.5, [0, 1, 2]), (0.0, [0, 1]), (-1.0, [0])])
def test_a_loop_has_turns_until_its_time_has_passed_and_one_after_it(
    seconds: float, times: list[float]
) -> None:
    false = False_()
    assert [false.time for _attempt in poll_until_timeout(seconds, 1.0, clock=false.clock())] == times


def test_a_loop_goes_on_only_while_it_may() -> None:
    def check() -> None:
        raise InterruptedError("the Lease is another's")

    with pytest.raises(InterruptedError):
        next(iter(poll_until_timeout(5.0, 0.0, check)))


@pytest.mark.parametrize("seconds, checks", [(0.0, 0), (-3.0, 0), (2.5, 3)])
def test_whoever_stands_by_may_be_called_off(seconds: float, checks: int) -> None:
    false, asked = False_(), list[float]()
    Waiter(0, lambda: asked.append(false.time), false.clock()).sleep(seconds)
    assert (false.time, len(asked)) == (max(0.0, seconds), checks)
