# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Updates and rollbacks through generated histories of a simulated cluster: what must never happen, and that
there is always an end.

``ROLLOUT_EXAMPLES`` is the number of histories.
"""

from __future__ import annotations

import os
import typing as t
from dataclasses import dataclass, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PAUSED_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    MAX_STALLED_WRITES,
    Hold,
    Stability,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.decide import (
    Action,
    Done,
    RaisePartition,
    ReachedTarget,
    ReplacePod,
    RestoreStrategy,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from hypothesis import HealthCheck, Phase, example, given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ..cluster.test_evaluation import LIMITS
from ..simulation import MAJORITY, MEMBER_COUNT, Conflict, RevisionBehavior, World

EXAMPLES = int(os.environ.get("ROLLOUT_EXAMPLES", count_examples(gate=100, thorough=1000)))
STABLE, TIMEOUT, PATIENCE = 6, 60, 15
BOUND = 1000  # simulated seconds after which there must be an end
QUIET = 130  # no fault begins or lasts after this


@dataclass(frozen=True)
class Fault:
    """What befalls the cluster ``at`` a second; ``member`` and ``n`` mean what the kind makes of them."""

    at: int
    kind: str
    member: int
    n: int


@dataclass(frozen=True)
class Script:
    """One history."""

    groups: int = 1
    first: int = 0
    leaders: tuple[int, ...] = (1, 1, 1)
    rate: int = 10
    fate: RevisionBehavior = "good"
    breaks_after: int = 3
    slow: int = 2
    faults: tuple[Fault, ...] = ()
    deaths: frozenset[int] = frozenset()  # the driver is killed after these looks
    stale: frozenset[int] = frozenset()  # the world goes on between these looks and their writes
    most: int | None = None
    leader_last: bool = False
    rest: int = 0
    back_at: int | None = None  # when a person rolls back, whatever the state
    back_by_hand: bool = True


class Driver:
    """A loop as the modules run it: look, decide, at most one write, look again. Every write is held against
    what is true.
    """

    def __init__(self, script: Script) -> None:
        self.script, self.looks, self.foreign = script, 0, False
        self.world = World(script.groups, script.first, script.leaders, script.rate)
        self.world.behavior_by_revision = {"b": script.fate}
        self.world.seconds_until_break, self.world.startup_seconds = script.breaks_after, script.slow
        self.goal = UpgradeOptions(
            script.leader_last,
            script.most,
            script.rest,
            stable_seconds=STABLE,
            step_timeout=TIMEOUT,
            stuck_timeout=PATIENCE,
        )
        self.unpause_at = -1
        self.memory, self.wrote = Stability(), False
        self.story: list[str] = []
        self.moved: list[int] = []
        self.stage("b", by_hand=script.leader_last)

    def stage(self, template: str, by_hand: bool) -> None:
        """One write that restarts nobody."""
        self.wanted, self.asked, self.foreign = template, -1, False
        spec: dict[str, t.Any] = (
            {"strategy": "OnDelete", "partition": 0}
            if by_hand
            else {"strategy": "RollingUpdate", "partition": MEMBER_COUNT}
        )
        self.world.set_spec(template=template, annotations={STAGED_ANNOTATION: template}, **spec)
        self.start()

    def start(self) -> None:
        """A new process: it remembers nothing."""
        self.memory, self.wrote = Stability(), False

    def roll_back(self) -> None:
        self.goal = replace(self.goal, leader_last=False, max_updated_members=None, is_rollback=True)
        self.stage("a", self.script.back_by_hand)

    # Time and what it brings

    def pass_time(self, seconds: int) -> None:
        for _second in range(seconds):
            for fault in self.script.faults:
                if fault.at == self.world.now:
                    self.befall(fault)
            if self.world.now == self.unpause_at:
                self.world.set_spec(annotations={PAUSED_ANNOTATION: ""})
            if self.world.now == self.script.back_at and self.wanted == "b":
                self.roll_back()
            taken = len(self.world.replaced_by_controller)
            self.world.tick()
            for o in self.world.replaced_by_controller[taken:]:
                assert o == self.asked or self.foreign, (
                    f"the controller took {o} and we had asked for {self.asked}"
                )

    def befall(self, fault: Fault) -> None:
        w, o = self.world, self.world.first_ordinal + fault.member
        self.story.append(f"{w.now} {fault}")
        if fault.kind in ("evict", "kill"):
            {"evict": w.evict_pod, "kill": w.kill_process}[fault.kind](o)
        elif fault.kind in ("flap", "lose_node"):
            {"flap": w.fail_readiness_probe, "lose_node": w.lose_node}[fault.kind](o, 3 + fault.n)
        elif fault.kind == "election":
            w.force_election(fault.n, o)
        elif fault.kind == "unread":
            w.raft_unreadable_until[o] = w.now + fault.n
        elif fault.kind in ("read_errors_until", "controller_down_until"):
            setattr(w, fault.kind, w.now + fault.n)
        elif fault.kind in ("slow", "idle"):
            w.startup_seconds, w.write_rate = (
                (fault.n + 1, w.write_rate) if fault.kind == "slow" else (w.startup_seconds, 0)
            )
        else:
            self.meddle(fault)

    def meddle(self, fault: Fault) -> None:
        """What people do to the set meanwhile."""
        if fault.kind == "pause":
            self.world.set_spec(annotations={PAUSED_ANNOTATION: "true"})
            self.unpause_at = self.world.now + fault.n + 1
        elif fault.kind == "template":
            self.foreign = True
            self.world.set_spec(template="c")
        elif self.world.strategy == "RollingUpdate":
            self.foreign = True
            self.world.set_spec(partition=fault.n % (MEMBER_COUNT + 1))

    # One pass

    def once(self) -> Action:
        self.looks += 1
        w = self.world
        seen = w.observe()
        verdict = evaluate_health(seen, LIMITS)
        self.memory = update_stability_and_progress(self.memory, seen, verdict, self.goal, self.wrote)
        action = decide_next_upgrade_action(UpgradeState(seen, verdict, self.memory), self.goal)
        self.wrote = False
        if isinstance(action, ReplacePod | RaisePartition | RestoreStrategy):
            self.story.append(f"{w.now} {action}")
            wrong = self.wrongs(action) if isinstance(action, ReplacePod) else ""
            if self.looks in self.script.stale:
                self.pass_time(1)
            assert seen.sts is not None
            try:
                self.perform(action, seen.sts.resource_version)
            except Conflict:
                return Wait(())
            assert not wrong, (f"{action}: {wrong}", self.story)
            self.wrote = True
            self.moved += (
                [action.ordinal]
                if isinstance(action, ReplacePod) and action.ordinal not in self.moved[-1:]
                else []
            )
        if self.looks in self.script.deaths:
            self.start()
        return action

    def perform(self, action: ReplacePod | RaisePartition | RestoreStrategy, version: str) -> None:
        w = self.world
        if isinstance(action, RaisePartition):
            w.patch(version, partition=action.partition)
        elif isinstance(action, RestoreStrategy):
            w.patch(version, partition=action.partition, strategy="RollingUpdate")
        elif action.uid:
            w.patch(version, annotations={STATE_ANNOTATION: f"rolling {action.ordinal} {w.now}"})
            w.delete_pod(action.ordinal, action.uid)
        else:
            w.patch(version, partition=action.partition)
            self.asked = action.ordinal

    def wrongs(self, move: ReplacePod) -> str:
        """What is true now and forbids this."""
        w, o = self.world, move.ordinal
        others = [x for x in w.id_by_ordinal if x != o]
        down = [x for x in others if not w.is_serving(x)]
        young = [
            x
            for x in others
            if w.now - w.last_unhealthy_at[x] < STABLE - 1
            and not (self.goal.is_rollback and w.is_serving(x) and w.get_pod_revision(x) != w.update_revision)
        ]
        pod = w.pods[o]
        if pod is None or pod.revision == w.update_revision:
            return "it is where it should be"
        if w.now < w.read_errors_until:
            return "not everything was known"
        if down and w.is_serving(o):
            return f"{down} are down"
        rescue = self.goal.is_rollback and not w.is_serving(o)
        if w.is_running(o) and not w.has_quorum_without(o):
            return "a majority would go"
        return f"{young} are not proven" if young and not rescue else ""

    def run(self, until: int) -> Action:
        """Up to an end, or up to a second."""
        action: Action = Wait(())
        while self.world.now < until:
            action = self.once()
            if isinstance(action, Done):
                self.check_done()
            if isinstance(action, Done | ReachedTarget | Hold):
                return action
            self.pass_time(1 if self.wrote else 2)
        return action

    def check_done(self) -> None:
        w = self.world
        assert all(p and p.revision == w.template == self.wanted for p in w.pods.values())
        assert all(w.is_caught_up(o) for o in w.id_by_ordinal)
        assert (w.strategy, w.partition) == ("RollingUpdate", self.goal.rest_partition)

    def picture(self) -> tuple[t.Any, ...]:
        """What is left in the end."""
        w = self.world
        return (
            w.template,
            w.partition,
            w.strategy,
            w.current_revision,
            w.update_revision,
            [(p.revision, p.ready) for p in w.pods.values() if p],
        )

    def beyond_us(self) -> bool:
        """Others put a second member on a revision that does not serve, and each is needed for a majority, or
        neither ever catches up.
        """
        w = self.world
        bad = [o for o, p in w.pods.items() if p is None or p.revision != w.template]
        needed = not any(w.has_quorum_without(o) for o in bad if w.pods[o])
        return len(bad) >= MAJORITY and (needed or self.script.fate == "never_catches_up")

    def through_the_faults(self) -> None:
        """Whoever watches starts it again a while after every end."""
        last = max((f.at for f in self.script.faults), default=-1)
        quiet = max(QUIET if last >= 0 else 0, self.script.back_at or 0) + 1
        while self.world.now < quiet:
            self.run(quiet)
            self.pass_time(20)
            self.start()
        if self.world.template != self.wanted:
            self.stage(self.wanted, self.world.strategy == "OnDelete")
        self.start()

    def finish(self) -> Action:
        """The end after the faults; a canary's is followed by the rest."""
        action = self.run(self.world.now + BOUND)
        if isinstance(action, ReachedTarget):
            self.goal = replace(self.goal, max_updated_members=None)
            self.start()
            action = self.run(self.world.now + BOUND)
        self.story.append(f"{self.world.now} {action}")
        return action


COMMON = ["evict", "kill", "flap", "election"]
KINDS = [
    *COMMON,
    *COMMON,
    "lose_node",
    "slow",
    "idle",
    "read_errors_until",
    "unread",
    "controller_down_until",
    "pause",
    "template",
    "partition",
]
FATES: tuple[RevisionBehavior, ...] = (
    "good",
    "good",
    "good",
    "crashes",
    "no_image",
    "never_ready",
    "never_catches_up",
    "breaks",
)
NUMBERS = st.frozensets(st.integers(1, 60), max_size=6)
SCRIPTS = st.builds(
    Script,
    groups=st.integers(1, 3),
    first=st.integers(0, 1),
    leaders=st.tuples(*[st.integers(1, MEMBER_COUNT)] * 3),
    rate=st.sampled_from([0, 1, 10, 30]),
    fate=st.sampled_from(FATES),
    breaks_after=st.integers(0, 30),
    slow=st.integers(1, 12),
    faults=st.lists(
        st.builds(
            Fault,
            st.integers(0, 90),
            st.sampled_from(KINDS),
            st.integers(0, MEMBER_COUNT - 1),
            st.integers(0, 20),
        ),
        max_size=7,
    ).map(tuple),
    deaths=NUMBERS,
    stale=NUMBERS,
    most=st.sampled_from([None, None, 1, 2]),
    leader_last=st.booleans(),
    rest=st.sampled_from([0, 0, MEMBER_COUNT]),
    back_at=st.one_of(st.none(), st.none(), st.integers(1, 120)),
    back_by_hand=st.booleans(),
)
# Not shrunk, which may take longer than all histories together: the story that a failure tells is short
# enough to read.
histories = settings(
    max_examples=EXAMPLES,
    phases=(Phase.explicit, Phase.generate),
    suppress_health_check=list(HealthCheck),
)


def live(script: Script) -> Driver:
    """A whole history: the update through its faults to an end, then the way back."""
    driver = Driver(script)
    driver.through_the_faults()
    end = driver.finish()
    assert isinstance(end, Done | Hold), driver.story
    assert script.fate != "good" or isinstance(end, Done), (end, driver.story)
    if driver.wanted == "b":
        driver.roll_back()
        end = driver.finish()
    assert isinstance(end, Done) or not script.back_by_hand or driver.beyond_us(), (end, driver.story)
    return driver


# Catches a rollback that replaces a member before the others have been stable. The gate's generated
# histories are too few to reach this case.
EVICTION_DURING_ROLLBACK = Script(
    groups=3,
    first=1,
    leaders=(3, 1, 3),
    rate=1,
    slow=4,
    faults=(Fault(30, "kill", 2, 6), Fault(85, "evict", 0, 7), Fault(90, "pause", 2, 11)),
    back_at=67,
    back_by_hand=False,
)


@histories
@example(EVICTION_DURING_ROLLBACK)
@given(SCRIPTS)
def test_every_history_keeps_the_majority_and_comes_to_an_end(script: Script) -> None:
    live(script)


def whole(script: Script) -> Driver:
    """A history without faults, to its end."""
    driver = Driver(script)
    driver.through_the_faults()
    assert isinstance(driver.finish(), Done)
    return driver


@pytest.mark.parametrize(
    "script",
    [
        Script(),
        Script(leader_last=True, groups=3, leaders=(3, 1, 2)),
        Script(most=1, rest=MEMBER_COUNT),
        Script(first=1, back_at=30),
    ],
)
def test_a_plan_interrupted_after_any_look_or_write_ends_the_same(script: Script) -> None:
    plain = whole(script)
    for look in range(1, plain.looks + 1):
        assert whole(replace(script, deaths=frozenset({look}))).picture() == plain.picture()
        assert whole(replace(script, stale=frozenset({look}))).picture() == plain.picture()


def test_without_faults_each_member_is_moved_once_and_in_order() -> None:
    def order(script: Script) -> list[int]:
        driver = Driver(script)
        assert isinstance(driver.finish(), Done)
        return driver.moved

    assert order(Script()) == [2, 1, 0]
    assert order(Script(leader_last=True)) == [2, 1, 0]
    assert order(Script(leader_last=True, leaders=(3, 3, 3))) == [1, 0, 2]
    assert order(Script(leader_last=True, groups=3, leaders=(3, 3, 2))) == [0, 1, 2]
    assert order(Script(first=1)) == [3, 2, 1]


@pytest.mark.parametrize(
    "fate, code",
    [
        ("crashes", "pod_crashing"),
        ("no_image", "pod_image"),
        ("never_ready", "step_timeout"),
        ("breaks", "pod_crashing"),
    ],
)
@pytest.mark.parametrize("by_hand", [False, True])
def test_a_bad_revision_holds_at_the_first_member_with_its_reason_and_the_way_back_is_open(
    fate: RevisionBehavior, code: str, by_hand: bool
) -> None:
    driver = Driver(Script(fate=fate, leader_last=by_hand, groups=3, leaders=(3, 1, 2)))
    held = driver.finish()
    assert isinstance(held, Hold) and held.reasons[0].code == code
    assert (
        len(driver.moved) == 1
        and sum(driver.world.is_serving(o) for o in driver.world.id_by_ordinal) == MAJORITY
    )
    driver.roll_back()
    assert isinstance(driver.finish(), Done)


def test_a_revision_that_never_catches_up_holds_at_the_first_member() -> None:
    driver = Driver(Script(fate="never_catches_up"))
    held = driver.finish()
    assert isinstance(held, Hold) and held.reasons[0].code == "step_timeout"
    assert driver.moved == [2]


def test_a_pause_holds_between_steps_and_a_run_after_it_goes_on() -> None:
    driver = Driver(Script(faults=(Fault(12, "pause", 0, 100),)))
    held = driver.run(BOUND)
    assert isinstance(held, Hold) and held.reasons[0].code == "paused"
    assert driver.moved == [2] and driver.world.is_caught_up(2)
    driver.world.set_spec(annotations={PAUSED_ANNOTATION: ""})
    driver.start()
    assert isinstance(driver.finish(), Done)


def test_another_template_is_held_and_takes_nobody_whom_the_controller_had_not_taken_at_once() -> None:
    driver = Driver(Script(faults=(Fault(30, "template", 0, 0),)))
    held = driver.run(BOUND)
    assert isinstance(held, Hold) and held.reasons[0].code == "foreign_change"
    driver.pass_time(60)
    assert driver.world.replaced_by_controller == [2, 1, 2] and [
        driver.world.get_pod_revision(o) for o in driver.world.id_by_ordinal
    ] == [
        "a",
        "b",
        "c",
    ]
    assert all(driver.world.is_serving(o) for o in driver.world.id_by_ordinal)


class Restless(Driver):
    """Somebody takes every step back at once: the strategy at rest is undone as soon as it is there."""

    def once(self) -> Action:
        action = super().once()
        if isinstance(action, RestoreStrategy) and self.wrote:
            self.world.set_spec(partition=MEMBER_COUNT, strategy="OnDelete")
        return action


@pytest.mark.parametrize("by_hand", [False, True])
def test_writes_that_somebody_takes_back_come_to_an_end(by_hand: bool) -> None:
    driver = Restless(Script(leader_last=by_hand, rest=MEMBER_COUNT))
    held = driver.run(BOUND)
    assert isinstance(held, Hold) and held.reasons[0].code == "no_progress"
    assert 0 < sum(RestoreStrategy.__name__ in line for line in driver.story) <= MAX_STALLED_WRITES + 1


@pytest.mark.parametrize("every", [2, 3, 7])
def test_a_member_that_comes_and_goes_is_no_gain(every: int) -> None:
    """Its probe fails again and again, so that the stable window never ends."""
    driver = Driver(Script(faults=tuple(Fault(at, "flap", 2, 0) for at in range(12, 900, every))))
    held = driver.run(BOUND)
    assert (
        isinstance(held, Hold) and held.reasons[0].code == "step_timeout" and driver.world.now < 6 * TIMEOUT
    )
    assert driver.moved == [2]
