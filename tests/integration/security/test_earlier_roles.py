# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Today's playbooks work for an account that still has the Roles of an earlier release."""

from __future__ import annotations

import collections
import json
import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import last_working
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.managed_broker import Broker
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import run_summary

from tests.integration.broker.support import can_log_in
from tests.integration.support.cluster import NAME, XFS, wait_healthy
from tests.integration.support.playbooks import (
    backup_runs,
    releases,
    replace_runs,
    restore_runs,
    upgrade_runs,
)
from tests.integration.support.playbooks.expand_runs import run_expand
from tests.real.support.broker import ManagedBroker
from tests.real.support.mqtt import Credentials
from tests.scripts.stored_data import BROKER_SETTINGS, V0_4_DEPLOY
from tools.release.interface import RELEASES

pytestmark = pytest.mark.long

each_release = pytest.mark.parametrize(
    "release", [releases.FIRST, releases.THIRD, releases.FOURTH, releases.FIFTH, releases.SIXTH]
)


def build_roles(release, file):
    """Return the Roles and ClusterRoles that a file of docs/permissions had in that release."""
    rules = collections.defaultdict(list)
    for permission in json.loads((RELEASES / release / "interface.json").read_text())["rights"]:
        in_file, scope, verb, target = permission.split()
        resource_and_group, _bracket, name = target.rstrip("]").partition("[")
        resource, _dot, group = resource_and_group.partition(".")
        rule = {"apiGroups": [group], "resources": [resource], "verbs": [verb]}
        if in_file == f"{file}:":
            rules[scope].append({**rule, "resourceNames": [name]} if name else rule)
    assert rules, f"release {release} has no {file}.yml"
    return [
        {
            "apiVersion": "rbac.authorization.k8s.io/v1",
            "kind": "ClusterRole" if scope == "cluster" else "Role",
            "metadata": {
                "name": f"earlier-{file}".replace("_", "-"),
                **({} if scope in ("cluster", "namespace") else {"namespace": scope}),
            },
            "rules": scope_rules,
        }
        for scope, scope_rules in rules.items()
    ]


@pytest.fixture
def use_only_roles(cluster, operator, release):
    """Return a function that gives the playbooks' account observe.yml and these files, and nothing else."""
    account = operator()
    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig

    def replace_roles(*files):
        account.remove()
        for file in ("observe", *files):
            for role in build_roles(release, file):
                account.grant(role)

    return replace_roles


def assert_success(run):
    assert run.exit_code == 0, run.output
    return run


@each_release
def test_roles_of_an_earlier_release_allow_backup_drill_and_restore(cluster, use_only_roles, release):
    use_only_roles("deploy", "api-server")
    assert_success(cluster.play("deploy"))

    use_only_roles("backup")
    run = assert_success(backup_runs.run_backup(cluster))
    for warning in (run_summary.WARNING_BY_BACKUP_LEVEL[1], "not_opened"):
        assert (warning in run.output) is (release == releases.FIRST)
    backup_id = run.last_result("pc_backup")["id"]

    use_only_roles("backup", "drill" if release == releases.FIRST else "drill-anywhere")
    assert_success(cluster.play("drill", pc_backup_id=backup_id))
    assert restore_runs.list_drill_leftovers(cluster) == []

    use_only_roles("restore")
    run = assert_success(restore_runs.run_restore(cluster, backup_id))
    assert restore_runs.read_journal(cluster)["ended"] == "done"
    assert run.last_result("set_fact")["ansible_facts"]["restore_restored"]["state"] == "done"


@each_release
def test_roles_of_an_earlier_release_allow_upgrade_expand_replace_member_and_destroy(
    cluster, use_only_roles, release
):
    use_only_roles("deploy", "api-server")
    assert_success(cluster.play("deploy", **XFS))

    use_only_roles("upgrade")
    run = assert_success(upgrade_runs.run_upgrade(cluster, "0.4.0"))
    warning_count = 1 if release == releases.FIRST else 0  # once, because it was never changed
    assert run.output.count(f"PodDisruptionBudget {NAME} could not be") == warning_count
    assert upgrade_runs.read_member_versions(cluster) == ["0.4.0"] * 3

    use_only_roles("expand", "node-statistics")
    assert_success(run_expand(cluster, "2Gi"))
    assert {pvc["status"]["capacity"]["storage"] for pvc in cluster.get("pvc")["items"]} == {"2Gi"}

    use_only_roles("replace_member")
    old_volume = restore_runs.read_bound_pv_names(cluster)[2]
    run = assert_success(replace_runs.run_replace(cluster, 2, pc_discard=f"{NAME}-2"))
    assert restore_runs.read_bound_pv_names(cluster)[2] != old_volume
    assert run.last_result("set_fact")["ansible_facts"]["replace_member_replaced"]["state"] == "done"
    wait_healthy(cluster)

    use_only_roles("deploy")
    run = assert_success(cluster.play("destroy", pc_confirm=NAME))
    assert cluster.find("statefulset", NAME) == {}
    assert ("docs/permissions/deploy.yml" in run.output) is (release == releases.FIRST)


@pytest.mark.parametrize("release", [releases.THIRD, releases.FOURTH, releases.FIFTH, releases.SIXTH])
@pytest.mark.parametrize("deployed_by", ["release", "today"])
def test_roles_of_an_earlier_release_allow_restore_upgrade_and_destroy_on_v0_4(
    cluster, use_only_roles, release, deployed_by, tmp_path
):
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    v0_4 = {"pc_profile": "v0_4", "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}
    use_only_roles("deploy", "api-server", "administrator")
    if deployed_by == "release":
        cluster.env |= releases.install_release(release, tmp_path)
    assert_success(cluster.play("deploy", **v0_4))
    revision = cluster.get("statefulset", NAME)["status"]["updateRevision"]
    use_only_roles("backup")
    backup_id = backup_runs.create_backup(cluster)["id"]
    cluster.env.pop("ANSIBLE_COLLECTIONS_PATH", None)

    use_only_roles("deploy", "api-server", "administrator")
    assert_success(cluster.play("deploy", **v0_4))
    assert cluster.get("statefulset", NAME)["status"]["updateRevision"] == revision

    use_only_roles("restore", "administrator")
    assert_success(restore_runs.run_restore(cluster, backup_id))
    assert restore_runs.read_journal(cluster)["ended"] == "done"

    use_only_roles("upgrade")
    image = "ghcr.io/robustmq/robustmq:v0.4.12"
    assert_success(upgrade_runs.run_upgrade(cluster, pc_image=image))
    assert upgrade_runs.read_member_versions(cluster) == [image] * 3

    use_only_roles("deploy", "administrator")
    assert_success(cluster.play("destroy", pc_confirm=NAME))
    assert cluster.find("statefulset", NAME) == {} and cluster.get("service")["items"] == []


def read_last_working_copy(cluster):
    """Return what today's code finds in the broker's Secret with its last working settings."""
    kube = types.SimpleNamespace(
        get=lambda kind, name, _namespace: cluster.get(kind.lower(), name),
        list_objects=lambda kind, _namespace: types.SimpleNamespace(items=cluster.get(kind.lower())["items"]),
    )
    ctx = types.SimpleNamespace(kube=kube, namespace=cluster.namespace)
    return last_working.read(ctx, Broker(cluster.get("statefulset", "broker"), None))


@pytest.mark.parametrize("release", [releases.FIFTH, releases.SIXTH])
def test_broker_deployed_by_an_earlier_release_keeps_its_users_and_settings(
    cluster, use_only_roles, release, tmp_path
):
    """No recording covers this: the members store the users, and the saved settings contain a private key."""
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    cluster.env |= releases.install_release(release, tmp_path)
    use_only_roles("deploy", "api-server", "administrator")
    assert_success(cluster.play("deploy", **V0_4_DEPLOY, pc_probes="raft"))
    use_only_roles("broker")
    assert_success(cluster.play("broker", **BROKER_SETTINGS))
    del cluster.env["ANSIBLE_COLLECTIONS_PATH"]

    service, saved = cluster.get("service", "broker")["spec"], read_last_working_copy(cluster)
    assert (
        saved.files.certificate and saved.files.config in cluster.get("configmap", "broker")["data"].values()
    )
    (user,) = users = BROKER_SETTINGS["pc_broker_users"]
    assert not assert_success(cluster.play("broker", pc_broker_users=users)).last_result("pc_mqtt_users")[
        "changed"
    ]
    assert_success(cluster.play("broker", pc_broker_action="restart"))
    assert cluster.get("service", "broker")["spec"] == service
    assert can_log_in(ManagedBroker(cluster), Credentials(user["name"], user["password"]))


@pytest.mark.parametrize("release", [releases.FIRST])
def test_redeploying_a_cluster_of_the_first_collection_release_needs_no_secret_access_if_unchanged(
    cluster, use_only_roles, release, tmp_path
):
    v0_4 = {"pc_profile": "v0_4", "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}
    # That release provides neither a writable log folder nor a logging configuration.
    v0_4["pc_config"] = {"log": {"log_path": "/robustmq/data/logs", "log_config": "/dev/null"}}
    use_only_roles("deploy", "api-server")
    cluster.env |= releases.install_release(release, tmp_path)
    assert_success(cluster.play("deploy", **v0_4))
    revision = cluster.get("statefulset", NAME)["status"]["updateRevision"]

    del cluster.env["ANSIBLE_COLLECTIONS_PATH"]
    assert "publicly known" in assert_success(cluster.play("deploy", **v0_4)).output
    assert cluster.get("statefulset", NAME)["status"]["updateRevision"] == revision

    # A new configuration takes the credentials from a Secret.
    before = cluster.read_resource_versions()
    failure = cluster.play("deploy", **v0_4, pc_log_level="debug").failure()
    assert failure["reason"] == "forbidden" and "docs/permissions/administrator.yml" in failure["msg"]
    assert cluster.read_resource_versions() == before
