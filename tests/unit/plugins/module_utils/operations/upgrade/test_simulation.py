# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated histories of updates and rollbacks in a simulated cluster: each is safe, and each ends.

``ROLLOUT_EXAMPLES`` is the number of histories.
"""

from __future__ import annotations

import os
import typing as t
from dataclasses import dataclass, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.members import (
    find_member,
    is_serving,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PAUSED_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    MAX_STALLED_WRITES,
    Hold,
    Stability,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    Action,
    LowerPartition,
    RaisePartition,
    ReachedTarget,
    Restart,
    RestoreStrategy,
    SwitchImage,
    Updated,
    UpgradeOptions,
    UpgradeState,
    Write,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from hypothesis import HealthCheck, Phase, example, given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ...cluster.test_evaluation import LIMITS
from ...simulation import MAJORITY, MEMBER_COUNT, Conflict, RevisionBehavior, World

EXAMPLES = int(os.environ.get("ROLLOUT_EXAMPLES", count_examples(gate=100, thorough=1000)))
STABLE_SECONDS, STEP_TIMEOUT, STUCK_TIMEOUT = 6, 60, 15
MAX_SECONDS = 1000  # simulated seconds within which a run must end
ALL_MEMBERS = frozenset(range(MEMBER_COUNT))
FAULTS_END_AT = 130  # no fault begins or lasts after this


@dataclass(frozen=True)
class Fault:
    """A fault that occurs at second ``at``. The meaning of ``member`` and ``n`` depends on ``kind``."""

    at: int
    kind: str
    member: int
    n: int


@dataclass(frozen=True)
class Script:
    """The inputs of one simulated history."""

    groups: int = 1
    first_ordinal: int = 0
    leaders: tuple[int, ...] = (1, 1, 1)
    rate: int = 10
    revision_behavior: RevisionBehavior = "good"
    breaks_after: int = 3
    startup_seconds: int = 2
    faults: tuple[Fault, ...] = ()
    killed_after: frozenset[int] = frozenset()  # the run is killed after these observations
    delayed_after: frozenset[int] = frozenset()  # time passes between these observations and their writes
    max_updated_members: int | None = None
    leader_last: bool = False
    rest_partition: int = 0
    rollback_at: int | None = None  # the second at which the user rolls back, whatever the state
    rollback_uses_on_delete: bool = True
    switchable: frozenset[int] = frozenset()  # the members, counted from 0, whose pods can take a new image


class Driver:
    """Simulates the modules' loop: observe, decide, and write at most once.

    Every write is checked against the true state of the simulated cluster.
    """

    def __init__(self, script: Script) -> None:
        self.script, self.observation_count, self.has_foreign_change = script, 0, False
        self.world = World(script.groups, script.first_ordinal, script.leaders, script.rate)
        self.world.behavior_by_revision = {"b": script.revision_behavior}
        self.world.seconds_until_break, self.world.startup_seconds = (
            script.breaks_after,
            script.startup_seconds,
        )
        self.options = UpgradeOptions(
            script.leader_last,
            script.max_updated_members,
            script.rest_partition,
            stable_seconds=STABLE_SECONDS,
            step_timeout=STEP_TIMEOUT,
            stuck_timeout=STUCK_TIMEOUT,
        )
        self.unpause_at = -1
        self.stability, self.did_write = Stability(), False
        self.event_log: list[str] = []
        self.replaced_ordinals: list[int] = []
        self.stage("b", use_on_delete=script.leader_last)

    def stage(self, template: str, use_on_delete: bool) -> None:
        """Set the template in one write that restarts no pod."""
        self.desired_template, self.requested_ordinal, self.has_foreign_change = template, -1, False
        spec: dict[str, t.Any] = (
            {"strategy": "OnDelete", "partition": 0}
            if use_on_delete
            else {"strategy": "RollingUpdate", "partition": MEMBER_COUNT}
        )
        self.world.set_spec(template=template, annotations={STAGED_ANNOTATION: template}, **spec)
        self.start_new_run()

    def start_new_run(self) -> None:
        """Simulate a new process, which remembers nothing from the previous run."""
        self.stability, self.did_write = Stability(), False

    def roll_back(self) -> None:
        self.options = replace(self.options, leader_last=False, max_updated_members=None, is_rollback=True)
        self.stage("a", self.script.rollback_uses_on_delete)

    # Time and faults

    def pass_time(self, seconds: int) -> None:
        for _second in range(seconds):
            for fault in self.script.faults:
                if fault.at == self.world.now:
                    self.inject_fault(fault)
            if self.world.now == self.unpause_at:
                self.world.set_spec(annotations={PAUSED_ANNOTATION: ""})
            if self.world.now == self.script.rollback_at and self.desired_template == "b":
                self.roll_back()
            replaced_count = len(self.world.replaced_by_controller)
            self.world.tick()
            for o in self.world.replaced_by_controller[replaced_count:]:
                assert o == self.requested_ordinal or self.has_foreign_change, (
                    f"the controller replaced pod {o}, but pod {self.requested_ordinal} was requested"
                )

    def inject_fault(self, fault: Fault) -> None:
        world, o = self.world, self.world.first_ordinal + fault.member
        self.event_log.append(f"{world.now} {fault}")
        if fault.kind in ("evict", "kill"):
            {"evict": world.evict_pod, "kill": world.kill_process}[fault.kind](o)
        elif fault.kind in ("flap", "lose_node"):
            {"flap": world.fail_readiness_probe, "lose_node": world.lose_node}[fault.kind](o, 3 + fault.n)
        elif fault.kind == "election":
            world.force_election(fault.n, o)
        elif fault.kind == "unread":
            world.raft_unreadable_until[o] = world.now + fault.n
        elif fault.kind in ("read_errors_until", "controller_down_until"):
            setattr(world, fault.kind, world.now + fault.n)
        elif fault.kind in ("slow", "idle"):
            world.startup_seconds, world.write_rate = (
                (fault.n + 1, world.write_rate) if fault.kind == "slow" else (world.startup_seconds, 0)
            )
        else:
            self.apply_external_change(fault)

    def apply_external_change(self, fault: Fault) -> None:
        """Apply a change that a user or another tool makes to the StatefulSet during the update."""
        if fault.kind == "pause":
            self.world.set_spec(annotations={PAUSED_ANNOTATION: "true"})
            self.unpause_at = self.world.now + fault.n + 1
        elif fault.kind == "template":
            self.has_foreign_change = True
            self.world.set_spec(template="c")
        elif self.world.strategy == "RollingUpdate":
            self.has_foreign_change = True
            self.world.set_spec(partition=fault.n % (MEMBER_COUNT + 1))

    # One iteration

    def run_iteration(self) -> Action:
        self.observation_count += 1
        world = self.world
        observed = world.observe()
        health = evaluate_health(observed, LIMITS)
        self.stability = update_stability_and_progress(
            self.stability, observed, health, self.options, self.did_write
        )
        switchable = frozenset(
            member.ordinal
            for member in observed.members
            if member.ordinal - world.first_ordinal in self.script.switchable and is_serving(member)
        )
        state = UpgradeState(observed, health, self.stability, switchable_ordinals=switchable)
        action = decide_next_upgrade_action(state, self.options)
        self.did_write = False
        if isinstance(action, Write):
            self.event_log.append(f"{world.now} {action}")
            violation = self.explain_why_unsafe(action) if isinstance(action, Restart) else ""
            if self.observation_count in self.script.delayed_after:
                self.pass_time(1)
            try:
                self.perform(action, observed)
            except Conflict:
                return Wait(())
            assert not violation, (f"{action}: {violation}", self.event_log)
            self.did_write = True
            self.replaced_ordinals += (
                [action.ordinal]
                if isinstance(action, Restart) and action.ordinal not in self.replaced_ordinals[-1:]
                else []
            )
        if self.observation_count in self.script.killed_after:
            self.start_new_run()
        return action

    def perform(self, action, observed) -> None:
        world, version = self.world, observed.sts.resource_version
        if isinstance(action, SwitchImage):
            world.patch(version, annotations={STATE_ANNOTATION: f"rolling {action.ordinal} {world.now}"})
            pod = find_member(observed, action.ordinal).pod
            world.switch_image(action.ordinal, pod, observed.sts.update_revision)
        elif isinstance(action, LowerPartition):
            world.patch(version, partition=action.partition)
            self.requested_ordinal = world.first_ordinal + action.partition  # if it was just evicted
        elif isinstance(action, RaisePartition):
            world.patch(version, partition=action.partition)
        elif isinstance(action, RestoreStrategy):
            world.patch(version, partition=action.partition, strategy="RollingUpdate")
        elif action.uid:
            world.patch(version, annotations={STATE_ANNOTATION: f"rolling {action.ordinal} {world.now}"})
            world.delete_pod(action.ordinal, action.uid)
        else:
            world.patch(version, partition=action.partition)
            self.requested_ordinal = action.ordinal

    def explain_why_unsafe(self, move: Restart) -> str:
        """Return why the cluster's true state forbids replacing the pod, or "" if replacing is safe."""
        world, o = self.world, move.ordinal
        others = [x for x in world.id_by_ordinal if x != o]
        down = [x for x in others if not world.is_serving(x)]
        unstable = [
            x
            for x in others
            if world.now - world.last_unhealthy_at[x] < STABLE_SECONDS - 1
            and not (
                self.options.is_rollback
                and world.is_serving(x)
                and world.get_pod_revision(x) != world.update_revision
            )
        ]
        pod = world.pods[o]
        if pod is None or pod.revision == world.update_revision:
            return "the pod is missing or already updated"
        if world.now < world.read_errors_until:
            return "API reads were failing"
        if down and world.is_serving(o):
            return f"{down} are down"
        rescue = self.options.is_rollback and not world.is_serving(o)
        if world.is_running(o) and not world.has_quorum_without(o):
            return "quorum would be lost"
        return f"{unstable} are not stable yet" if unstable and not rescue else ""

    def run(self, until: int) -> Action:
        """Run until the update ends or the clock reaches ``until``, and return the last action."""
        action: Action = Wait(())
        while self.world.now < until:
            action = self.run_iteration()
            if isinstance(action, Updated):
                self.check_done()
            if isinstance(action, Updated | ReachedTarget | Hold):
                return action
            self.pass_time(1 if self.did_write else 2)
        return action

    def check_done(self) -> None:
        world = self.world
        assert all(p and p.revision == world.template == self.desired_template for p in world.pods.values())
        assert all(world.is_caught_up(o) for o in world.id_by_ordinal)
        assert (world.strategy, world.partition) == ("RollingUpdate", self.options.rest_partition)

    def summarize_state(self) -> tuple[t.Any, ...]:
        """Return the StatefulSet's settings and revisions, and each pod's revision and readiness."""
        world = self.world
        return (
            world.template,
            world.partition,
            world.strategy,
            world.current_revision,
            world.update_revision,
            [(p.revision, p.ready) for p in world.pods.values() if p],
        )

    def is_unrecoverable(self) -> bool:
        """Return whether external changes have made a rollback impossible.

        That is the case if a second member was put on a revision that does not serve, and either both members
        are needed for quorum or neither ever catches up.
        """
        world = self.world
        wrong_revision = [o for o, p in world.pods.items() if p is None or p.revision != world.template]
        needed = not any(world.has_quorum_without(o) for o in wrong_revision if world.pods[o])
        return len(wrong_revision) >= MAJORITY and (
            needed or self.script.revision_behavior == "never_catches_up"
        )

    def run_through_faults(self) -> None:
        """Run until all faults are over. Whenever a run ends, start a new run 20 seconds later."""
        last = max((f.at for f in self.script.faults), default=-1)
        quiet = max(FAULTS_END_AT if last >= 0 else 0, self.script.rollback_at or 0) + 1
        while self.world.now < quiet:
            self.run(quiet)
            self.pass_time(20)
            self.start_new_run()
        if self.world.template != self.desired_template:
            self.stage(self.desired_template, self.world.strategy == "OnDelete")
        self.start_new_run()

    def finish(self) -> Action:
        """Run to the end after the faults. If the run stops after a canary, update the other members too."""
        action = self.run(self.world.now + MAX_SECONDS)
        if isinstance(action, ReachedTarget):
            self.options = replace(self.options, max_updated_members=None)
            self.start_new_run()
            action = self.run(self.world.now + MAX_SECONDS)
        self.event_log.append(f"{self.world.now} {action}")
        return action


COMMON_FAULT_KINDS = ["evict", "kill", "flap", "election"]
FAULT_KINDS = [
    *COMMON_FAULT_KINDS,
    *COMMON_FAULT_KINDS,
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
REVISION_BEHAVIORS: tuple[RevisionBehavior, ...] = (
    "good",
    "good",
    "good",
    "crashes",
    "no_image",
    "never_ready",
    "never_catches_up",
    "breaks",
)
OBSERVATION_NUMBERS = st.frozensets(st.integers(1, 60), max_size=6)
SCRIPTS = st.builds(
    Script,
    groups=st.integers(1, 3),
    first_ordinal=st.integers(0, 1),
    leaders=st.tuples(*[st.integers(1, MEMBER_COUNT)] * 3),
    rate=st.sampled_from([0, 1, 10, 30]),
    revision_behavior=st.sampled_from(REVISION_BEHAVIORS),
    breaks_after=st.integers(0, 30),
    startup_seconds=st.integers(1, 12),
    faults=st.lists(
        st.builds(
            Fault,
            st.integers(0, 90),
            st.sampled_from(FAULT_KINDS),
            st.integers(0, MEMBER_COUNT - 1),
            st.integers(0, 20),
        ),
        max_size=7,
    ).map(tuple),
    killed_after=OBSERVATION_NUMBERS,
    delayed_after=OBSERVATION_NUMBERS,
    max_updated_members=st.sampled_from([None, None, 1, 2]),
    leader_last=st.booleans(),
    rest_partition=st.sampled_from([0, 0, MEMBER_COUNT]),
    rollback_at=st.one_of(st.none(), st.none(), st.integers(1, 120)),
    rollback_uses_on_delete=st.booleans(),
    switchable=st.sampled_from([frozenset(), ALL_MEMBERS])
    | st.frozensets(st.sampled_from(sorted(ALL_MEMBERS))),
)
# Failures are not shrunk, because shrinking can take longer than all histories together. The event log of a
# failure is short enough to read.
history_settings = settings(
    max_examples=EXAMPLES,
    phases=(Phase.explicit, Phase.generate),
    suppress_health_check=list(HealthCheck),
)


def run_update_and_rollback(script: Script) -> Driver:
    """Run a complete history: the update with its faults until it ends, and then a rollback."""
    driver = Driver(script)
    driver.run_through_faults()
    end = driver.finish()
    assert isinstance(end, Updated | Hold), driver.event_log
    assert script.revision_behavior != "good" or isinstance(end, Updated), (end, driver.event_log)
    if driver.desired_template == "b":
        driver.roll_back()
        end = driver.finish()
    assert isinstance(end, Updated) or not script.rollback_uses_on_delete or driver.is_unrecoverable(), (
        end,
        driver.event_log,
    )
    return driver


# Catches a rollback that replaces a member before the others have been stable. The gate's generated
# histories are too few to reach this case.
EVICTION_DURING_ROLLBACK = Script(
    groups=3,
    first_ordinal=1,
    leaders=(3, 1, 3),
    rate=1,
    startup_seconds=4,
    faults=(Fault(30, "kill", 2, 6), Fault(85, "evict", 0, 7), Fault(90, "pause", 2, 11)),
    rollback_at=67,
    rollback_uses_on_delete=False,
)


@history_settings
@example(EVICTION_DURING_ROLLBACK)
@given(SCRIPTS)
def test_update_and_rollback_keep_quorum_and_end_in_every_generated_history(script: Script) -> None:
    run_update_and_rollback(script)


def run_to_completion(script: Script) -> Driver:
    """Run a history without faults, and assert that the update finishes."""
    driver = Driver(script)
    driver.run_through_faults()
    assert isinstance(driver.finish(), Updated)
    return driver


@pytest.mark.parametrize(
    "script",
    [
        Script(),
        Script(leader_last=True, groups=3, leaders=(3, 1, 2)),
        Script(max_updated_members=1, rest_partition=MEMBER_COUNT),
        Script(first_ordinal=1, rollback_at=30),
        Script(switchable=ALL_MEMBERS, max_updated_members=1, rest_partition=MEMBER_COUNT),
        Script(switchable=ALL_MEMBERS, leader_last=True, groups=3, leaders=(3, 1, 2)),
        Script(switchable=frozenset({0, 2}), first_ordinal=1, rollback_at=30),
    ],
)
def test_update_interrupted_at_any_step_ends_in_the_same_state_as_an_uninterrupted_update(
    script: Script,
) -> None:
    uninterrupted = run_to_completion(script)
    for number in range(1, uninterrupted.observation_count + 1):
        assert (
            run_to_completion(replace(script, killed_after=frozenset({number}))).summarize_state()
            == uninterrupted.summarize_state()
        )
        assert (
            run_to_completion(replace(script, delayed_after=frozenset({number}))).summarize_state()
            == uninterrupted.summarize_state()
        )


def test_update_without_faults_replaces_each_pod_once_and_in_order() -> None:
    def list_replaced_ordinals(script: Script) -> list[int]:
        driver = Driver(script)
        assert isinstance(driver.finish(), Updated)
        return driver.replaced_ordinals

    assert list_replaced_ordinals(Script()) == [2, 1, 0]
    assert list_replaced_ordinals(Script(leader_last=True)) == [2, 1, 0]
    assert list_replaced_ordinals(Script(leader_last=True, leaders=(3, 3, 3))) == [1, 0, 2]
    assert list_replaced_ordinals(Script(leader_last=True, groups=3, leaders=(3, 3, 2))) == [0, 1, 2]
    assert list_replaced_ordinals(Script(first_ordinal=1)) == [3, 2, 1]


def test_update_in_place_keeps_every_pod_and_lowers_the_partition_one_member_at_a_time() -> None:
    driver, partitions = Driver(Script(switchable=ALL_MEMBERS)), []
    uids = [pod.uid for pod in driver.world.pods.values()]
    while not isinstance(driver.run(driver.world.now + 1), Updated):
        partitions.append(driver.world.partition)
    assert [pod.uid for pod in driver.world.pods.values()] == uids
    assert driver.replaced_ordinals == [2, 1, 0] and list(dict.fromkeys(partitions)) == [3, 2, 1, 0]


def test_partition_is_not_lowered_before_the_controller_has_seen_the_new_label() -> None:
    driver = Driver(Script(switchable=ALL_MEMBERS))
    while not driver.replaced_ordinals:
        driver.pass_time(1)
        driver.run_iteration()
    driver.world.controller_down_until = driver.world.now + 20
    driver.run(driver.world.controller_down_until - 2)
    assert driver.world.partition == MEMBER_COUNT and isinstance(driver.finish(), Updated)


@pytest.mark.parametrize("use_on_delete", [False, True])
def test_last_member_that_fails_in_place_can_be_rolled_back(use_on_delete: bool) -> None:
    """The controller calls the revision current as soon as the last Ready pod has its label."""
    driver = Driver(Script(switchable=ALL_MEMBERS, leader_last=use_on_delete))
    while len(driver.replaced_ordinals) < MEMBER_COUNT:
        driver.run(driver.world.now + 1)
    driver.pass_time(1)
    driver.world.fail_readiness_probe(driver.replaced_ordinals[-1], 10 * MAX_SECONDS)
    assert isinstance(driver.finish(), Hold)
    driver.roll_back()
    assert isinstance(driver.finish(), Updated)


@pytest.mark.parametrize(
    "behavior, code",
    [
        ("crashes", "pod_crashing"),
        ("no_image", "pod_image"),
        ("never_ready", "step_timeout"),
        ("breaks", "pod_crashing"),
    ],
)
@pytest.mark.parametrize("use_on_delete", [False, True])
@pytest.mark.parametrize("switchable", [frozenset(), ALL_MEMBERS])
def test_bad_revision_stops_the_update_at_the_first_member_and_can_be_rolled_back(
    behavior: RevisionBehavior, code: str, use_on_delete: bool, switchable: frozenset[int]
) -> None:
    script = Script(revision_behavior=behavior, leader_last=use_on_delete, groups=3, leaders=(3, 1, 2))
    driver = Driver(replace(script, switchable=switchable))
    stopped = driver.finish()
    assert isinstance(stopped, Hold) and stopped.reasons[0].code == code
    assert (
        len(driver.replaced_ordinals) == 1
        and sum(driver.world.is_serving(o) for o in driver.world.id_by_ordinal) == MAJORITY
    )
    driver.roll_back()
    assert isinstance(driver.finish(), Updated)


def test_revision_that_never_catches_up_stops_the_update_at_the_first_member() -> None:
    driver = Driver(Script(revision_behavior="never_catches_up"))
    stopped = driver.finish()
    assert isinstance(stopped, Hold) and stopped.reasons[0].code == "step_timeout"
    assert driver.replaced_ordinals == [2]


def test_pause_stops_the_update_between_members_and_a_later_run_finishes() -> None:
    driver = Driver(Script(faults=(Fault(12, "pause", 0, 100),)))
    stopped = driver.run(MAX_SECONDS)
    assert isinstance(stopped, Hold) and stopped.reasons[0].code == "paused"
    assert driver.replaced_ordinals == [2] and driver.world.is_caught_up(2)
    driver.world.set_spec(annotations={PAUSED_ANNOTATION: ""})
    driver.start_new_run()
    assert isinstance(driver.finish(), Updated)


def test_template_change_by_another_tool_stops_the_update_and_reaches_only_one_pod() -> None:
    driver = Driver(Script(faults=(Fault(30, "template", 0, 0),)))
    stopped = driver.run(MAX_SECONDS)
    assert isinstance(stopped, Hold) and stopped.reasons[0].code == "foreign_change"
    driver.pass_time(60)
    assert driver.world.replaced_by_controller == [2, 1, 2] and [
        driver.world.get_pod_revision(o) for o in driver.world.id_by_ordinal
    ] == [
        "a",
        "b",
        "c",
    ]
    assert all(driver.world.is_serving(o) for o in driver.world.id_by_ordinal)


class RevertedDriver(Driver):
    """A driver whose restored update strategy is immediately reverted by another controller."""

    def run_iteration(self) -> Action:
        action = super().run_iteration()
        if isinstance(action, RestoreStrategy) and self.did_write:
            self.world.set_spec(partition=MEMBER_COUNT, strategy="OnDelete")
        return action


@pytest.mark.parametrize("use_on_delete", [False, True])
def test_update_stops_with_no_progress_if_another_controller_reverts_its_writes(use_on_delete: bool) -> None:
    driver = RevertedDriver(Script(leader_last=use_on_delete, rest_partition=MEMBER_COUNT))
    stopped = driver.run(MAX_SECONDS)
    assert isinstance(stopped, Hold) and stopped.reasons[0].code == "no_progress"
    assert 0 < sum(RestoreStrategy.__name__ in line for line in driver.event_log) <= MAX_STALLED_WRITES + 1


@pytest.mark.parametrize("interval_seconds", [2, 3, 7])
def test_member_with_flapping_readiness_stops_the_update_at_the_step_timeout(interval_seconds: int) -> None:
    """The readiness probe fails repeatedly, so the stable window never completes."""
    driver = Driver(Script(faults=tuple(Fault(at, "flap", 2, 0) for at in range(12, 900, interval_seconds))))
    stopped = driver.run(MAX_SECONDS)
    assert (
        isinstance(stopped, Hold)
        and stopped.reasons[0].code == "step_timeout"
        and driver.world.now < 6 * STEP_TIMEOUT
    )
    assert driver.replaced_ordinals == [2]
