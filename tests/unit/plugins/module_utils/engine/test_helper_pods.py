# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shared wait for helper pods, and how each of its users reports a pod that does not get far enough."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Refused,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Clock, Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.verification import (
    VolumeCopyVerifier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.pods.helper_pods import (
    poll_pods,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.pull import (
    pre_pull_image,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

from ..contract import CONTRACT_SET

Object = dict[str, t.Any]
PROFILE = PROFILES["contract"]


def build_pod(phase: str, state: Object) -> Object:
    container = {"name": PROFILE.container_name, "image": "i:1"}
    return {
        "metadata": {"name": "p", "namespace": "n", "uid": "u"},
        "spec": {"containers": [container]},
        "status": {"phase": phase, "containerStatuses": [{**container, "state": state}]},
    }


def build_kube(*pods: Object) -> mock.Mock:
    kube = mock.create_autospec(Kube, instance=True)
    kube.list_objects.side_effect = lambda kind, *_args, **_options: ObjectList(
        list(pods) if kind == "Pod" else [], "1"
    )
    kube.get.return_value, kube.read_pod_log.return_value = None, "cannot open the database"
    kube.pod_router = mock.Mock(**{"routes.list_unreachable_pods.return_value": {}})
    return t.cast(mock.Mock, kube)


def inspect_copy(*pods: Object) -> object:
    observer = SimpleNamespace(
        kube=build_kube(*pods),
        namespace="n",
        name="pc",
        profile=PROFILE,
        read_raft_status=lambda _pod: ({}, ProbeResult(False, "port_closed")),
    )
    verifier = VolumeCopyVerifier(t.cast(t.Any, observer), {}, Waiter(0.01))
    with mock.patch.object(VolumeCopyVerifier, "apply_network_policy"):
        return verifier.inspect_copy(CONTRACT_SET, 0, "claim", "p", {})


def test_watch_runs_only_between_two_reads_and_starts_at_the_earlier_read() -> None:
    kube = build_kube()
    kube.list_objects.side_effect = [ObjectList([], "1"), ObjectList([], "2")]
    assert list(poll_pods(kube, "n", range(2), "p", watch_seconds=0.5)) == [[], []]
    read = mock.call.list_objects("Pod", "n", "", "metadata.name=p")
    assert kube.mock_calls == [read, mock.call.wait_for_change("Pod", "n", "1", 0.5, "p"), read]


def test_wait_outlasts_an_outage_of_the_api_server_only_with_retry() -> None:
    kube, waiter = build_kube(), Waiter(5, clock=Clock(pause=lambda _seconds: None))
    kube.list_objects.side_effect = [Unreachable("down"), Unreachable("down"), ObjectList([], "1")]
    with pytest.raises(Unreachable):
        next(poll_pods(kube, "n", range(1)))
    assert list(poll_pods(kube, "n", range(1), retry=waiter.retry)) == [[]]


@pytest.mark.parametrize(
    ("pods", "reason", "fact"),
    [
        ([], "mover_killed", "deleted"),
        ([build_pod("Running", {"running": {}})], "copy_does_not_open", "port_closed"),
        ([build_pod("Failed", {"terminated": {"exitCode": 1}})], "copy_does_not_open", "database"),
    ],
)
def test_verification_fails_if_its_pod_is_deleted_or_the_server_does_not_answer(
    pods: list[Object], reason: str, fact: str
) -> None:
    with pytest.raises(Refused) as refused:
        inspect_copy(*pods)
    assert refused.value.reason == reason and mentions(refused.value, fact)


def test_verification_names_a_crash_with_its_signal_and_does_not_blame_the_copy() -> None:
    assert mentions(inspect_copy(build_pod("Failed", {"terminated": {"exitCode": 139}})), "SIGSEGV", "139")


def test_verification_returns_a_message_if_its_pod_never_starts() -> None:
    pod = build_pod("Pending", {"waiting": {"reason": "ErrImagePull", "message": "no such host"}})
    assert mentions(inspect_copy(pod), "no such host")


@pytest.mark.parametrize(("pods", "fact"), [([], "deleted"), ([build_pod("Pending", {})], "Timed out")])
def test_pre_pull_fails_if_its_pod_is_deleted_or_never_starts(pods: list[Object], fact: str) -> None:
    kube = build_kube(*pods)
    kube.create.return_value = build_pod("Pending", {})
    statefulset = {**CONTRACT_SET, "metadata": {**CONTRACT_SET["metadata"], "uid": "s"}}
    with pytest.raises(Refused) as refused:
        pre_pull_image(kube, PROFILE, statefulset, "i:2", ["node-a"], 0.01, lambda _line: None)
    assert refused.value.reason == "image_not_brought" and mentions(refused.value, fact, "node-a")
