# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deploy a real server: in order, as any numeric user, and with the profile's defaults."""

from __future__ import annotations

import json
import time
import urllib.error
import urllib.request
from datetime import datetime
from itertools import pairwise

import pytest

from tests.integration.support.cluster import get_ready_time
from tests.integration.support.eventually import wait_until
from tests.real.support.members import QUICK_VARIABLES, RealCluster

from .conftest import RecordFigure

USER = 23456  # neither the image's own nor the collection's default


@pytest.mark.core
def test_members_start_one_after_the_other_and_a_second_deploy_writes_nothing(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    started_at = time.monotonic()
    run = fresh_cluster.play_successfully("deploy", pc_user=USER)
    row("healthy after", f"{time.monotonic() - started_at:.1f} s")
    pods = fresh_cluster.list_member_pods()
    for earlier_pod, later_pod in pairwise(pods):
        assert datetime.fromisoformat(later_pod["metadata"]["creationTimestamp"]) >= get_ready_time(
            earlier_pod
        )
    assert all(p["spec"]["securityContext"]["runAsUser"] == USER for p in pods)
    assert all(c["restartCount"] == 0 for p in pods for c in p["status"]["containerStatuses"])
    health = run.last_result("pc_health")
    assert health["healthy"] and health["restart_safe"] == list(fresh_cluster.ordinals)
    for ordinal in fresh_cluster.ordinals:
        assert set(map(tuple, fresh_cluster.read_voters(ordinal).values())) == {(1, 2, 3)}
    fresh_cluster.write_key("told", "to all")
    wait_until(
        lambda: [fresh_cluster.list_values(o, "told") for o in fresh_cluster.ordinals],
        lambda values: values == [["to all"]] * 3,
    )
    versions = fresh_cluster.read_resource_versions()
    second_run = fresh_cluster.play_successfully("deploy", pc_user=USER)
    assert second_run.changed == 0 and fresh_cluster.read_resource_versions() == versions, second_run.output


def test_deploy_succeeds_with_the_profile_defaults_and_is_idempotent(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    """Probes and sizes have their defaults. Only the resources are set, because a CI node is small."""
    started_at = time.monotonic()
    small_resources = {
        "pc_resources": {**QUICK_VARIABLES["pc_resources"], "limits": {"memory": "1Gi", "cpu": "1000m"}}
    }
    run = fresh_cluster.play_successfully("deploy", quick=False, **small_resources)
    assert run.last_result("pc_health")["healthy"]
    row("healthy after", f"{time.monotonic() - started_at:.1f} s")
    assert fresh_cluster.play_successfully("deploy", quick=False, **small_resources).changed == 0


def test_login_with_the_password_of_the_upstream_template_is_refused(cluster: RealCluster) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has no administrator")
    for pod in cluster.list_member_pods():
        body = request_login(str(pod["status"]["podIP"]), "admin", "admin")
        assert "token" not in body, body


def request_login(address: str, user: str, password: str) -> str:
    """Return the body of a member's HTTP response to a login request, whatever its status code."""
    body = json.dumps({"username": user, "password": password}).encode()
    request = urllib.request.Request(
        f"http://{address}:58080/api/v1/login", body, {"Content-Type": "application/json"}
    )
    try:
        with urllib.request.urlopen(request, timeout=5) as response:
            return str(response.read().decode())
    except urllib.error.HTTPError as error:
        return error.read().decode()
