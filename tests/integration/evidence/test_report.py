# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of a real upgrade and backup, rendered from the cluster's receipts with the documented Role."""

from __future__ import annotations

import pathlib
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, wait_healthy
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, run_upgrade
from tests.integration.support.services.browser import Browser, Tab
from tests.support.phrases import Phrase

OUTPUT = pathlib.Path(__file__).parents[3] / "tests/output/report"


def run_report(cluster: Cluster, folder: pathlib.Path, *flags: str, **variables: t.Any) -> Object:
    """Run the ``report`` playbook, which must succeed, and return the result of ``pc_report``."""
    run = cluster.play("report", *flags, quick=False, pc_report_dest=str(folder), **variables)
    assert run.exit_code == 0, run.output
    return run.last_result("pc_report")


@pytest.mark.long
def test_report_renders_a_real_upgrade_and_backup_and_writes_nothing_to_the_cluster(
    cluster: Cluster, operator: Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    list_backups = Permission("list", "volumesnapshotcontents", "snapshot.storage.k8s.io")
    account = operator("observer", without=list_backups)
    deploy_cluster(cluster)
    empty = run_report(cluster, tmp_path / "empty")
    assert empty["operations"] == [] and Phrase.NO_RECEIPTS in pathlib.Path(empty["path"]).read_text()
    receipt = run_upgrade(cluster, "0.4.0").last_result("pc_partition_step")["receipt"]
    restricted = Cluster(cluster.namespace, {"K8S_AUTH_KUBECONFIG": account.kubeconfig})
    check_report_without_permission_to_list_backups(restricted, tmp_path / "incomplete")

    account.replace_roles("observer")
    wait_healthy(cluster)
    backup = create_backup(cluster)["id"]
    before = cluster.read_resource_versions()
    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    planned = run_report(cluster, tmp_path / "out", "--check")
    assert (
        planned["changed"]
        and not pathlib.Path(planned["path"]).exists()
        and Phrase.REPORT_NOT_WRITTEN in planned["summary"][-1]
    )
    result = run_report(cluster, tmp_path / "out")
    page, picture = pathlib.Path(result["path"]), pathlib.Path(result["picture"])
    assert (
        result["changed"]
        and result["operations"] == [receipt["operation"]]
        and page.name == f"{cluster.namespace}-{NAME}.html"
    )
    assert (
        backup in page.read_text()
        and "yes, but the signature was not checked" in page.read_text()
        and "0.3.0\u00a0→\u00a00.4.0" in page.read_text()
        and picture.read_text().startswith("<svg")
    )
    repeated = run_report(cluster, tmp_path / "out", pc_receipts=receipt["operation"])
    assert not repeated["changed"] and repeated["summary"][-1].endswith(Phrase.REPORT_UNCHANGED)
    assert cluster.read_resource_versions() == before, "a report writes nothing into the cluster"
    check_receipt(receipt)
    with Browser(tmp_path) as browser:
        for width in (1280, 390):
            tab = Tab(browser, page.as_uri(), width, dark=False)
            assert (
                tab.evaluate("document.documentElement.scrollWidth") <= width
                and tab.console_events == []
                and tab.requested_urls == [page.as_uri()]
            )
            tab.save_screenshot(OUTPUT / f"cluster-{width}.png")


def check_receipt(receipt: Object) -> None:
    """Assert that the receipt has the figures that the report draws: lag, leaders, write latency, totals."""
    assert (
        receipt["members"] == [0, 1, 2]
        and receipt["totals"]["members"] == 3
        and receipt["totals"]["most_behind"] is not None
    )
    assert (
        receipt["writer"]["lost"] == 0
        and 0 < receipt["writer"]["latency_ms"]["median"] <= receipt["writer"]["latency_ms"]["max"]
    )
    for step in receipt["steps"]:
        assert 2 <= len(step["lag"]) <= 60 and [at for at, _lag in step["lag"]] == sorted(
            at for at, _lag in step["lag"]
        )
        assert any(lag is None for _at, lag in step["lag"]), "a member reports no lag while it is down"
        assert step["leaders"][0]["at"] == 0 and step["reached"]["stable"] == max(step["reached"].values())
        assert (
            step["write_latency_ms"]["median"]
            <= step["write_latency_ms"]["p99"]
            <= step["write_latency_ms"]["max"]
        )


def check_report_without_permission_to_list_backups(cluster: Cluster, folder: pathlib.Path) -> None:
    result = run_report(cluster, folder)
    assert len(result["operations"]) == 1
    assert Phrase.REPORT_INCOMPLETE in pathlib.Path(result["path"]).read_text()
    run = cluster.play("report", quick=False, pc_report_dest=str(folder), pc_receipts="update-none")
    failure = run.failure()
    assert failure["reason"] == "receipt_missing" and result["operations"][0] in failure["msg"], run.output
