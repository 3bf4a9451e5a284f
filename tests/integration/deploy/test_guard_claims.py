# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A claim that somebody deletes while every member is down never leads to a member that starts empty; and the
way out of it.
"""

from __future__ import annotations

import json
import time
import typing as t

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.replace_runs import find_member_pvc, run_replace
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.playbooks.upgrade_runs import (
    list_unready_members,
    read_pod_uid,
    wait_for_condition,
)

GUARD = "placement-center.robustmq.io/guard"
ON = {"pc_guard_claims": True}
CLAIM = f"data-{NAME}-0"


def guarded(cluster: Cluster) -> list[bool]:
    return [GUARD in find_member_pvc(cluster, o)["metadata"]["finalizers"] for o in range(3)]


def scaled(cluster: Cluster, start: int, replicas: int) -> None:
    patch = json.dumps({"spec": {"ordinals": {"start": start}, "replicas": replicas}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "-p", patch)


def pods(cluster: Cluster) -> list[str]:
    return [p["metadata"]["name"] for p in cluster.get("pods")["items"]]


def serve(cluster: Cluster, *ordinals: int) -> bool:
    """Exactly these members are there, and they are Ready."""
    names = [f"{NAME}-{o}" for o in ordinals]
    return pods(cluster) == names and not set(names) & set(list_unready_members(cluster))


def have_caught_up(cluster: Cluster, *ordinals: int) -> bool:
    health = probe_health(cluster.namespace)
    has_leader = health["groups"][0]["leader"] is not None
    return has_leader and not {reason["member"] for reason in health["reasons"]} & set(ordinals)


def test_a_claim_deleted_while_all_are_down_keeps_its_member_away_until_it_is_replaced(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    kubeconfig = operator("observe", "deploy", "api-server", "replace_member", "node-statistics").kubeconfig
    cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
    first = cluster.play("deploy", **ON)
    assert first.exit_code == 0 and guarded(cluster) == [True] * 3, first.output
    written = cluster.read_resource_versions()
    again = cluster.play("deploy", **ON)
    assert again.exit_code == 0 and again.changed == 0 and cluster.read_resource_versions() == written, (
        again.output
    )
    with Writer(cluster) as writer:
        wait_for_condition(lambda: len(writer.acknowledged) > 50, "writes are acknowledged")
    old = find_member_pvc(cluster, 0)["metadata"]["uid"]
    scaled(cluster, 0, 0)
    wait_for_condition(lambda: not pods(cluster), "all members are down")
    kubectl("delete", "pvc", CLAIM, "-n", cluster.namespace, "--wait=false")
    scaled(cluster, 0, 3)
    for _moment in range(10):
        assert f"{NAME}-0" not in pods(cluster), "no member starts on an empty volume"
        time.sleep(1)
    assert (
        find_member_pvc(cluster, 0)["metadata"]["uid"] == old
        and "deletionTimestamp" in find_member_pvc(cluster, 0)["metadata"]
    )
    found = probe_health(cluster.namespace)
    (said,) = [r for r in found["reasons"] if r["code"] == "claim_terminating"]
    assert said["member"] == 0 and "guard" in said["message"] and not found["healthy"]
    off = cluster.play("deploy", "--check")
    assert [
        a["name"] for a in off.last_result("pc_apply")["actions"] if a["kind"] == "PersistentVolumeClaim"
    ] == [f"data-{NAME}-{o}" for o in (1, 2)], off.output
    scaled(cluster, 1, 2)
    wait_for_condition(lambda: serve(cluster, 1, 2), "the majority that has the data serves")
    scaled(cluster, 0, 3)
    wait_for_condition(lambda: have_caught_up(cluster, 1, 2), "both follow the new leader")
    others = [read_pod_uid(cluster, o) for o in (1, 2)]
    ended = run_replace(cluster, 0)
    assert ended.exit_code == 0, ended.output
    assert (
        find_member_pvc(cluster, 0)["metadata"]["uid"] != old
        and [read_pod_uid(cluster, o) for o in (1, 2)] == others
    )
    wait_healthy(cluster)
    assert writer.acknowledged and writer.find_lost_writes() == []
    assert guarded(cluster) == [True] * 3
    gone = cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    assert gone.exit_code == 0, gone.output
    wait_for_condition(lambda: cluster.get("pvc")["items"] == [], "the claims go although they were guarded")


@pytest.mark.long
def test_all_guarded_claims_deleted_are_let_go_by_a_restore(cluster: Cluster) -> None:
    assert cluster.play("deploy", **ON).exit_code == 0 and guarded(cluster) == [True] * 3
    with Writer(cluster) as writer:
        wait_for_condition(lambda: len(writer.acknowledged) > 50, "writes are acknowledged")
    backup = create_backup(cluster)["id"]
    old = [find_member_pvc(cluster, o)["metadata"]["uid"] for o in range(3)]
    scaled(cluster, 0, 0)
    wait_for_condition(lambda: not pods(cluster), "all members are down")
    kubectl("delete", "pvc", *(f"data-{NAME}-{o}" for o in range(3)), "-n", cluster.namespace, "--wait=false")
    scaled(cluster, 0, 3)
    time.sleep(5)
    assert pods(cluster) == [] and [find_member_pvc(cluster, o)["metadata"]["uid"] for o in range(3)] == old
    run = run_restore(cluster, backup)
    assert run.exit_code == 0, run.output
    assert not set(old) & {find_member_pvc(cluster, o)["metadata"]["uid"] for o in range(3)}
    wait_healthy(cluster)
    assert writer.acknowledged and writer.find_lost_writes() == []
    again = cluster.play("deploy", **ON)
    assert again.exit_code == 0 and guarded(cluster) == [True] * 3, again.output
