# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated replacements that are killed and disturbed at any point.

No voter starts on an empty volume, no other member is touched, and every replacement ends correctly.

The simulation has a StatefulSet controller (which creates no pod while the pod's PVC is Terminating), PVCs
with finalizers, and raft groups. One member handles a join or leave group by group, and stops halfway at the
first group that it does not lead.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
    Pod,
    Pvc,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    REPLACING_FINALIZER,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.model import (
    PersistentVolumeView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.raft_membership import (
    ignore_unfinished_operation_problems,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.checks import (
    check_preconditions,
    is_replacement_finished,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.decide import (
    decide_next_replacement_action,
    update_run_history,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    Action,
    AddFinalizer,
    DeleteMemberPvc,
    JoinRaftGroups,
    LeaveRaftGroups,
    RemoveFinalizer,
    Replaced,
    ReplaceOptions,
    ReplaceState,
    RetainVolume,
    RunHistory,
    SaveReplacementRecord,
    StopMember,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import (
    ProbeResult,
    RaftGroupView,
)
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ...cluster.test_evaluation import build_bound_pvc, build_running_pod
from .test_decide import LIMITS, OK, PORT_CLOSED, STATEFULSET, build_cluster_observation

IDS = (1, 2, 3)
TARGET, SIMULATION_OPTIONS = (
    2,
    ReplaceOptions(1, stable_seconds=2, step_timeout=40, stuck_timeout=3, health_limits=LIMITS),
)
EXPLICIT_JOIN_OPTIONS = replace(SIMULATION_OPTIONS, needs_explicit_join=True)


@dataclass
class Group:
    """One raft group."""

    leader: int
    voters: set[int] = field(default_factory=lambda: set(IDS))
    learners: set[int] = field(default_factory=set)


@dataclass
class World:
    """The simulated cluster. One ``tick`` is one second."""

    groups: list[Group]
    broken: bool = True  # the target's volume is damaged, so its process exits at every start
    groups_with_data: set[int] = field(default_factory=set)  # raft groups with data on the target's volume
    pvc: Pvc | None = field(default_factory=lambda: replace(build_bound_pvc(1), uid="c0", volume="v0"))
    reclaim: str = "Delete"
    pod: str | None = "p0"
    stops_at: int | None = None
    annotations: dict[str, str] = field(default_factory=dict)
    down: dict[int, int] = field(
        default_factory=dict
    )  # raft ID -> the second until which that member is down
    now: int = 0
    pods_created: int = 0
    starts_at: int = 0  # when the process in a new pod begins
    # a new member waits to be added, and reports the voters from its own configuration
    waits_for_join: bool = False
    rejects_joins: bool = False  # no join ever succeeds
    forgets_joins: bool = False  # a joining member gets data, but no raft group lists that member
    volumes: int = 0  # the number of new volumes

    # The true state

    def is_up(self, i: int) -> bool:
        if i == TARGET:
            return (
                self.pod is not None
                and not self.broken
                and self.stops_at is None
                and self.now >= self.starts_at
            )
        return self.down.get(i, 0) <= self.now

    def can_commit(self, g: Group) -> bool:
        return self.is_up(g.leader) and sum(self.is_up(i) for i in g.voters) > len(g.voters) // 2

    def is_safe_to_replace(self) -> bool:
        """Return whether one other running member leads all groups, and the others have quorum."""
        others = [i for i in IDS if i != TARGET and self.is_up(i)]
        leaders = {g.leader for g in self.groups}
        return (
            len(leaders) == 1
            and leaders <= set(others)
            and all(len(g.voters & set(others)) > len(g.voters) // 2 for g in self.groups)
        )

    def is_target_voter(self) -> bool:
        return any(TARGET in g.voters for g in self.groups)

    # What Kubernetes and the server do by themselves

    def tick(self) -> None:
        self.now += 1
        if self.stops_at is not None and self.now >= self.stops_at:
            self.pod = self.stops_at = None
        if (
            self.pvc
            and self.pvc.terminating
            and self.pod is None
            and REPLACING_FINALIZER not in self.pvc.finalizers
        ):
            self.pvc = None
        if self.pod is None and not (self.pvc and self.pvc.terminating):
            self._create_pod()
        if self.is_up(TARGET) and not self.groups_with_data:
            self._start_empty_member()

    def _create_pod(self) -> None:
        self.pods_created += 1
        if self.pvc is None:
            self.pvc = replace(
                build_bound_pvc(1), uid=f"c{self.pods_created}", volume=f"v{self.pods_created}"
            )
            self.broken, self.groups_with_data = False, set()
            self.volumes += 1
            for g in self.groups:
                g.learners.discard(TARGET)
            assert not self.is_target_voter(), "a voter got an empty volume"
        self.pod, self.starts_at = f"p{self.pods_created}", self.now + 2

    def _start_empty_member(self) -> None:
        """Let an empty member ask the leader of the first group to add it.

        If the join stops halfway, the member's process exits and then continues half joined.
        """
        assert not self.is_target_voter(), "a voter starts on an empty volume"
        if self.forgets_joins:
            self.groups_with_data.add(0)
        elif self.can_commit(self.groups[0]) and not (self.waits_for_join or self.rejects_joins):
            self.add_voter(self.groups[0].leader)

    def add_voter(self, leader: int) -> None:
        for n, g in enumerate(self.groups):
            if g.leader != leader or not self.can_commit(g):
                return
            g.voters.add(TARGET)
            self.groups_with_data.add(n)

    def add_learner(self, leader: int) -> None:
        """Let the leader add the target as a learner, which the older server requires before a join."""
        for g in self.groups:
            if g.leader == leader and self.can_commit(g) and not self.rejects_joins:
                g.learners.add(TARGET)

    def promote_to_voter(self, leader: int) -> None:
        """Make the target a voter. If the server needs an explicit join, the target must be a learner."""
        if not self.waits_for_join or all(g.leader == leader and TARGET in g.learners for g in self.groups):
            self.add_voter(leader)

    def remove_voter(self, leader: int) -> None:
        for g in self.groups:
            if TARGET in g.voters:
                if g.leader != leader or not self.can_commit(g):
                    return
                g.voters.discard(TARGET)

    # Observations and actions

    def observe(self) -> Observation:
        members = [self._build_member(i) for i in IDS]
        observed = build_cluster_observation(members)
        sts = replace(
            t.cast(t.Any, observed.sts),
            annotations=dict(self.annotations),
            first_ordinal=0,
            resource_version="1",
        )
        return replace(observed, timestamp=float(self.now), sts=sts)

    def _build_member(self, i: int) -> Member:
        up = self.is_up(i)
        raft = {f"g{n}": self._build_view(i, n, g) for n, g in enumerate(self.groups)} if up else None
        answer = OK if up else PORT_CLOSED
        pod: Pod | None = build_running_pod(i - 1, ready=up)
        if i == TARGET:
            ready = up and all(TARGET in g.voters for g in self.groups)
            pod = (
                replace(
                    build_running_pod(1, ready),
                    uid=self.pod,
                    container_running=up,
                    terminating=self.stops_at is not None,
                )
                if self.pod
                else None
            )
            pod = replace(pod, problem_code="pod_crashing") if pod and self.broken else pod
        return Member(
            i - 1,
            i,
            pod,
            self.pvc if i == TARGET else build_bound_pvc(i - 1),
            answer,
            answer,
            raft,
            ProbeResult(None) if up else PORT_CLOSED,
        )

    def _build_view(self, i: int, n: int, g: Group) -> RaftGroupView:
        is_learner = i in g.learners and i not in g.voters
        if i == TARGET and n not in self.groups_with_data and not is_learner:
            if self.waits_for_join:
                return RaftGroupView(
                    i,
                    "Candidate",
                    7,
                    None,
                    0,
                    None,
                    (frozenset(IDS),),
                    dict.fromkeys(IDS, "elsewhere:1"),
                    None,
                    True,
                    membership_log_index=0,
                )
            return RaftGroupView(i, "Learner", 1, None, None, None, (), {}, None, True)
        nodes = {v: f"pc-{v - 1}:1228" for v in g.voters | g.learners}
        voters, ack = (frozenset(g.voters),), 1 if self.can_commit(g) else 9999
        return RaftGroupView(
            i,
            "Leader" if i == g.leader else "Follower",
            1,
            g.leader,
            50,
            50,
            voters,
            nodes,
            ack if i == g.leader else None,
            True,
            membership_log_index=40,
        )

    def act(self, action: Action) -> None:
        """Carry out the action, and assert that it is safe in the cluster's true state."""
        pvc = t.cast(Pvc, self.pvc)
        if isinstance(action, (AddFinalizer, DeleteMemberPvc, StopMember, LeaveRaftGroups)) or (
            isinstance(action, RemoveFinalizer) and pvc.terminating
        ):
            assert self.is_safe_to_replace(), action
        if isinstance(action, SaveReplacementRecord):
            self.annotations = {
                k: v
                for k, v in names.build_replacement_annotation_patch("1", action.record)["metadata"][
                    "annotations"
                ].items()
                if v is not None
            }
        elif isinstance(action, RetainVolume):
            self.reclaim = "Retain"
        elif isinstance(action, AddFinalizer):
            self.pvc = replace(pvc, finalizers=(REPLACING_FINALIZER,))
        elif isinstance(action, DeleteMemberPvc):
            assert self.reclaim == "Retain" and REPLACING_FINALIZER in pvc.finalizers
            self.pvc = replace(pvc, terminating=True)
        elif isinstance(action, StopMember):
            assert action.pod.uid == self.pod and action.pod.name == "pc-1"
            self.stops_at = self.now + 2
        elif isinstance(action, LeaveRaftGroups):
            self.remove_voter(action.leader_id)
        elif isinstance(action, RemoveFinalizer):
            self.pvc = replace(pvc, finalizers=())
        elif isinstance(action, JoinRaftGroups):
            self.add_learner(action.leader_id) if action.as_learner else self.promote_to_voter(
                action.leader_id
            )


class Run:
    """One run of the module, in simulated time."""

    def __init__(self, world: World) -> None:
        self.world, self.history, self.did_write, self.outcome = world, RunHistory(), False, ""
        self.options, self.writes = EXPLICIT_JOIN_OPTIONS if world.waits_for_join else SIMULATION_OPTIONS, 0
        first = self._read_state(RunHistory(), False)
        if is_replacement_finished(first, self.options):
            self.outcome = "done"
        elif check_preconditions(first, self.options, STATEFULSET):
            self.outcome = "refused"

    def _read_state(self, history: RunHistory, did_write: bool) -> ReplaceState:
        observed, pvc = self.world.observe(), self.world.pvc
        volume = (
            PersistentVolumeView("Bound", self.world.reclaim, "ebs", pvc.uid, resource_version="1")
            if pvc
            else None
        )
        state = ReplaceState(
            observed,
            ignore_unfinished_operation_problems(evaluation.evaluate_health(observed, LIMITS)),
            volume,
            history,
        )
        return replace(state, history=update_run_history(history, state, self.options, did_write))

    def step(self) -> None:
        if self.outcome:
            return
        state = self._read_state(self.history, self.did_write)
        self.history = state.history
        action = decide_next_replacement_action(state, self.options)
        self.did_write = not isinstance(action, (Hold, Replaced)) and type(action).__name__ != "Wait"
        if isinstance(action, (Hold, Replaced)):
            self.outcome = "done" if isinstance(action, Replaced) else action.reasons[0].code
            return
        self.writes += self.did_write
        self.world.act(action)


def build_world(groups: int, **flags: bool) -> World:
    return World([Group(1) for _group in range(groups)], **flags)


EVENTS = st.lists(
    st.sampled_from(["nothing", "nothing", "kill", "elect", "gather", "down", "restart"]), max_size=80
)


@settings(max_examples=count_examples(gate=75, thorough=300))
@given(st.sampled_from([1, 3]), st.booleans(), EVENTS, st.randoms(use_true_random=False))
def test_replacement_survives_kills_elections_and_outages_without_starting_an_empty_voter(
    groups: int, waits: bool, events: list[str], chance: t.Any
) -> None:
    world = build_world(groups, waits_for_join=waits)
    run = Run(world)
    for event in events:
        others = [i for i in IDS if i != TARGET]
        if event == "kill" or run.outcome:
            run = Run(world)
        elif event == "elect" and all(map(world.is_up, others)):
            for g in world.groups:
                g.leader = chance.choice(others)
        elif event == "gather":
            for g in world.groups:
                g.leader = 1
        elif event == "down" and all(map(world.is_up, others)):
            world.down[chance.choice(others)] = world.now + chance.randint(1, 6)
        world.tick()
        run.step()
    _assert_replacement_finishes(world)


def _assert_replacement_finishes(world: World) -> None:
    """Move all leaders to one member, and assert that an undisturbed run finishes the replacement."""
    for g in world.groups:
        g.leader = 1
    for _turn in range(8):
        world.tick()
    run = Run(world)
    for _turn in range(120):
        if run.outcome:
            break
        world.tick()
        run.step()
    assert run.outcome == "done", (run.outcome, world)
    assert (
        all(g.voters == set(IDS) for g in world.groups)
        and not world.broken
        and world.pvc
        and not world.pvc.terminating
    )
    assert REPLACING_FINALIZER not in world.pvc.finalizers and world.pvc.uid != "c0"
    assert names.read_unfinished_replacement(world.annotations) is None
    assert Run(world).outcome == "done", "there is nothing left to do"


def test_replacement_finishes_a_join_that_stopped_halfway() -> None:
    world = build_world(3)
    run = Run(world)
    while world.pvc is None or world.pvc.uid == "c0":
        world.tick()
        run.step()
    world.groups[1].leader = 3
    while not world.groups_with_data:
        world.tick()
        run.step()
    assert world.groups_with_data == {0} and TARGET not in world.groups[1].voters
    _assert_replacement_finishes(world)


def test_replacement_killed_after_any_step_is_finished_by_the_next_run() -> None:
    for steps in range(1, 40):
        world = build_world(3)
        run = Run(world)
        for _step in range(steps):
            world.tick()
            run.step()
        _assert_replacement_finishes(world)


@settings(max_examples=count_examples(gate=12, thorough=100))
@given(
    st.sampled_from([1, 3]),
    st.sampled_from(["rejects_joins", "forgets_joins"]),
    st.booleans(),
    EVENTS,
    st.randoms(use_true_random=False),
)
def test_member_that_never_joins_stops_the_replacement_after_at_most_two_new_volumes(
    groups: int, how: str, waits: bool, events: list[str], chance: t.Any
) -> None:
    world = build_world(groups, waits_for_join=waits, **{how: True})
    run = Run(world)
    for event in events:
        if event == "kill" or run.outcome:
            run = Run(world)
        elif event == "down":
            world.down[chance.choice([1, 3])] = world.now + chance.randint(1, 6)
        world.tick()
        run.step()
    for g in world.groups:
        g.leader = 1
    for _relaunch in range(4):
        for _turn in range(8):
            world.tick()
        run = Run(world)
        for _turn in range(400):
            if run.outcome:
                break
            world.tick()
            run.step()
        assert run.outcome in ("begun_anew", "step_timeout", "no_progress"), (run.outcome, world)
    assert world.volumes <= 2
    note = names.read_unfinished_replacement(world.annotations)
    assert note is not None and len(note.volumes) <= 2, "every retired volume is recorded"


def test_replacement_needs_only_one_new_volume_for_a_member_that_waits_to_be_added_to_raft() -> None:
    world = build_world(1, waits_for_join=True)
    _assert_replacement_finishes(world)
    assert world.volumes == 1 and world.now < 60
    note = names.parse_replacement_annotation(world.annotations)
    assert note is not None and note.volumes == ("v0",) and note.rounds == 1


@pytest.mark.parametrize(
    "failure, waits, code",
    [
        ("forgets_joins", False, "begun_anew"),
        ("forgets_joins", True, "begun_anew"),
        ("rejects_joins", True, "step_timeout"),
        ("rejects_joins", False, "step_timeout"),
    ],
)
def test_each_kind_of_failed_join_stops_the_replacement_with_its_reason_code(
    failure: str, waits: bool, code: str
) -> None:
    world = build_world(1, waits_for_join=waits, **{failure: True})
    run = Run(world)
    while not run.outcome and world.now < 1000:
        world.tick()
        run.step()
    assert run.outcome == code and world.now < 200


@pytest.mark.parametrize("advice", ["the member is joined manually", "the annotation is removed"])
def test_documented_remedies_work_after_two_failed_replacement_rounds(advice: str) -> None:
    world = build_world(1, forgets_joins=True)
    _run_to_end(world, Run(world))
    assert world.volumes == 2
    world.forgets_joins = False
    if advice == "the member is joined manually":
        world.add_voter(world.groups[0].leader)
    else:
        world.annotations = {}
    run = Run(world)
    _run_to_end(world, run)
    assert (
        run.outcome == "done"
        and world.is_target_voter()
        and world.volumes == (2 if advice == "the member is joined manually" else 3)
    )


def _run_to_end(world: World, run: Run) -> None:
    for _turn in range(400):
        if not run.outcome:
            world.tick()
            run.step()
