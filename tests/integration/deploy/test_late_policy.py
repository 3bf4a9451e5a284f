# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A joining member forms no second cluster if the network plugin admits its new pod late."""

import contextlib
import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.integration.membership.support import assert_member_count, deploy_generation
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.volume_guard import list_permitted_pods

pytestmark = pytest.mark.long


@contextlib.contextmanager
def keep_out(cluster, pod):
    """Leave a pod out of the members' NetworkPolicy, as a plugin does that has not seen the pod yet."""

    def set_expressions(expressions):
        # A member is admitted both as a peer and as a client.
        paths = (f"/spec/ingress/0/from/{index}/podSelector/matchExpressions" for index in (0, 1))
        patch = json.dumps([{"op": "add", "path": path, "value": expressions} for path in paths])
        kubectl("patch", "networkpolicy", NAME, "-n", cluster.namespace, "--type=json", "-p", patch)

    set_expressions([{"key": "statefulset.kubernetes.io/pod-name", "operator": "NotIn", "values": [pod]}])
    try:
        yield
    finally:
        set_expressions([])


def test_replaced_member_waits_until_its_peers_admit_it(cluster):
    members, pod = deploy_generation(cluster, "v0_4"), f"{NAME}-3"
    options = {"pc_ordinal": 3, "pc_discard": pod, "pc_fill": "join"}
    with ThreadPoolExecutor() as pool:
        run = pool.submit(members.play, "replace_member", **options)
        wait_until(lambda: all(3 not in each for each in members.read_voters(1).values()), seconds=180)
        with keep_out(members, pod):
            wait_until(lambda: list_permitted_pods(members), seconds=120)
            time.sleep(10)
            assert "waiting until one of these peers" in kubectl("logs", pod, "-n", members.namespace)
        assert run.result().exit_code == 0, run.result().output
    assert_member_count(members, 3)


def test_first_start_without_the_volume_guard_restarts_a_member_that_has_bootstrapped_alone(cluster):
    statefulset = {key: QUICK_VARIABLES[f"pc_{key}"] for key in ("probes", "resources", "storage_size")}
    options = {"profile": "contract", "storage": {}, "config": {}, "statefulset": statefulset}
    assert cluster.run_module("pc_apply", wait_timeout=0, **options)["bootstrapping"]
    pod = f"{NAME}-1"
    with keep_out(cluster, pod):
        wait_until(
            lambda: cluster.run_module("pc_apply", wait_timeout=1) and cluster.find("pod", pod), seconds=120
        )
        logs = ("logs", pod, "-n", cluster.namespace)
        wait_until(lambda: "no cluster found" in kubectl(*logs, check=False), seconds=120)
    volume = cluster.get("pvc", f"data-{pod}")["spec"]["volumeName"]

    result = cluster.run_module("pc_apply", wait_timeout=240)
    assert not result.get("failed") and not result["bootstrapping"], result
    assert cluster.run_module("pc_health")["healthy"]
    assert cluster.get("pvc", f"data-{pod}")["spec"]["volumeName"] != volume
    wait_until(lambda: not kubectl("get", "pv", volume, "--ignore-not-found"), seconds=60)
