# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody who may edit the cluster's namespace leaves there all that he can think of; an operator with
the documented Roles goes on with his work, and touches nothing outside it.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import threading
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease import Lease

from tests.integration.support.access import another_team, attacks
from tests.integration.support.access.attacks import Attacker
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.playbooks.backup_runs import (
    LABEL_PREFIX,
    create_backup,
    list_snapshot_contents,
)
from tests.integration.support.playbooks.expand_runs import run_expand
from tests.integration.support.playbooks.restore_runs import list_drill_leftovers, roll_back_restore
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, wait_for_condition

POD: Object = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "pc-planted", "namespace": "default"}}
POD["spec"] = {"containers": [{"name": "x", "image": "x", "securityContext": {"privileged": True}}]}


@contextlib.contextmanager
def prepared(cluster: Cluster, account: Operator) -> t.Iterator[str]:
    """A namespace for drills, with something of its owner's in it."""
    name = f"{cluster.namespace}-drill"
    kubectl("create", "namespace", name)
    kubectl("create", "configmap", "owners", "-n", name)
    account.grant_in_namespace(name, "drill")
    try:
        yield name
    finally:
        kubectl("delete", "namespace", name, "--wait=false")


@pytest.mark.long
def test_whoever_edits_the_namespace_reaches_nothing_outside_it(
    cluster: Cluster, operator: t.Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    account = operator("observe", "backup", "restore", "expand")
    attacker = Attacker(cluster, tmp_path)
    deploy_cluster(cluster)
    wait_healthy(cluster)
    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    volume = f"theirs-{cluster.namespace}"

    with another_team.temporary_released_pv(volume), prepared(cluster, account) as scratch:
        before = another_team.read_pv_spec(volume)
        attacker.plant(attacks.build_endless_lease(f"{NAME}-drill-operation"))
        with taken_meanwhile(account, cluster.namespace):
            backup = backups_survive(cluster, attacker, volume)
            no_journal_moves_a_volume(cluster, attacker, volume)
        a_drill_is_not_deceived(cluster, attacker, backup, volume, scratch)
        no_note_makes_a_pod(cluster, attacker)

        assert another_team.read_pv_spec(volume) == before
        assert not kubectl("get", "pod", "pc-planted", "-n", "default", "--ignore-not-found")
        assert kubectl("get", "configmap", "owners", "-n", scratch, "-o", "name")


@contextlib.contextmanager
def taken_meanwhile(account: Operator, namespace: str) -> t.Iterator[None]:
    """A Lease that says it lasts for ever is had after a minute, which is spent on other things."""
    had = threading.Event()

    def take() -> None:
        with Lease(Kube({"kubeconfig": account.kubeconfig}), namespace, f"{NAME}-drill", "drill"):
            had.set()

    thread = threading.Thread(target=take)
    thread.start()
    yield
    thread.join()
    assert had.is_set()


def backups_survive(cluster: Cluster, attacker: Attacker, volume: str) -> str:
    """A good backup is made among pods that answer for its Jobs, and costs no older one its snapshot."""
    first = create_backup(cluster)["id"]
    kept = {o["metadata"]["uid"] for o in list_snapshot_contents(cluster)}
    attacker.kubectl(
        "label", "cm", f"{NAME}-b-{first}", f"{LABEL_PREFIX}/backup-state=unfinished", "--overwrite"
    )
    like_ours = f"{NAME}-b-{attacks.FAKE_BACKUP_ID}-source"
    labels = {f"{LABEL_PREFIX}/set": NAME, f"{LABEL_PREFIX}/backup": attacks.FAKE_BACKUP_ID}
    attacker.plant(attacks.build_forged_pvc(like_ours, volume, labels))

    with attacker.impersonate_job_pods() as answered:
        second = create_backup(cluster)
    assert answered and second["level"] == 2
    assert second["cleaned"] == [f"PersistentVolumeClaim/{like_ours}"]
    after = {o["metadata"]["uid"]: o["spec"]["deletionPolicy"] for o in list_snapshot_contents(cluster)}
    assert kept < after.keys() and set(after.values()) == {"Retain"}
    return str(second["id"])


def no_journal_moves_a_volume(cluster: Cluster, attacker: Attacker, volume: str) -> None:
    """A restore that was never begun is not undone."""
    attacker.plant(attacks.build_forged_journal(cluster.namespace, new={"0": volume}))
    assert roll_back_restore(cluster, attacks.FAKE_BACKUP_ID).failure()["reason"] in (
        "journal_unproven",
        "volume_foreign",
    )
    attacker.kubectl("delete", "configmap", f"{NAME}-restore")


def a_drill_is_not_deceived(
    cluster: Cluster, attacker: Attacker, backup: str, volume: str, scratch: str
) -> None:
    """Neither by a claim with its labels nor by other words for the files that name a member."""
    labels = {f"{LABEL_PREFIX}/set": NAME, f"{LABEL_PREFIX}/drill": cluster.namespace}
    names = {"raft.metadata": "id = 9", "config.node.conf": "id = 9"}
    attacker.plant(
        attacks.build_forged_pvc(f"{NAME}-b-{attacks.FAKE_BACKUP_ID}-d0", volume, labels),
        *(attacks.build_config_map(f"{NAME}-b-{backup}-i{ordinal}", names) for ordinal in range(3)),
    )
    run = cluster.play("drill", pc_backup_id=backup, pc_drill_namespace=scratch)
    assert run.exit_code == 0 and run.last_result("pc_drill")["scratch"] == scratch, run.output
    wait_for_condition(lambda: list_drill_leftovers(cluster) == [], "all of it is gone")


def no_note_makes_a_pod(cluster: Cluster, attacker: Attacker) -> None:
    """Where the set is gone, what a note says of it is made only if it is that set."""
    live = cluster.get("statefulset", NAME)
    attacker.kubectl("delete", "statefulset", NAME, "--cascade=orphan")
    note = {"uid": live["metadata"]["uid"], "managers": [], "set": json.dumps(POD)}
    attacker.plant(attacks.build_config_map(f"{NAME}-recreate", note))
    assert run_expand(cluster, "1Gi").failure()["reason"] == "recreate_pending"
