# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A first deployment forms only one raft cluster, whatever crashes, and ``deploy`` alone can correct it."""

from __future__ import annotations

import contextlib
import os
import random
import signal
import time
import typing as t
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import member_processes
from tests.integration.support.members.faults import reject_outgoing_connections, suspend_members
from tests.integration.support.services.admission import build_json_patch, mutate_new_pods

PUBLISHED_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"
CONTRACT_IMAGE = "robustmq/placement-center:0.3.0"
BOOTSTRAP_ANNOTATION = "placement-center.robustmq.io/bootstrap"
ROUNDS = int(os.environ.get("ROUNDS", "20"))


def read_replicas(cluster: Cluster) -> int:
    return int(cluster.find("statefulset", NAME).get("spec", {}).get("replicas", 0))


def read_voters(cluster: Cluster, ordinal: int) -> set[int]:
    """Return the voters that a member knows in any group; empty if it does not answer."""
    with contextlib.suppress(OSError, ValueError, KeyError, AssertionError):
        configs = [
            group["membership_config"]["membership"]["configs"]
            for group in cluster.read_raft_metrics(ordinal).values()
        ]
        return {voter for each in configs for config in each for voter in config}
    return set()


def assert_bootstrap_complete(cluster: Cluster, ordinals: Iterable[int]) -> None:
    statefulset = cluster.get("statefulset", NAME)
    assert (
        BOOTSTRAP_ANNOTATION not in statefulset["metadata"]["annotations"]
        and statefulset["spec"]["replicas"] == 3
    )
    (volume,) = [each for each in statefulset["spec"]["template"]["spec"]["volumes"] if "configMap" in each]
    mounted = cluster.get("configmap", volume["configMap"]["name"])
    assert mounted["immutable"] and mounted["data"] == cluster.get("configmap", f"{NAME}-config")["data"]
    assert all(read_voters(cluster, ordinal) == {1, 2, 3} for ordinal in ordinals)


@contextlib.contextmanager
def make_image_unavailable(cluster: Cluster, image: str) -> Iterator[None]:
    """In this namespace's new pods, replace the image with an image that the node lacks and may not pull."""
    changes = {"image": "unavailable:1", "imagePullPolicy": "Never"}
    patches = ", ".join(
        f'JSONPatch{{op: "add", path: "/spec/containers/0/{key}", value: "{value}"}}'
        for key, value in changes.items()
    )
    probe = ("run", "probe", f"--image={image}", "--dry-run=server", "-o", "yaml", "-n", cluster.namespace)
    has_image = f'object.spec.containers[0].image == "{image}"'
    with mutate_new_pods(cluster.namespace, build_json_patch(patches), has_image):
        wait_until(lambda: "unavailable:1" in kubectl(*probe, check=False), seconds=30)
        yield


@pytest.mark.core
def test_first_deploy_with_an_unavailable_image_succeeds_with_another_image(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    namespace = cluster.namespace
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator("operator").kubeconfig
    with make_image_unavailable(cluster, CONTRACT_IMAGE):
        quick = {"pc_wait_patience": 3, "pc_evidence": False}
        assert cluster.play("deploy", **quick).failure()["reason"] == "pod_image"
        assert not cluster.find("statefulset", NAME), "the NetworkPolicy's test needs the image first"

        quick["pc_network_policy"] = False
        assert cluster.play("deploy", **quick).failure()["reason"] == "pod_image"
        old_pvc = cluster.get("pvc", f"data-{NAME}-0")["metadata"]["uid"]

        # A correction that does not help must not make the next one impossible.
        time.sleep(4)
        assert cluster.play("deploy", pc_env={"A": "b"}, **quick).failure()["reason"] == "pod_image"

        variables = {"pc_image": PUBLISHED_IMAGE}
        before = Cluster(namespace).read_resource_versions()
        plan = cluster.play("deploy", "--check", **variables)
        assert plan.exit_code == 0 and Cluster(namespace).read_resource_versions() == before, plan.output
        run = cluster.play("deploy", **variables)

    assert run.exit_code == 0, run.output
    assert [pod["metadata"]["name"] for pod in cluster.get("pod")["items"]] == [
        f"{NAME}-{i}" for i in (1, 2, 3)
    ]
    assert cluster.get("pvc", f"data-{NAME}-0")["metadata"]["uid"] == old_pvc
    assert_bootstrap_complete(cluster, (1, 2, 3))
    assert cluster.play("deploy", **variables).changed == 0

    health = cluster.run_module("pc_health")
    assert health["healthy"] and health["broker"] == next(
        each["broker"] for each in run.tasks if "broker" in each
    )
    assert health["broker"]["client_labels"] == {"app": "robustmq"}
    assert list(health["broker"]["meta_addrs"]) == ["1", "2", "3"]
    assert health["broker"]["summary"] in [line["text"] for line in health["screen"]]
    assert health["broker"]["summary"] in run.output


def test_second_deploy_fixes_a_crashing_first_member_but_rejects_an_image_of_another_server_profile(
    cluster: Cluster,
) -> None:
    crashing = {"REFERENCE_FAULT": "exit_at_start"}
    failure = cluster.play("deploy", pc_env=crashing, pc_wait_patience=3, pc_evidence=False).failure()
    assert failure["reason"] == "pod_crashing" and read_replicas(cluster) == 1

    template = cluster.get("statefulset", NAME)["spec"]["template"]
    assert cluster.play("deploy", pc_image=PUBLISHED_IMAGE).failure()["reason"] == "profile_differs"
    assert cluster.get("statefulset", NAME)["spec"]["template"] == template

    run = cluster.play("deploy")
    assert run.exit_code == 0, run.output
    assert_bootstrap_complete(cluster, (0, 1, 2))


def apply_members(cluster: Cluster, env: Object, **options: t.Any) -> Object:
    members = {
        "image": PUBLISHED_IMAGE,
        "env": env,
        "probes": QUICK_VARIABLES["pc_probes"],
        "resources": QUICK_VARIABLES["pc_resources"],
        "storage_size": QUICK_VARIABLES["pc_storage_size"],
    }
    return cluster.run_module("pc_apply", statefulset=members, **options)


@pytest.mark.core
def test_joining_member_that_reaches_no_peer_does_not_bootstrap_even_with_no_playbook_running(
    cluster: Cluster,
) -> None:
    assert not cluster.run_module("pc_apply", profile="v0_4", storage={}, config={}).get("failed")
    slow = {"REFERENCE_FAULT": "slow_start=6"}
    assert apply_members(cluster, slow, wait_timeout=0)["bootstrapping"]
    wait_until(lambda: cluster.get("statefulset", NAME)["status"].get("readyReplicas"), seconds=90)
    wait_until(lambda: read_voters(cluster, 1), seconds=30)
    assert read_replicas(cluster) == 1
    assert "bootstrap_unfinished" in [each["code"] for each in cluster.run_module("pc_health")["reasons"]]

    # A run that ends early leaves what a killed run leaves.
    wait_until(
        lambda: cluster.run_module("pc_apply", wait_timeout=1) and read_replicas(cluster) == 2, seconds=60
    )
    with suspend_members(cluster, 1):
        assert read_voters(cluster, 2) == set(), "member 2 has joined before member 1 was stopped"

        def has_exited() -> bool:
            assert read_voters(cluster, 2) == set()
            statuses = cluster.find("pod", f"{NAME}-2").get("status", {}).get("containerStatuses", [])
            return any(each["restartCount"] for each in statuses)

        wait_until(has_exited, seconds=90)

    result = apply_members(cluster, slow, wait_timeout=180, wait_patience=60)
    assert not result.get("failed") and not result["bootstrapping"], result
    assert_bootstrap_complete(cluster, (1, 2, 3))


def test_member_killed_while_joining_causes_join_blocked_and_the_advised_destroy_and_deploy_fix_it(
    cluster: Cluster,
) -> None:
    assert apply_members(cluster, {}, storage={}, config={}, wait_timeout=0)["bootstrapping"]
    wait_until(lambda: read_voters(cluster, 1), seconds=90)
    with reject_outgoing_connections(cluster, 1, 1228):  # so member 2 receives no data
        wait_until(
            lambda: cluster.run_module("pc_apply", wait_timeout=1) and read_replicas(cluster) == 2, seconds=60
        )
        wait_until(lambda: 2 in read_voters(cluster, 1), seconds=90)
        os.kill(member_processes.wait_for_server_pid(cluster, 2), signal.SIGKILL)
        blocked = apply_members(cluster, {}, wait_timeout=180, wait_patience=3)
    assert blocked["reason"] == "join_blocked" and "pc_destroy_claims" in blocked["hint"], blocked

    assert cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True).exit_code == 0
    run = cluster.play("deploy", pc_image=PUBLISHED_IMAGE)
    assert run.exit_code == 0, run.output
    assert_bootstrap_complete(cluster, (1, 2, 3))


def test_unfinished_bootstrap_continues_on_the_volumes_that_destroy_kept(cluster: Cluster) -> None:
    assert apply_members(cluster, {}, storage={}, config={}, wait_timeout=0)["bootstrapping"]
    wait_until(lambda: read_voters(cluster, 1), seconds=90)
    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0
    run = cluster.play("deploy", pc_image=PUBLISHED_IMAGE)
    assert run.exit_code == 0, run.output
    assert_bootstrap_complete(cluster, (1, 2, 3))


@pytest.mark.long
@pytest.mark.parametrize("seed", range(ROUNDS))
def test_a_first_member_that_crashes_at_a_random_moment_never_leads_to_two_clusters(
    cluster: Cluster, seed: int
) -> None:
    rng = random.Random(seed)
    # The delay counts from the start of one of the members, so that every phase is hit on any machine.
    phase, delay_seconds = 1 + seed % 3, rng.uniform(0, 5)

    def crash() -> None:
        wait_until(
            lambda: read_replicas(cluster) >= phase and cluster.find("pod", f"{NAME}-{phase}"), seconds=180
        )
        member_processes.wait_for_server_pid(cluster, 1, seconds=120)
        time.sleep(delay_seconds)
        pid = None
        for _crash in range(rng.choice((1, 2))):  # after a second crash the kubelet waits ten seconds
            pid = member_processes.wait_for_server_pid(cluster, 1, other_than=pid, seconds=60)
            os.kill(pid, signal.SIGKILL)

    options = {"pc_image": PUBLISHED_IMAGE, "pc_evidence": False, "pc_wait_patience": 45}
    with ThreadPoolExecutor() as pool:
        crash_future = pool.submit(crash)
        deploy_future = pool.submit(cluster.play, "deploy", **options)
        while not deploy_future.done():
            for ordinal in (2, 3):
                known = read_voters(cluster, ordinal)
                assert not known or 1 in known, f"member {ordinal} has bootstrapped a second cluster: {known}"
            time.sleep(0.5)
        crash_future.result()

    run = deploy_future.result()
    # A crash can leave the groups with different leaders, or a join that cannot be repeated.
    if run.exit_code:
        assert run.failure()["reason"] == "join_blocked", run.output
        first, second = read_voters(cluster, 1), read_voters(cluster, 2)
        assert 1 in first and (not second or first >= second >= {1})
        print("one cluster, but the first start is blocked")
    else:
        wait_until(lambda: read_voters(cluster, 1), seconds=60)
        assert_bootstrap_complete(cluster, (1, 2, 3))
