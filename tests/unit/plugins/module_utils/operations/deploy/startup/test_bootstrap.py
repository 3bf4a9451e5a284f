# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the next member of a new cluster may start, decided from answers of the real servers."""

from __future__ import annotations

import dataclasses
import time
import typing as t
from collections.abc import Container

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    BOOTSTRAP_ANNOTATION,
    get_bootstrap_replica_count,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.startup import (
    bootstrap,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.startup.bootstrap import (
    AwaitMembers,
    FinishBootstrap,
    FinishJoin,
    Scale,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import config, render

from ....cluster import test_evaluation_recorded_v0_1 as v0_1
from ....cluster.test_evaluation import (
    LIMITS,
    build_cluster_observation,
    build_observed_member,
    load_recorded_observation,
)
from ....render.test_render import DEFAULTS, build_cluster_spec

FIRST_MEMBER = load_recorded_observation("1-first-alone").members[0]
TWO_MEMBERS = load_recorded_observation("two-of-three-joined").members[:2]
ALL_MEMBERS = load_recorded_observation("whole").members


def decide(*members: Member, target: int = 3) -> bootstrap.Action:
    state: Observation = build_cluster_observation(members)
    return bootstrap.decide_next_action(state, evaluation.evaluate_health(state, LIMITS), target)


def with_raft_fields(original: Member, groups: Container[str] = (), **fields: t.Any) -> Member:
    """Return the member with other values in these raft groups, or in all of them."""
    views = {
        name: dataclasses.replace(view, **fields) if not groups or name in groups else view
        for name, view in (original.raft or {}).items()
    }
    return dataclasses.replace(original, raft=views)


@pytest.mark.parametrize("last_log, is_restarted", [(1, True), (2, False), (None, False)])
def test_member_that_bootstrapped_alone_starts_again_only_if_it_has_no_write(last_log, is_restarted):
    alone = with_raft_fields(ALL_MEMBERS[2], nodes={3: "third"}, voters=(frozenset({3}),), last_log=last_log)
    assert isinstance(decide(*TWO_MEMBERS, alone), bootstrap.RestartEmpty) == is_restarted
    assert not isinstance(decide(*ALL_MEMBERS[:2], alone), bootstrap.RestartEmpty)  # the others count on it


def test_bootstrap_starts_members_one_at_a_time_as_raft_confirms_them() -> None:
    assert decide(FIRST_MEMBER) == Scale(2)
    assert decide(*TWO_MEMBERS) == Scale(3)
    assert decide(*ALL_MEMBERS) == decide(FIRST_MEMBER, target=1) == FinishBootstrap()
    assert decide(*ALL_MEMBERS, target=5) == Scale(4)


NO_DATA: t.Any = {"state": "Learner", "voters": (), "leader": None, "applied": None, "last_log": None}


@pytest.mark.parametrize(
    "members",
    [
        [build_observed_member(1, None)],
        [with_raft_fields(FIRST_MEMBER, **NO_DATA)],
        [with_raft_fields(FIRST_MEMBER, ["data_0"], **NO_DATA)],
        [build_observed_member(1, FIRST_MEMBER.raft, ready=False)],
        [FIRST_MEMBER, build_observed_member(2, None)],
        [build_observed_member(1, None, ready=False), TWO_MEMBERS[1]],
        [
            FIRST_MEMBER,
            with_raft_fields(
                build_observed_member(2, FIRST_MEMBER.raft), id=2, leader=2, voters=(frozenset({2}),)
            ),
        ],
    ],
    ids=[
        "Ready, but raft does not answer",
        "the port is open before raft starts",
        "one group has not started",
        "leader, but not Ready",
        "the second has not joined",
        "the first has crashed after the second joined",
        "the second is a cluster of its own",
    ],
)
def test_bootstrap_waits_until_the_started_members_form_one_healthy_cluster(members: list[Member]) -> None:
    assert isinstance(decide(*members), AwaitMembers)


def test_bootstrap_stops_a_member_without_data_while_no_earlier_member_answers() -> None:
    assert decide(build_observed_member(1, None), build_observed_member(2, None)) == Scale(1)
    assert decide(build_observed_member(1, None), with_raft_fields(TWO_MEMBERS[1], **NO_DATA)) == Scale(1)
    assert isinstance(
        decide(build_observed_member(1, None), TWO_MEMBERS[1], build_observed_member(3, None)), AwaitMembers
    )


def test_bootstrap_starts_the_next_member_without_a_leader_if_an_election_needs_that_member() -> None:
    assert decide(v0_1.load_v0_1_observation("one-alone").members[0]) == Scale(2)
    assert decide(*v0_1.load_v0_1_observation("whole").members[:2]) == Scale(3)
    assert decide(with_raft_fields(ALL_MEMBERS[0], state="Candidate", leader=None)) == Scale(2)


def test_bootstrap_repeats_an_interrupted_join() -> None:
    first = with_raft_fields(TWO_MEMBERS[0], ["data_0"], voters=(frozenset({1}),))
    action = decide(first, with_raft_fields(TWO_MEMBERS[1], ["data_0"], **NO_DATA))
    assert isinstance(action, FinishJoin) and action.member_id == 2 and first.pod
    assert action.leader_pod == first.pod.name


def test_bootstrap_is_blocked_when_the_next_member_could_not_join() -> None:
    first = with_raft_fields(TWO_MEMBERS[0], ["data_0"], state="Follower", leader=2)
    action = decide(
        first, with_raft_fields(TWO_MEMBERS[1], ["data_0"], state="Leader", leader=2, quorum_ack_ms=1)
    )
    assert isinstance(action, AwaitMembers) and action.blocked and action.reason.code == "join_blocked"


def test_bootstrap_reports_join_blocked_when_a_half_joined_member_without_data_keeps_crashing() -> None:
    joining = with_raft_fields(FIRST_MEMBER, ["metadata_0"], voters=(frozenset({1}), frozenset({1, 2})))
    starting = build_observed_member(2, None, ready=False)
    crashing = dataclasses.replace(
        starting, pod=dataclasses.replace(starting.pod, problem_code="pod_crashing")
    )
    action = decide(joining, crashing)
    assert isinstance(action, AwaitMembers) and action.blocked and action.reason.code == "join_blocked"
    assert not decide(joining, starting).blocked
    assert not decide(FIRST_MEMBER, crashing).blocked


@pytest.mark.parametrize(("seconds_running", "is_blocked"), [(None, True), (2, True), (60, False)])
def test_bootstrap_still_reports_a_blocked_join_while_the_crash_looping_member_briefly_runs(
    seconds_running: int | None, is_blocked: bool
) -> None:
    joining = with_raft_fields(FIRST_MEMBER, ["metadata_0"], voters=(frozenset({1}), frozenset({1, 2})))
    newest = build_observed_member(2, None, ready=False)
    pod = dataclasses.replace(newest.pod, restart_count=4, container_running=False, started_at="")
    if seconds_running is not None:
        start = time.gmtime(build_cluster_observation([joining]).timestamp - seconds_running)
        pod = dataclasses.replace(pod, container_running=True, started_at=time.strftime("%FT%TZ", start))
    assert decide(joining, dataclasses.replace(newest, pod=pod)).blocked == is_blocked


def test_bootstrap_statefulset_starts_with_one_replica_and_ends_as_the_final_statefulset() -> None:
    final = render.build_statefulset(build_cluster_spec("v0_4"), DEFAULTS, "c", {})
    first = bootstrap.build_bootstrapping_statefulset(final, None)
    assert (first["spec"]["replicas"], get_bootstrap_replica_count(first)) == (1, 3)
    assert (
        bootstrap.predict_object_after_bootstrap(first) == final
        and BOOTSTRAP_ANNOTATION not in final["metadata"]["annotations"]
    )

    assert bootstrap.build_bootstrapping_statefulset(final, final)["spec"]["replicas"] == 1
    first["spec"]["replicas"] = 2
    assert bootstrap.build_bootstrapping_statefulset(final, first)["spec"]["replicas"] == 2


def test_split_brain_guard_adds_a_dummy_last_peer_to_the_config_and_removing_it_restores_the_file() -> None:
    spec = build_cluster_spec("v0_4")
    files = config.render_config_files(spec, {}, "", None)
    guarded = bootstrap.set_split_brain_guard(spec.profile, files, True)
    assert max(config.parse_peer_addresses(spec.profile, {"data": guarded}).items()) == (
        "999",
        "127.0.0.1:1228",
    )
    assert bootstrap.set_split_brain_guard(spec.profile, guarded, False) == files

    plain, copy = render.build_config_maps(spec, files, True)
    assert bootstrap.differs_only_by_split_brain_guard(spec.profile, {"data": guarded}, copy)
    assert not bootstrap.differs_only_by_split_brain_guard(spec.profile, {"data": files}, plain)
    assert not bootstrap.differs_only_by_split_brain_guard(spec.profile, copy, copy)

    commented = {"server.toml": "# ours\n" + files["server.toml"]}
    assert bootstrap.set_split_brain_guard(spec.profile, commented, True) == commented
