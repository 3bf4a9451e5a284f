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

from tests.integration.support.cluster import ready_since
from tests.integration.support.eventually import wait_until
from tests.real.support.members import QUICK_VARIABLES, RealCluster

from .conftest import RecordFigure

USER = 23456  # neither the image's own nor the collection's default


@pytest.mark.core
def test_members_start_one_after_the_other_and_a_second_deploy_writes_nothing(
    fresh: RealCluster, row: RecordFigure
) -> None:
    start = time.monotonic()
    run = fresh.play_successfully("deploy", pc_user=USER)
    row("proven after", f"{time.monotonic() - start:.1f} s")
    pods = fresh.list_member_pods()
    for before, after in pairwise(pods):
        assert datetime.fromisoformat(after["metadata"]["creationTimestamp"]) >= ready_since(before)
    assert all(p["spec"]["securityContext"]["runAsUser"] == USER for p in pods)
    assert all(c["restartCount"] == 0 for p in pods for c in p["status"]["containerStatuses"])
    health = run.last_result("pc_health")
    assert health["healthy"] and health["restart_safe"] == list(fresh.ordinals)
    for ordinal in fresh.ordinals:
        assert set(map(tuple, fresh.read_voters(ordinal).values())) == {(1, 2, 3)}
    fresh.write_key("told", "to all")
    wait_until(
        lambda: [fresh.list_values(o, "told") for o in fresh.ordinals],
        lambda found: found == [["to all"]] * 3,
    )
    written = fresh.read_resource_versions()
    again = fresh.play_successfully("deploy", pc_user=USER)
    assert again.changed == 0 and fresh.read_resource_versions() == written, again.output


def test_it_is_deployed_with_the_defaults_of_its_profile_alone(fresh: RealCluster, row: RecordFigure) -> None:
    """Probes, resources and sizes are those that nobody has named; the node of a build server is small, so
    only what it asks for is not.
    """
    start = time.monotonic()
    small = {"pc_resources": {**QUICK_VARIABLES["pc_resources"], "limits": {"memory": "1Gi", "cpu": "1000m"}}}
    run = fresh.play_successfully("deploy", quick=False, **small)
    assert run.last_result("pc_health")["healthy"]
    row("proven after", f"{time.monotonic() - start:.1f} s")
    assert fresh.play_successfully("deploy", quick=False, **small).changed == 0


def test_a_login_with_the_password_of_the_makers_template_is_refused(cluster: RealCluster) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has no administrator")
    for pod in cluster.list_member_pods():
        said = login(str(pod["status"]["podIP"]), "admin", "admin")
        assert "token" not in said, said


def login(address: str, user: str, password: str) -> str:
    """What a member's HTTP port answers to a login, whatever its status."""
    body = json.dumps({"username": user, "password": password}).encode()
    asked = urllib.request.Request(
        f"http://{address}:58080/api/v1/login", body, {"Content-Type": "application/json"}
    )
    try:
        with urllib.request.urlopen(asked, timeout=5) as answer:
            return str(answer.read().decode())
    except urllib.error.HTTPError as refused:
        return refused.read().decode()
