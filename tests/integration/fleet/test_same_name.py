# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two hosts with the same namespace and name, behind two API server addresses, keep their outputs apart."""

from __future__ import annotations

import json
import pathlib
import re
import typing as t
from collections.abc import Callable, Iterator

import pytest
import urllib3
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipt import Receipt
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipts_and_events import (
    save_receipt,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult
from tests.integration.support.services.local_programs import run_server
from tests.integration.support.services.monitoring import build_pushgateway

Play = Callable[..., PlaybookResult]


@pytest.fixture
def asia_connection() -> Iterator[Object]:
    """Yield connection options with another address of the API server."""
    with faulty_api_proxy() as (connection, _faults):
        yield connection


@pytest.fixture
def play(cluster: Cluster, stateful_set: Object, asia_connection: Object, tmp_path: pathlib.Path) -> Play:
    """Return a function that runs a playbook with the inventory."""
    groups = {
        "sites": {"europe": {}, "asia": {"pc_kubeconfig": asia_connection["kubeconfig"]}},
        "others": {
            "down/1": {"pc_context": "missing"},
            "unique": {"pc_name": "unique"},
            "invalid": {"pc_name": "{{ not_defined }}"},
        },
    }
    inventory = tmp_path / "hosts.json"
    inventory.write_text(json.dumps({name: {"hosts": hosts} for name, hosts in groups.items()}))

    def run(playbook: str, hosts: str = "sites", *flags: str, **variables: t.Any) -> PlaybookResult:
        return cluster.play(playbook, "-i", str(inventory), *flags, quick=False, pc_hosts=hosts, **variables)

    return run


def test_pushgateway_keeps_separate_metrics_for_clusters_with_the_same_name(
    play: Play, tmp_path: pathlib.Path
) -> None:
    with run_server("pushgateway", [str(build_pushgateway())], tmp_path) as address:
        play("status", "down/1,europe,unique", pc_metrics_dest=f"http://{address}")
        play("status", "localhost", pc_metrics_dest=f"http://{address}#scheduled")
        groups = urllib3.request("GET", f"http://{address}/api/v1/metrics", timeout=30).json()["data"]
    assert {
        group["labels"].get("inventory_host"): group["placement_center_status_success"]["metrics"][0]["value"]
        for group in groups
    } == {"down/1": "0", "europe": "1", "scheduled": "1", None: "1"}


def test_status_runs_for_clusters_with_the_same_name_write_separate_metrics_files(
    play: Play, namespace_name: str, tmp_path: pathlib.Path
) -> None:
    for host in ("europe", "asia"):
        run = play("status", host, pc_metrics_dest=f"{tmp_path}/new/")
        assert run.exit_code == 0, run.output
        text = (tmp_path / f"new/placement-center_{namespace_name}_{NAME}_{host}.prom").read_text()
        assert set(re.findall(r'inventory_host="(\w+)"', text)) == {host}


def test_status_cronjob_has_the_inventory_host_in_its_metrics_url(play: Play, cluster: Cluster) -> None:
    url = f"http://gateway.{cluster.namespace}.svc"
    run = play(
        "schedule",
        "europe",
        pc_schedules={"status": "0 0 29 2 *"},
        pc_schedule_image="localhost/ee:1",
        pc_metrics_dest=url,
    )
    assert run.exit_code == 0, run.output
    assert f"{url}#europe" in json.dumps(cluster.get("cronjob", f"{NAME}-status"))


@pytest.mark.parametrize(
    ("playbook", "variable"), [("status", "pc_metrics_dest"), ("monitoring", "pc_monitoring_dest")]
)
def test_same_output_path_for_two_clusters_is_refused_and_a_path_per_host_works(
    play: Play, playbook: str, variable: str, tmp_path: pathlib.Path
) -> None:
    refused = play(playbook, **{variable: f"{tmp_path}/out"})
    assert [task["reason"] for task in refused.tasks if task.get("failed")] == ["bad_input"] * 2, (
        refused.output
    )
    assert not (tmp_path / "out").exists()
    run = play(playbook, "sites", "-f", "1", **{variable: f"{tmp_path}/out/{{{{ inventory_hostname }}}}"})
    assert run.exit_code == 0, run.output
    for host in ("europe", "asia"):
        path = tmp_path / "out" / host
        assert f'"{host}' in (path / "rules.yml" if path.is_dir() else path).read_text()


@pytest.mark.parametrize(("playbook", "suffix"), [("report", ".html"), ("evidence", "-*.tar.gz")])
def test_clusters_with_the_same_name_get_separate_report_and_support_bundle_files(
    play: Play, namespace_name: str, playbook: str, suffix: str, tmp_path: pathlib.Path
) -> None:
    run = play(playbook, **{f"pc_{playbook}_dest": str(tmp_path)})
    assert run.exit_code == 0, run.output
    assert [len(list(tmp_path.glob(f"{namespace_name}-{NAME}{site}{suffix}"))) for site in ("", "_*")] == [
        1,
        1,
    ]


def test_clusters_with_the_same_name_get_separate_receipt_folders(
    namespace_name: str, asia_connection: Object, tmp_path: pathlib.Path
) -> None:
    receipt = Receipt("upgrade", NAME, namespace_name, 1_800_000_000.0, None, "done")
    first, second, repeated = (
        pathlib.Path(save_receipt(Kube(each), receipt, str(tmp_path))[0])
        for each in ({}, asia_connection, {})
    )
    assert (
        first == repeated
        and first.parent == tmp_path / namespace_name / NAME != second.parent
        and second.is_file()
    )
