# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user who may edit the cluster's namespace fills it with forged objects.

An operator with the documented Roles can still run the playbooks, and they change nothing outside the
namespace.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import threading
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lease import Lease
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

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

PRIVILEGED_POD: Object = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"name": "pc-planted", "namespace": "default"},
}
PRIVILEGED_POD["spec"] = {
    "containers": [{"name": "x", "image": "x", "securityContext": {"privileged": True}}]
}


@contextlib.contextmanager
def create_drill_namespace(cluster: Cluster, account: Operator) -> Iterator[str]:
    """Yield the name of a namespace for drills that already contains a ConfigMap of its owner."""
    name = f"{cluster.namespace}-drill"
    kubectl("create", "namespace", name)
    kubectl("create", "configmap", "owners", "-n", name)
    account.grant_drill_role(name)
    try:
        yield name
    finally:
        kubectl("delete", "namespace", name, "--wait=false")


@pytest.mark.long
def test_forged_objects_in_the_namespace_make_no_playbook_change_anything_outside_the_namespace(
    cluster: Cluster, operator: Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    account = operator("operator")
    attacker = Attacker(cluster, tmp_path)
    deploy_cluster(cluster)
    wait_healthy(cluster)
    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    volume = f"theirs-{cluster.namespace}"

    with (
        another_team.temporary_released_pv(volume),
        create_drill_namespace(cluster, account) as drill_namespace,
    ):
        before = another_team.read_pv_spec(volume)
        attacker.plant(attacks.build_endless_lease(f"{NAME}-drill-operation"))
        with acquire_lease_in_background(account, cluster.namespace):
            backup = check_backups_survive(cluster, attacker, volume)
            check_forged_journal_is_rejected(cluster, attacker, volume)
        check_drill_ignores_forged_objects(cluster, attacker, backup, volume, drill_namespace)
        check_forged_state_creates_no_pod(cluster, attacker)

        assert another_team.read_pv_spec(volume) == before
        assert not kubectl("get", "pod", "pc-planted", "-n", "default", "--ignore-not-found")
        assert kubectl("get", "configmap", "owners", "-n", drill_namespace, "-o", "name")


@contextlib.contextmanager
def acquire_lease_in_background(account: Operator, namespace: str) -> Iterator[None]:
    """Assert that a Lease with an endless duration can be acquired.

    That takes a minute, so it runs in a thread while the block does other work.
    """
    acquired = threading.Event()

    def acquire() -> None:
        with Lease(Kube({"kubeconfig": account.kubeconfig}), namespace, f"{NAME}-drill", "drill"):
            acquired.set()

    thread = threading.Thread(target=acquire)
    thread.start()
    yield
    thread.join()
    assert acquired.is_set()


def check_backups_survive(cluster: Cluster, attacker: Attacker, volume: str) -> str:
    """Assert that a backup succeeds although forged pods report results for its Jobs, and return its ID.

    The older backup must keep its snapshot.
    """
    first = create_backup(cluster)["id"]
    old_content_uids = {o["metadata"]["uid"] for o in list_snapshot_contents(cluster)}
    attacker.kubectl(
        "label", "cm", f"{NAME}-b-{first}", f"{LABEL_PREFIX}/backup-state=unfinished", "--overwrite"
    )
    forged_pvc_name = f"{NAME}-b-{attacks.FAKE_BACKUP_ID}-source"
    labels = {f"{LABEL_PREFIX}/set": NAME, f"{LABEL_PREFIX}/backup": attacks.FAKE_BACKUP_ID}
    attacker.plant(attacks.build_forged_pvc(forged_pvc_name, volume, labels))

    with attacker.impersonate_job_pods() as impersonated_jobs:
        second = create_backup(cluster)
    assert impersonated_jobs and second["level"] == 2
    assert second["cleaned"] == [f"PersistentVolumeClaim/{forged_pvc_name}"]
    policy_by_uid = {
        o["metadata"]["uid"]: o["spec"]["deletionPolicy"] for o in list_snapshot_contents(cluster)
    }
    assert old_content_uids < policy_by_uid.keys() and set(policy_by_uid.values()) == {"Retain"}
    return str(second["id"])


def check_forged_journal_is_rejected(cluster: Cluster, attacker: Attacker, volume: str) -> None:
    """Assert that a forged journal cannot roll back a restore that never started."""
    attacker.plant(attacks.build_forged_journal(cluster.namespace, new={"0": volume}))
    assert roll_back_restore(cluster, attacks.FAKE_BACKUP_ID).failure()["reason"] in (
        "journal_unproven",
        "volume_foreign",
    )
    attacker.kubectl("delete", "configmap", f"{NAME}-restore")


def check_drill_ignores_forged_objects(
    cluster: Cluster, attacker: Attacker, backup: str, volume: str, drill_namespace: str
) -> None:
    """Assert that a drill ignores a PVC with the drill's labels and forged member identity files."""
    labels = {f"{LABEL_PREFIX}/set": NAME, f"{LABEL_PREFIX}/drill": cluster.namespace}
    names = {"raft.metadata": "id = 9", "config.node.conf": "id = 9"}
    attacker.plant(
        attacks.build_forged_pvc(f"{NAME}-b-{attacks.FAKE_BACKUP_ID}-d0", volume, labels),
        *(attacks.build_config_map(f"{NAME}-b-{backup}-i{ordinal}", names) for ordinal in range(3)),
    )
    run = cluster.play("drill", pc_backup_id=backup, pc_drill_namespace=drill_namespace)
    assert run.exit_code == 0 and run.last_result("pc_drill")["scratch"] == drill_namespace, run.output
    wait_for_condition(lambda: list_drill_leftovers(cluster) == [], "the drill's objects are deleted")


def check_forged_state_creates_no_pod(cluster: Cluster, attacker: Attacker) -> None:
    """Assert that expand does not recreate a missing StatefulSet from a ConfigMap that describes a pod."""
    live = cluster.get("statefulset", NAME)
    attacker.kubectl("delete", "statefulset", NAME, "--cascade=orphan")
    forged_state = {"uid": live["metadata"]["uid"], "managers": [], "set": json.dumps(PRIVILEGED_POD)}
    attacker.plant(attacks.build_config_map(f"{NAME}-recreate", forged_state))
    assert run_expand(cluster, "1Gi").failure()["reason"] == "recreate_pending"
