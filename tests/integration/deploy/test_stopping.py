# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member of every generation stops cleanly and quickly. A server that ignores SIGTERM is sent SIGINT."""

from __future__ import annotations

import time

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl

SHORT_WAITS: Object = {"pc_stable_seconds": 1, "pc_step_timeout": 120}


def measure_stop_seconds(cluster: Cluster, ordinal: int) -> float:
    """Delete the member's pod, and return how many seconds that took."""
    start = time.monotonic()
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace, "--wait=true")
    return time.monotonic() - start


def read_stop_settings(cluster: Cluster) -> Object:
    spec = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]
    return {"grace": spec["terminationGracePeriodSeconds"], "hooks": spec["containers"][0].get("lifecycle")}


@pytest.mark.long
def test_pre_stop_hook_stops_a_server_that_ignores_sigterm_until_the_user_turns_the_hook_off(
    cluster: Cluster,
) -> None:
    variables: Object = {"pc_profile": "v0_1", "pc_image": "robustmq/placement-center:0.1.28"}
    assert cluster.play("deploy", **variables).exit_code == 0
    assert read_stop_settings(cluster) == {
        "grace": 30,
        "hooks": {"preStop": {"exec": {"command": ["/bin/sh", "-c", "kill -INT 1"]}}},
    }
    assert measure_stop_seconds(cluster, 3) < 20, "long before the grace period is over"
    assert cluster.play("deploy", **variables).changed == 0
    update = cluster.play(
        "upgrade", quick=False, pc_profile="v0_1", pc_grace_period=5, pc_pre_stop={}, **SHORT_WAITS
    )
    assert update.exit_code == 0 and read_stop_settings(cluster) == {"grace": 5, "hooks": None}, update.output
    assert measure_stop_seconds(cluster, 3) > 4, "without the handler, the entire grace period passes"
    second_deploy = cluster.play("deploy", **variables, pc_grace_period=5, pc_pre_stop={})
    assert second_deploy.exit_code == 0 and second_deploy.changed == 0, "deploy accepts the same settings"
