# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is deployed says of which generation it is: nobody has to name it again, or may name another."""

from __future__ import annotations

from testbed.settings import PAUSE_IMAGE
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl
from tests.messages import mentions

PROFILE, IMAGE, _GROUPS = GENERATIONS[-1]
NOTE = "placement-center.robustmq.io/profile"


def annotate(cluster: Cluster, change: str) -> None:
    words = ("--overwrite", f"{NOTE}{change}", "-n", cluster.namespace)
    kubectl("annotate", "statefulset", NAME, *words)


def pods(cluster: Cluster) -> dict[str, str]:
    return {p["metadata"]["name"]: p["metadata"]["uid"] for p in cluster.get("pod")["items"]}


def looked(cluster: Cluster, **options: str) -> Object:
    """One look, which fails where the cluster is not healthy."""
    return cluster.run_module("pc_health", must_pass=True, **options)


def test_it_is_named_once_and_read_from_the_cluster_afterwards(cluster: Cluster) -> None:
    run = cluster.play("deploy", pc_profile=PROFILE, pc_image=IMAGE)
    assert run.exit_code == 0, run.output
    members = pods(cluster)
    found = looked(cluster)
    assert found["profile"] == PROFILE and found["healthy"], found
    assert looked(cluster, profile=PROFILE)["requests"] == found["requests"], "to find it out costs nothing"

    refused = cluster.play("status", pc_profile="contract").failure()
    assert refused["reason"] == "profile_differs" and mentions(refused["msg"], PROFILE), refused
    before = cluster.read_resource_versions()
    refused = cluster.play("deploy", pc_profile="v0_1", pc_image=IMAGE).failure()
    assert refused["reason"] == "profile_differs" and cluster.read_resource_versions() == before, refused

    annotate(cluster, "=production")
    assert looked(cluster)["reason"] == "profile_unknown"
    annotate(cluster, "-")  # as a release before this one has left it
    assert looked(cluster)["profile"] == PROFILE, "its members' command says it too"
    assert cluster.play("history").exit_code == 0

    again = cluster.play("deploy", pc_image=IMAGE)
    assert again.exit_code == 0 and pods(cluster) == members, again.output
    assert cluster.get("statefulset", NAME)["metadata"]["annotations"][NOTE] == PROFILE
    before = cluster.read_resource_versions()
    last = cluster.play("deploy", pc_image=IMAGE)
    assert last.changed == 0 and cluster.read_resource_versions() == before, last.output


def test_a_first_deployment_with_the_wrong_one_is_corrected_by_the_next(cluster: Cluster) -> None:
    """No server runs, because the pause image has none. `test_first_start.py` has the other case."""
    wrong = cluster.play("deploy", pc_profile="contract", pc_image=PAUSE_IMAGE, pc_wait_patience=5)
    assert wrong.exit_code, wrong.output
    run = cluster.play("deploy", pc_profile=PROFILE, pc_image=IMAGE)
    assert run.exit_code == 0, run.output
    assert looked(cluster)["profile"] == PROFILE
