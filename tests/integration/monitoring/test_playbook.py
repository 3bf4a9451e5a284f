# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The monitoring playbook on a real API server: plain files, the Operator's CRDs, permissions and removal."""

from __future__ import annotations

import json
import pathlib
import subprocess
import typing as t
from collections.abc import Callable

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from testbed.packages import ensure_program
from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.services.monitoring import install_operator_crds

LABEL = "placement-center.robustmq.io/monitoring"
BUILT_IN_KINDS = "leases,networkpolicies,configmaps"
ALL_KINDS = f"{BUILT_IN_KINDS},podmonitors,prometheusrules"
V0_4: Object = {"pc_profile": "v0_4", "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}


def run_monitoring(cluster: Cluster, *flags: str, **variables: t.Any) -> PlaybookResult:
    run = cluster.play("monitoring", *flags, quick=False, **variables)
    assert run.exit_code == 0, run.output
    return run


def read_objects(cluster: Cluster, kinds: str = BUILT_IN_KINDS) -> dict[str, Object]:
    """Return the monitoring objects by the suffix of their names."""
    items = json.loads(kubectl("get", kinds, "-n", cluster.namespace, "-l", LABEL, "-o", "json"))["items"]
    return {obj["metadata"]["name"].removeprefix(f"{NAME}-"): obj for obj in items}


@pytest.mark.core
def test_monitoring_playbook_writes_plain_files_idempotently_and_removes_them(
    running_cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    dest = tmp_path / "files"
    settings = {"pc_monitoring_dest": str(dest), "pc_backup_max_age": "2d", "pc_request_timeout": 20}
    settings["pc_runbook_url"] = "https://docs.example.com/alerts.html"
    assert run_monitoring(running_cluster, "--check", **settings).changed
    assert not dest.exists() and not read_objects(running_cluster)
    try:
        assert run_monitoring(running_cluster, **settings).changed
        subprocess.run(
            [ensure_program("promtool"), "check", "rules", dest / "rules.yml"],
            check=True,
            capture_output=True,
        )
        assert f"> {48 * 3600}" in json.dumps(yaml.safe_load((dest / "rules.yml").read_text()))
        assert "/alerts.html#placementcenternoleader" in (dest / "rules.yml").read_text()
        assert {path.name: path.stat().st_mode & 0o777 for path in dest.iterdir()} == dict.fromkeys(
            ("rules.yml", "scrape.yml", "dashboard.json"), 0o644
        )
        created = read_objects(running_cluster)
        assert created.keys() == {"last-backup", "last-drill"}
        assert (
            not run_monitoring(running_cluster, **settings).changed
            and read_objects(running_cluster) == created
        )
    finally:
        removal = run_monitoring(running_cluster, pc_monitoring=False, **settings)
    assert removal.changed and not read_objects(running_cluster) and not list(dest.iterdir())


def test_monitoring_playbook_creates_the_last_backup_lease_with_the_time_of_the_newest_backup(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    assert cluster.play("deploy").exit_code == 0
    create_backup(cluster)
    created = cluster.run_module("pc_backup_info")["newest"]["created"]
    (tmp_path / "file").touch()
    failure = cluster.play("monitoring", quick=False, pc_monitoring_dest=str(tmp_path / "file")).failure()
    assert failure["reason"] == "bad_input" and not read_objects(cluster)

    run_monitoring(cluster, pc_monitoring_dest=str(tmp_path))
    leases = read_objects(cluster)
    assert leases["last-backup"]["spec"]["renewTime"][:19] == created[:19]
    assert "renewTime" not in leases["last-drill"]["spec"]
    run_monitoring(cluster, pc_monitoring_dest=str(tmp_path), pc_labels={"team": "mq"})
    assert read_objects(cluster)["last-backup"]["spec"] == leases["last-backup"]["spec"]


def test_missing_prometheus_crds_stop_the_monitoring_playbook_before_it_creates_anything(
    running_cluster: Cluster,
) -> None:
    def hide_pod_monitors(path: str, reply: Object) -> None:  # another test may have installed the CRDs
        if path.startswith("/apis/monitoring.coreos.com/v1") and "resources" in reply:
            reply["resources"] = [each for each in reply["resources"] if each["name"] != "podmonitors"]

    with faulty_api_proxy(edit=hide_pod_monitors) as (connection, _faults):
        failure = running_cluster.play(
            "monitoring", quick=False, pc_kubeconfig=connection["kubeconfig"]
        ).failure()
    assert failure["reason"] == "crd_missing" and "PodMonitor" in failure["msg"]
    assert not read_objects(running_cluster)


@pytest.mark.long
def test_monitoring_playbook_manages_prometheus_operator_objects_with_the_documented_role(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    install_operator_crds()
    missing = Permission("create", "prometheusrules", "monitoring.coreos.com")
    account = operator("operator", without=missing)
    assert cluster.play("deploy", pc_replicas=1, **V0_4).exit_code == 0
    kubeconfig = json.loads(pathlib.Path(account.kubeconfig).read_text())
    settings: Object = {"pc_kubeconfig": kubeconfig, "pc_labels": {"release": "stack"}}

    def expect_failure(**variables: t.Any) -> str:
        return str(cluster.play("monitoring", quick=False, **settings, **variables).failure()["reason"])

    assert expect_failure() == "forbidden"
    account.replace_roles("operator")
    assert expect_failure(pc_http_clients=[{"ipBlock": {"cidr": "everybody"}}]) == "invalid_object"
    kubectl("create", "configmap", f"{NAME}-dashboard", "-n", cluster.namespace)
    assert expect_failure() == "field_conflict"
    kubectl("delete", "configmap", f"{NAME}-dashboard", "-n", cluster.namespace)
    assert not read_objects(cluster, ALL_KINDS)

    run = run_monitoring(cluster, "-vvv", **settings)
    assert kubeconfig["users"][0]["user"]["token"] not in run.output
    created = read_objects(cluster, ALL_KINDS)
    assert created.keys() == {
        "last-backup",
        "last-drill",
        "monitoring",
        "members",
        "agents",
        "broker-agent",
        "status",
        "alerts",
        "dashboard",
    }
    assert all(obj["metadata"]["labels"]["release"] == "stack" for obj in created.values())
    assert "{{ $labels.pod }}" in json.dumps(created["alerts"]["spec"])
    (rule,) = created["monitoring"]["spec"]["ingress"]
    assert [each["port"] for each in rule["ports"]] == [58080, 1229] and len(rule["from"]) == 1
    assert not run_monitoring(cluster, **settings).changed
    assert cluster.play("deploy", pc_replicas=1, **V0_4).exit_code == 0
    assert read_objects(cluster, ALL_KINDS) == created

    # Alone, the scraper's policy would block the members' other traffic.
    assert cluster.play("deploy", pc_replicas=1, pc_network_policy=False, **V0_4).exit_code == 0
    wait_until(lambda: "monitoring" not in read_objects(cluster))
    assert run_monitoring(cluster, pc_proof_max_age=0, **settings).changed
    updated = read_objects(cluster, ALL_KINDS)
    assert "monitoring" not in updated and "RestoreTestTooOld" not in json.dumps(updated["alerts"]["spec"])

    assert cluster.play("destroy", pc_confirm=NAME).exit_code == 0
    assert run_monitoring(cluster, pc_monitoring=False, **settings).changed
    assert not read_objects(cluster, ALL_KINDS)
