# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The default sizes of a new cluster, and the warnings and the resize of a cluster with earlier defaults."""

from __future__ import annotations

import re

import pytest
import yaml

from tests.integration.broker.support import read_broker_limit, read_pod_uids
from tests.integration.support.cluster import NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.crashes import list_memory_limits
from tests.integration.support.playbooks.releases import FIFTH, install_release
from tests.integration.support.playbooks.user import User
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.sensors import Sensors

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("default_requests")]

NO_SIZES = {"pc_stable_seconds": 1, "pc_step_timeout": 300}


def create_user(members, folder):
    return User(
        members, folder, {**NO_SIZES, "pc_profile": members.profile, "pc_image": members.server.image}
    )


def list_pvc_sizes(members):
    return [pvc["spec"]["resources"]["requests"]["storage"] for pvc in members.get("pvc")["items"]]


def run_status(user):
    """Return the run and its warnings about sizes, once the kubelet has measured all four pods."""
    run = wait_until(
        lambda: user.succeed("status"), lambda run: len(run.last_result("pc_health")["memory"]) == 4, 120
    )
    return run, [each for each in run.last_result("pc_health")["concerns"] if each["code"] == "undersized"]


def test_default_sizes_cause_no_warning_and_impossible_memory_sizes_are_rejected(members, tmp_path):
    user = create_user(members, tmp_path)
    tiny, huge = {"limits": {"memory": "128Mi"}}, {"requests": {"memory": "900Gi"}}
    user.fail("size_invalid", "deploy", pc_resources=tiny)
    assert "undersized" not in user.succeed("deploy").output
    before = members.read_resource_versions()
    user.fail("size_invalid", "upgrade", pc_resources=tiny)
    user.fail("size_invalid", "broker", pc_broker_resources=tiny)
    assert "pc_broker_resources" in user.fail("node_too_small", "broker", pc_broker_resources=huge).hint
    assert members.read_resource_versions() == before
    assert "undersized" not in user.succeed("broker").output

    run, warnings = run_status(user)
    assert not warnings and f"memory: {NAME}-1 " in run.output
    assert all(
        0 < each["used_bytes"] < each["limit_bytes"] for each in run.last_result("pc_health")["memory"]
    )
    assert members.get("pvc", f"data-{POD}")["status"]["capacity"]["storage"] == "100Gi"
    assert user.succeed("deploy").changed == user.succeed("broker").changed == 0


def test_cluster_of_0_4_0_keeps_its_limits_and_pvc_sizes_until_the_advised_values_resize_its_pods_in_place(
    members, tmp_path
):
    user = create_user(members, tmp_path)
    members.env = install_release(FIFTH, tmp_path / "release")
    user.succeed("deploy")
    user.succeed("broker")
    members.env, pods = {}, read_pod_uids(members)
    broker_limit, pvc_sizes = read_broker_limit(members), list_pvc_sizes(members)

    plans = [user.succeed(*arguments) for arguments in (["deploy"], ["upgrade", "--check"], ["broker"])]
    assert read_pod_uids(members)[POD] == pods[POD]
    pods = read_pod_uids(members)  # the members have restarted for the volume guard
    assert list_memory_limits(members) == ["1Gi"] * 3
    assert (read_broker_limit(members), list_pvc_sizes(members)) == (broker_limit, pvc_sizes)
    assert all("undersized" in run.output for run in plans[:2])

    warnings = run_status(user)[1]
    for name in ("pc_resources", "pc_broker_resources"):
        hint = next(each["next"] for each in warnings if name in each["next"])
        user.variables |= yaml.safe_load(re.search(rf"{name}: \{{.*\}}", hint)[0])
    broker = ManagedBroker(members)
    with Sensors(broker.address, broker.superuser, 40) as sensors:
        user.succeed("upgrade")
        user.succeed("broker")
        figures = sensors.measure()
    print(figures)
    assert not figures.failures + figures.disconnects + figures.new_connections.failed, figures
    assert list_memory_limits(members) == ["4Gi"] * 3 and read_pod_uids(members) == pods
    assert read_broker_limit(members) == "4Gi"
    assert not any("_resources" in each["next"] for each in run_status(user)[1])
    assert user.succeed("deploy").changed == user.succeed("broker").changed == 0
