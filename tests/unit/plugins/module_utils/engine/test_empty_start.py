# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a pod counts as blocked by the volume guard, and when it gets and loses the permit."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.settings import Settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import views
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import volume_guard
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.pods.empty_start import (
    GrantPermit,
    RecreateBlockedPod,
    WithdrawPermit,
    decide_permit,
    is_blocked,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.startup import (
    bootstrap,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..cluster.test_evaluation import (
    LIMITS,
    build_cluster_observation,
    build_observed_member,
    load_recorded_observation,
)

V0_4 = PROFILES["v0_4"]
REFUSED = {"terminated": {"exitCode": 78}}
BACKOFF = {"waiting": {"reason": "CrashLoopBackOff"}}
STATUSES = {
    "new": {},
    "waits": {"state": {"running": {}}},
    "refused": {"state": REFUSED},
    "in back-off": {"state": BACKOFF, "lastState": REFUSED, "restartCount": 2},
    "running": {"state": {"running": {}}, "lastState": REFUSED, "restartCount": 1},
    "crashed": {"state": {"terminated": {"exitCode": 1}}, "lastState": REFUSED},
}
HEALTHY = load_recorded_observation("two-of-three-joined").members[:2]


def build_member(status, permit=None, ordinal=1, is_guarded=True):
    container = {
        "name": V0_4.container_name,
        "image": "server",
        "command": [Settings(["volume-guard"]).format()],
    }
    if is_guarded:
        volume_guard.add_permit_volume({}, container)
    annotations = {} if permit is None else {volume_guard.PERMIT_ANNOTATION: permit}
    pod = {
        "metadata": {"name": f"pc-{ordinal}", "uid": "uid", "annotations": annotations},
        "spec": {"containers": [container]},
        "status": {"containerStatuses": [{"name": V0_4.container_name, **STATUSES[status]}]},
    }
    return replace(build_observed_member(ordinal, None), pod=views.parse_pod(pod, V0_4.container_name))


@pytest.mark.parametrize("status", STATUSES)
def test_member_is_blocked_only_if_the_guard_ended_its_latest_start_and_it_has_no_permit(status):
    assert is_blocked(build_member(status)) == (status in ("refused", "in back-off", "running"))
    assert is_blocked(build_member(status, permit="")) == (status in ("refused", "in back-off"))
    assert not is_blocked(build_member(status, permit="true"))
    assert not is_blocked(build_member(status, is_guarded=False))  # such as the broker


@pytest.mark.parametrize(
    "member, may_start_empty, expected",
    [
        (build_member("new"), True, GrantPermit),
        (build_member("waits"), True, GrantPermit),
        (build_member("in back-off"), True, RecreateBlockedPod),
        (build_member("running"), True, RecreateBlockedPod),
        (build_member("new", is_guarded=False), True, None),
        (build_member("in back-off"), False, None),
        (build_member("in back-off", permit="true"), True, None),
        (build_member("new", permit="true"), False, WithdrawPermit),
        (replace(build_member("running", permit="true"), raft=HEALTHY[0].raft), True, WithdrawPermit),
    ],
)
def test_permit_lasts_only_until_the_server_answers(member, may_start_empty, expected):
    action = decide_permit(build_cluster_observation([member]), member, may_start_empty)
    assert (type(action) if action else None) is expected


def test_permit_names_the_members_that_answer():
    new = build_member("new", ordinal=3)
    observation = build_cluster_observation([HEALTHY[0], replace(HEALTHY[1], raft=None), new])
    (peer,) = decide_permit(observation, new, True).peers
    assert ":".join(peer.split("/")) == HEALTHY[0].raft["metadata_0"].nodes[1] and ":" not in peer


@pytest.mark.parametrize(
    "members, is_reused, is_granted",
    [
        ([build_member("new")], False, True),
        ([build_member("refused")], True, False),
        ([HEALTHY[0], build_member("refused", ordinal=2)], True, False),
        ([*HEALTHY, build_member("new", ordinal=3)], True, True),
        ([build_member("refused"), HEALTHY[1]], False, False),
    ],
    ids=["new", "first lost its data", "second lost its data", "a majority has the data", "not the newest"],
)
def test_bootstrap_permits_only_the_newest_member_and_never_replaces_an_earlier_cluster(
    members, is_reused, is_granted
):
    observation = build_cluster_observation(members)
    reused = ",".join(map(observation.sts.pvc_name, (1, 2, 3))) if is_reused else ""
    sts = replace(observation.sts, annotations={bootstrap.REUSED_PVCS_ANNOTATION: reused})
    observation = replace(observation, sts=sts)
    action = bootstrap.decide_next_action(observation, evaluation.evaluate_health(observation, LIMITS), 3)
    assert isinstance(action, GrantPermit | RecreateBlockedPod) == is_granted
