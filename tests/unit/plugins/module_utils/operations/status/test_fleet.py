# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How pc_fleet ranks clusters, runs their checks, and keeps their credentials apart."""

from __future__ import annotations

import json
import pathlib
import re
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.connections import (
    open_connection,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status import (
    fleet,
    fleet_table,
)

ROOT = pathlib.Path(__file__).parents[6]
NOW = 1_000_000


def build_health(problem: str = "", warning: str = "", **other: object) -> Object:
    return {
        "healthy": not problem,
        "writes_possible": True,
        "rollout": {"replicas": 1},
        "members": [{"ready": True}],
        "reasons": [{"code": problem, "message": "text"}] if problem else [],
        "concerns": [{"code": warning, "message": "text"}] if warning else [],
        **other,
    }


def test_fleet_table_lists_the_worst_cluster_first() -> None:
    results = {
        "a": build_health(protection={"backup_time": NOW - 5 * 3600}),
        "b": build_health("asleep", members=[], writes_possible=False),
        "c": build_health(warning="backup_too_old", protection={"backup_time": 0}),
        "d": build_health("not_ready"),
        "e": {"failed": True, "reason": "unreachable", "msg": "text"},
        "f": build_health("forbidden", rollout=None, writes_possible=False),
        "g": build_health("no_leader", writes_possible=False),
    }
    entries = fleet_table.sort_worst_first(
        fleet_table.build_entry(host, "ns", "pc", health) for host, health in results.items()
    )
    assert [" ".join(line["text"].split()) for line in fleet_table.build_screen(entries, NOW)[1:]] == [
        "g ns/pc down 1/1 ? no_leader: text",
        "e ns/pc unknown ? ? unreachable: text",
        "f ns/pc unknown ? ? forbidden: text",
        "d ns/pc unhealthy 1/1 ? not_ready: text",
        "c ns/pc warning 1/1 none backup_too_old: text",
        "b ns/pc hibernated 0/0 ? asleep: text",
        "a ns/pc healthy 1/1 5h",
    ]


def test_waiting_fleet_checks_do_not_block_other_checks_from_starting() -> None:
    clusters = [{"host": str(number)} for number in range(10 * fleet.MAX_BUSY_CHECKS)]
    all_started = threading.Barrier(len(clusters), timeout=60)

    def check(cluster: Object) -> Object:
        all_started.wait()
        return cluster

    assert fleet.map_while_idle(check, clusters) == clusters


def test_fleet_playbook_passes_the_same_health_check_options_as_the_status_role() -> None:
    names = yaml.safe_load((ROOT / "playbooks/vars/names.yml").read_text())
    task = yaml.safe_load((ROOT / "roles/status/tasks/main.yml").read_text())[-1]["block"][0]
    handled_elsewhere = {"namespace", "name", "must_pass", "show", "metrics_dest"}
    assert {name: str(value) for name, value in names["pc_shared_fleet_health"].items()} == {
        name: re.sub(r" \| default\(\w+\)", "", str(value))
        for name, value in task["robustmq.placement_center.pc_health"].items()
        if name not in handled_elsewhere
    }


@pytest.mark.parametrize("fails", [False, True])
def test_concurrent_credential_plugins_keep_their_own_results(fails: bool) -> None:
    api_version = "client.authentication.k8s.io/v1"

    def log_in(token: str) -> str:
        reply = json.dumps({"apiVersion": api_version, "kind": "ExecCredential", "status": {"token": token}})
        script = f"raise SystemExit({token!r})" if fails else f"print({reply!r})"
        plugin = {"apiVersion": api_version, "command": sys.executable, "args": ["-Sc", script]}
        kubeconfig = {
            "current-context": "it",
            "contexts": [{"name": "it", "context": {"cluster": "it", "user": "it"}}],
            "clusters": [{"name": "it", "cluster": {"server": "https://127.0.0.1"}}],  # gets no request
            "users": [{"name": "it", "user": {"exec": plugin}}],
        }
        settings = open_connection({"kubeconfig": kubeconfig}).settings
        return settings.missing_credentials or settings.token

    tokens = [f"plugin-{fails}-{number:02}" for number in range(12)]
    with ThreadPoolExecutor(len(tokens)) as pool:
        assert all(token in result for token, result in zip(tokens, pool.map(log_in, tokens)))
