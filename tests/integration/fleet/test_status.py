# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet playbook on a healthy cluster and on hosts that fail in different ways."""

from __future__ import annotations

import json
import os
import pathlib
import socket
import subprocess
import typing as t
from collections.abc import Callable, Iterator

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult

TOKEN = "token-of-the-hanging-cluster"
EXPECTED_ROWS = [
    ("missing", "down", "set_missing"),
    ("a_bad_value", "unknown", "bad_input"),  # Ansible runs the tasks on this host, because it is the first
    ("hanging", "unknown", "unreachable"),
    ("misspelled", "unknown", "variable_unknown"),
    ("no_kubeconfig", "unknown", "unreachable"),
    ("refusing", "unknown", "unreachable"),
    ("strict", "unhealthy", "check_failed"),
]


def build_kubeconfig(server: socket.socket) -> Object:
    return {
        "current-context": "it",
        "contexts": [{"name": "it", "context": {"cluster": "it", "user": "it"}}],
        "clusters": [{"name": "it", "cluster": {"server": f"https://127.0.0.1:{server.getsockname()[1]}"}}],
        "users": [{"name": "it", "user": {"token": TOKEN}}],
    }


@pytest.fixture
def run_fleet(running_cluster: Cluster, tmp_path: pathlib.Path) -> Iterator[Callable[..., PlaybookResult]]:
    """Yield a function that runs the playbook on an inventory of working and failing hosts."""
    password, vaulted, inventory = (tmp_path / name for name in ("password", "vaulted", "hosts.json"))
    password.write_text("vault password")
    subprocess.run(
        [
            "ansible-vault",
            "encrypt",
            "--vault-password-file",
            password,
            "--output",
            vaulted,
            os.environ["KUBECONFIG"],
        ],
        input=b"",
        capture_output=True,
        check=True,
    )
    with socket.create_server(("127.0.0.1", 0)) as hanging, socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        hosts = {
            "a_bad_value": {"pc_max_lag": "many"},
            "relative": {"pc_kubeconfig": os.path.relpath(os.environ["KUBECONFIG"]), "pc_must_pass": True},
            "vaulted": {"pc_kubeconfig": str(vaulted), "pc_request_timeout": "1m"},
            "strict": {"pc_checks": [{"that": "length(members) == `5`", "says": "needs {five} members"}]},
            "missing": {"pc_name": "{{ inventory_hostname }}"},
            "misspelled": {"pc_namespce": "other", "pc_name": "{{ inventory_hostname }}"},
            "no_kubeconfig": {"pc_kubeconfig": str(tmp_path / "absent")},
            "hanging": {"pc_kubeconfig": build_kubeconfig(hanging), "pc_request_timeout": 2},
            "refusing": {"pc_kubeconfig": json.dumps(build_kubeconfig(refusing))},
        }
        shared = {"pc_namespace": running_cluster.namespace, "pc_min_free_percent": 0}
        inventory.write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}))

        def run(*flags: str, **variables: t.Any) -> PlaybookResult:
            files = ("-i", str(inventory), "--vault-password-file", str(password))
            return running_cluster.play("fleet", *files, *flags, quick=False, pc_hosts="all", **variables)

        yield run


@pytest.mark.core
def test_fleet_reports_each_host_as_a_table_row_as_json_and_as_openmetrics(
    run_fleet: Callable[..., PlaybookResult], running_cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    table_run = run_fleet("-vvv")
    assert table_run.exit_code == 0 and table_run.changed == 0, table_run.output
    assert TOKEN not in table_run.output + json.dumps(table_run.tasks)
    assert sum(task["action"].endswith("pc_fleet") for task in table_run.tasks) == 1
    rows = [line.split() for line in table_run.output.partition("\nHOST ")[2].splitlines()[1:10]]
    assert [(row[0], row[2], row[5].rstrip(":")) for row in rows[:7]] == EXPECTED_ROWS
    assert [rows[0][1], rows[3][1]] == [
        f"{running_cluster.namespace}/{name}" for name in ("missing", "misspelled")
    ]
    assert [(row[0], row[3]) for row in rows[7:]] == [("relative", "3/3"), ("vaulted", "3/3")]
    assert "?" not in {row[4] for row in rows[7:]}, "the backups were read"

    json_run = run_fleet("--limit", "vaulted,missing", pc_status_format="JSON", pc_must_pass=True)
    assert json_run.failure()["reason"] == "set_missing" and "no effect" not in json_run.output
    document, _end = json.JSONDecoder().raw_decode(json_run.output, json_run.output.index('{\n  "healthy"'))
    health = {entry["host"]: entry["health"]["healthy"] for entry in document["clusters"]}
    assert health == {"missing": False, "vaulted": True}
    artifact = json_run.last_result("pc_summary")["ansible_stats"]["data"]["placement_center_clusters"]
    assert {host: outcomes["fleet"]["healthy"] for host, outcomes in artifact.items()} == health

    dest = tmp_path / "fleet.prom"
    run = run_fleet("--limit", "relative,refusing", pc_status_format="openmetrics", pc_metrics_dest=str(dest))
    assert run.exit_code == 0 and "\nHOST " not in run.output, run.output
    for host, value in (("relative", 1), ("refusing", 0)):
        labels = f'inventory_host="{host}",namespace="{running_cluster.namespace}",statefulset="{NAME}"'
        assert f"placement_center_status_success{{{labels}}} {value}\n" in dest.read_text()


def test_fleet_reports_an_invalid_cluster_name_as_bad_input_instead_of_down(cluster: Cluster) -> None:
    names = ("mq,", "MQ", "\u201cmq\u201d", "mq # production")
    hosts = [
        {"host": f"{key} {name}", "options": {key: name}} for key in ("namespace", "name") for name in names
    ]
    rows = cluster.run_module("pc_fleet", clusters=hosts)["clusters"]
    assert [(row["state"], row["reason"]) for row in rows] == [("unknown", "bad_input")] * len(hosts)


def test_fleet_playbook_fails_when_every_host_has_an_unknown_variable(
    run_fleet: Callable[..., PlaybookResult],
) -> None:
    failure = run_fleet(pc_must_pas=True).failure()
    assert failure["reason"] == "variable_unknown" and "clusters" not in failure
