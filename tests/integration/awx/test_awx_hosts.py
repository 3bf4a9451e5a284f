# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""AWX job templates under ansible-runner, with an inventory that describes two clusters."""

from __future__ import annotations

import json
import pathlib
import uuid
from collections.abc import Iterator

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.awx_jobs import SCHEDULED_ANSWERS, Awx
from tests.integration.support.playbooks.upgrade_runs import read_annotation
from tests.integration.support.services.monitoring import install_operator_crds


@pytest.fixture(scope="module")
def accounts(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[Operator]]:
    """Yield an account for each of two deployed clusters. Only the first account can reach both."""
    accounts = [
        Operator(Cluster(f"awx-{name}-{uuid.uuid4().hex[:6]}"), tmp_path_factory.mktemp(name), "operator")
        for name in ("first", "staging")
    ]
    try:
        accounts[0].grant_in_namespace(accounts[1].cluster.namespace, "operator")
        for account in accounts:
            account.cluster.play_successfully("deploy", pc_replicas=1)
        yield accounts
    finally:
        for account in accounts:
            account.remove()
            account.cluster.remove()


@pytest.fixture
def clusters(accounts: list[Operator]) -> list[Cluster]:
    return [account.cluster for account in accounts]


@pytest.fixture
def awx(accounts: list[Operator], tmp_path: pathlib.Path) -> Awx:
    first, staging = accounts
    server = Awx(first.cluster, tmp_path, first.kubeconfig)
    server.hosts["staging"] = {"pc_namespace": staging.cluster.namespace}
    return server


def test_awx_job_for_the_staging_host_changes_only_the_staging_cluster(
    awx: Awx, clusters: list[Cluster]
) -> None:
    first, staging = clusters
    before = first.read_resource_versions()
    awx.hosts["staging"]["pc_paused"] = False

    job = awx.run_template("pause", pc_hosts="staging", pc_paused="true")
    assert list(job.artifacts["placement_center_clusters"]) == ["staging"]
    assert read_annotation(staging, "paused"), "an answer overrides the host's variable"
    awx.run_template("pause", pc_hosts="staging")
    assert not read_annotation(staging, "paused"), "an unanswered question overrides nothing"
    assert first.read_resource_versions() == before


def test_awx_job_without_pc_hosts_fails_if_writing_and_warns_if_read_only(
    awx: Awx, clusters: list[Cluster]
) -> None:
    before = [cluster.read_resource_versions() for cluster in clusters]
    output = awx.run_template("pause", "failed").output
    assert "bad_input" in output and "pc_hosts" in output
    output = awx.run_template("status", **SCHEDULED_ANSWERS["status"]).output
    assert "The inventory describes clusters" in output
    assert [cluster.read_resource_versions() for cluster in clusters] == before


def test_awx_job_with_pc_namespace_needs_no_pc_hosts(awx: Awx, clusters: list[Cluster]) -> None:
    for answer, expected in (("true", [False, True]), ("false", [False, False])):
        awx.run_template("pause", pc_namespace=clusters[1].namespace, pc_paused=answer)
        assert [bool(read_annotation(cluster, "paused")) for cluster in clusters] == expected


def test_awx_backup_job_backs_up_the_default_cluster_unless_pc_hosts_selects_another(
    awx: Awx, clusters: list[Cluster]
) -> None:
    def count_snapshots() -> list[int]:
        return [len(cluster.get("volumesnapshot")["items"]) for cluster in clusters]

    awx.run_template("backup", **SCHEDULED_ANSWERS["backup"])
    assert count_snapshots() == [1, 0]
    backup_id = awx.run_job("backup", pc_hosts="staging")["id"]
    assert count_snapshots() == [1, 1]

    template = "kept backups and volumes"
    assert backup_id in awx.run_template(template, pc_hosts="staging").output
    job = awx.run_template(template, pc_hosts="staging", pc_delete_kept=backup_id, pc_confirm=NAME)
    assert "pc_confirm comes from" not in job.output, "a survey answer is not a stored confirmation"
    wait_until(lambda: count_snapshots() == [1, 0])


def test_monitoring_labels_from_an_awx_survey_are_kept_by_the_next_job(
    awx: Awx, clusters: list[Cluster]
) -> None:
    install_operator_crds()
    for answers in ({"pc_monitoring_labels": "{release: prometheus}"}, {}):
        awx.run_template("monitoring", pc_hosts="staging", **answers)
        rule = clusters[1].get("prometheusrule", f"{NAME}-alerts")
        assert rule["metadata"]["labels"]["release"] == "prometheus"


def test_fleet_playbook_checks_each_inventory_host_through_that_hosts_kubeconfig_context(
    awx: Awx, accounts: list[Operator], tmp_path: pathlib.Path
) -> None:
    first, config = (json.loads(pathlib.Path(account.kubeconfig).read_text()) for account in accounts)
    config["users"].append({**first["users"][0], "name": "first"})
    context = {**first["contexts"][0]["context"], "user": "first"}
    config["contexts"].append({"name": "first", "context": context})
    (tmp_path / "kubeconfig").write_text(json.dumps(config))
    awx.use_kubeconfig_credential(tmp_path / "kubeconfig")
    awx.hosts["localhost"]["pc_context"] = "first"  # the current context cannot read this host's cluster
    awx.hosts["staging"]["pc_context"] = config["current-context"]

    output = awx.run_template("fleet", pc_must_pass="true").output
    assert all(account.cluster.namespace in output for account in accounts), output
    assert not any(user["user"]["token"] in output for user in config["users"])
