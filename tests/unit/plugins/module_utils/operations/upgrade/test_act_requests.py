# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Following a member's restart takes few API requests, and still notices what needs a new decision."""

from __future__ import annotations

import typing as t
from dataclasses import replace
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import observe
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    HealthLimits,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Observation,
    Reason,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.loop import Iteration
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    Stability,
    Wait,
    update_stability,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import (
    act,
    restart_watch,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    RaisePartition,
    ReplacePod,
    RestoreStrategy,
    UpgradeState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.contexts import build_context

from .test_decide import CRASHING, UNREADY, UPGRADE_OPTIONS, observe_rollout

LAGGING = {**UNREADY, "raft": {"last_log": 50, "applied": 50}}
SILENT = {**UNREADY, "raft": None}
NEW_VERSION = {"resource_version": "8"}
READY = observe_rollout("aab", 2, spec=NEW_VERSION)


class ScriptedCluster:
    """An API client and a simulated clock. ``states`` maps a second to the cluster's state from then on."""

    def __init__(self, states: dict[int, Observation]) -> None:
        self.states = states
        self.seconds = 0.0
        self.requests: list[str] = []

    @property
    def version(self) -> int:
        return max(second for second in self.states if second <= self.seconds)

    @property
    def state(self) -> Observation:
        return self.states[self.version]

    def now(self) -> float:
        return self.seconds

    monotonic = now

    def sleep(self, seconds: float) -> None:
        self.seconds += seconds

    def wait_for_change(self, _kind: str, _namespace: str, version: str, timeout_seconds: float) -> None:
        self.requests.append("watch")
        changes = [max(second, self.seconds) for second in self.states if second > int(version or 0)]
        self.seconds = min([self.seconds + timeout_seconds, *changes])

    def get(self, kind: str, *_name: str) -> None:
        self.requests.append(kind)

    def list_objects(self, kind: str, _namespace: str) -> ObjectList:
        self.requests.append(kind)
        return ObjectList([], str(self.version))


class ScriptedObserver(observe.Observer):
    """An Observer that takes the parsed answers from a ScriptedCluster."""

    kube: t.Any

    def _parse_statefulset(self, statefulset: t.Any) -> t.Any:
        return self.kube.state.sts

    def _build_pod_views(self, owned_pods: t.Any, ordinals: t.Any) -> t.Any:
        return {member.ordinal: member.pod for member in self.kube.state.members}

    def read_raft_status(self, pod_name: str, timeout_seconds: float | None = None) -> t.Any:
        self.kube.requests.append(pod_name)
        member = self.kube.state.members[int(pod_name[-1])]
        return member.raft, member.raft_error


def follow_restart(states: dict[int, Observation]) -> tuple[ScriptedCluster, Stability]:
    """Follow the restart of member 2 until the next full observation is due."""
    cluster: t.Any = ScriptedCluster(states)
    observer = ScriptedObserver(cluster, "ns", "pc", PROFILES["contract"])
    watch = restart_watch.RestartWatch(build_context(cluster), observer, HealthLimits(), mock.Mock())
    health = evaluate_health(states[0], HealthLimits())
    state = UpgradeState(states[0], health, update_stability(Stability(), states[0], health))
    with mock.patch.object(restart_watch, "time", cluster):
        return cluster, watch.wait(Iteration(state, Wait(()), False), UPGRADE_OPTIONS).state.stability


@pytest.mark.parametrize(
    "action",
    [
        ReplacePod(2, 2, "", uid="uid-2"),
        ReplacePod(2, 2, ""),
        RaisePartition(3, Reason("lagging", "")),
        RestoreStrategy(0),
    ],
    ids=["delete a pod", "lower the partition", "raise the partition", "restore the strategy"],
)
def test_each_upgrade_action_patches_the_statefulset_first_with_its_version_as_a_precondition(
    action: ReplacePod | RaisePartition | RestoreStrategy,
) -> None:
    kube, observation = mock.Mock(), observe_rollout("aaa", spec=NEW_VERSION)
    assert observation.sts
    act.UpdateExecutor(build_context(kube), mock.Mock(), "rolling").apply(action, observation.sts)
    assert kube.method_calls[0] == mock.call.merge_patch("StatefulSet", "ns", "pc", mock.ANY)
    assert [call.args[3]["metadata"]["resourceVersion"] for call in kube.merge_patch.call_args_list] == ["8"]


def test_polling_an_unchanged_restarting_member_takes_two_api_requests() -> None:
    cluster, _stability = follow_restart({0: observe_rollout("aab", 2, m2=LAGGING)})
    assert cluster.requests == ["StatefulSet", "pc-2"] * 18
    assert cluster.seconds == pytest.approx(restart_watch.FULL_OBSERVATION_SECONDS, abs=0.2)


def test_upgrade_watches_instead_of_polling_a_restarted_member_that_has_caught_up_with_the_leader() -> None:
    cluster, _stability = follow_restart({0: observe_rollout("aab", 2, m2=UNREADY), 9: READY})
    assert cluster.requests == ["watch", "StatefulSet"]


def test_pod_event_that_changes_nothing_neither_ends_the_wait_for_a_member_nor_reads_its_raft_status() -> (
    None
):
    caught_up = observe_rollout("aab", 2, m2=UNREADY)
    cluster, _stability = follow_restart({0: caught_up, 1: caught_up, 9: READY})
    assert 9 < cluster.seconds < 10
    assert set(cluster.requests) == {"watch", "StatefulSet", "Pod"}


@pytest.mark.parametrize("leader, queried", [(1, {"pc-0", "pc-2"}), (2, {"pc-0", "pc-1", "pc-2"})])
def test_catch_up_target_of_a_restarted_member_is_the_latest_log_index_of_the_current_leader(
    leader: int, queried: set[str]
) -> None:
    ahead = {"raft": {"last_log": 400, "applied": 400}}
    cluster, stability = follow_restart(
        {
            0: observe_rollout("aab", 2, m2=SILENT),
            3: observe_rollout("aab", 2, leader=leader, m0=ahead, m1=ahead, m2=LAGGING),
        }
    )
    assert stability.catch_up_targets[2, "uid-2", 0, "g"] == 400
    assert {request for request in cluster.requests if request.startswith("pc-")} == queried


CHANGES = {
    "the member is Ready": READY,
    "the member crashes": observe_rollout("aab", 2, m2=CRASHING),
    "another member is not Ready": observe_rollout("aab", 2, m2=LAGGING, m1=UNREADY, spec=NEW_VERSION),
    "the partition is lowered": observe_rollout("aab", 0, m2=LAGGING, spec=NEW_VERSION),
    "the StatefulSet is deleted": replace(observe_rollout("aab", 2, m2=LAGGING), sts=None),
}


@pytest.mark.parametrize("member", [SILENT, LAGGING, UNREADY], ids=["silent", "lagging", "caught up"])
@pytest.mark.parametrize("changed", CHANGES.values(), ids=list(CHANGES))
def test_wait_for_a_restarted_member_ends_within_a_second_of_a_pod_health_or_statefulset_change(
    member: dict[str, t.Any], changed: Observation
) -> None:
    cluster, _stability = follow_restart({0: observe_rollout("aab", 2, m2=member), 4: changed})
    assert 4 < cluster.seconds <= 5
