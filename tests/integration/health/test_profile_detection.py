# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The StatefulSet records its profile, so later runs need not set the profile and cannot set another."""

from __future__ import annotations

from testbed.settings import PAUSE_IMAGE
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl
from tests.support.messages import mentions

PROFILE, IMAGE, _GROUPS = GENERATIONS[-1]
PROFILE_ANNOTATION = "placement-center.robustmq.io/profile"


def change_profile_annotation(cluster: Cluster, change: str) -> None:
    arguments = ("--overwrite", f"{PROFILE_ANNOTATION}{change}", "-n", cluster.namespace)
    kubectl("annotate", "statefulset", NAME, *arguments)


def read_pod_uids(cluster: Cluster) -> dict[str, str]:
    return {p["metadata"]["name"]: p["metadata"]["uid"] for p in cluster.get("pod")["items"]}


def check_health(cluster: Cluster, **options: str) -> Object:
    """Run one health check, which fails if the cluster is not healthy, and return its result."""
    return cluster.run_module("pc_health", must_pass=True, **options)


def test_later_runs_read_the_server_profile_from_the_statefulset_and_reject_a_different_pc_profile(
    cluster: Cluster,
) -> None:
    run = cluster.play("deploy", pc_profile=PROFILE, pc_image=IMAGE)
    assert run.exit_code == 0, run.output
    pod_uids = read_pod_uids(cluster)
    health = check_health(cluster)
    assert health["profile"] == PROFILE and health["healthy"], health
    assert check_health(cluster, profile=PROFILE)["requests"] == health["requests"], (
        "detection needs no extra request"
    )

    failure = cluster.play("status", pc_profile="contract").failure()
    assert failure["reason"] == "profile_differs" and mentions(failure["msg"], PROFILE), failure
    before = cluster.read_resource_versions()
    failure = cluster.play("deploy", pc_profile="v0_1", pc_image=IMAGE).failure()
    assert failure["reason"] == "profile_differs" and cluster.read_resource_versions() == before, failure

    change_profile_annotation(cluster, "=production")
    assert check_health(cluster)["reason"] == "profile_unknown"
    change_profile_annotation(cluster, "-")  # as an earlier release left the StatefulSet
    assert check_health(cluster)["profile"] == PROFILE, "the members' command also identifies the profile"
    assert cluster.play("history").exit_code == 0

    second_deploy = cluster.play("deploy", pc_image=IMAGE)
    assert second_deploy.exit_code == 0 and read_pod_uids(cluster) == pod_uids, second_deploy.output
    assert cluster.get("statefulset", NAME)["metadata"]["annotations"][PROFILE_ANNOTATION] == PROFILE
    before = cluster.read_resource_versions()
    third_deploy = cluster.play("deploy", pc_image=IMAGE)
    assert third_deploy.changed == 0 and cluster.read_resource_versions() == before, third_deploy.output


def test_first_deploy_with_the_wrong_profile_is_corrected_by_the_next_deploy(cluster: Cluster) -> None:
    """No server runs, because the pause image has none. `test_first_start.py` has the other case."""
    wrong = cluster.play("deploy", pc_profile="contract", pc_image=PAUSE_IMAGE, pc_wait_patience=5)
    assert wrong.exit_code, wrong.output
    run = cluster.play("deploy", pc_profile=PROFILE, pc_image=IMAGE)
    assert run.exit_code == 0, run.output
    assert check_health(cluster)["profile"] == PROFILE
