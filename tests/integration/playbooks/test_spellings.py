# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Other spellings of the same values give the same objects, through playbooks, roles and modules."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME
from tests.integration.support.playbooks import upgrade_runs
from tests.support.messages import mentions

pytestmark = pytest.mark.long

CANONICAL = {
    "pc_profile": "contract",
    "pc_storage_size": "1Gi",
    "pc_probes": {"preset": "tuned", "readiness": {"periodSeconds": 1}},
    "pc_resources": {"requests": {"cpu": "10m", "memory": "32Mi"}, "limits": {"memory": "256Mi"}},
    "pc_grace_period": 90,
    "pc_log_level": "warn",
    "pc_spread": "ScheduleAnyway",
    "pc_config": {"heartbeat": {"heartbeat_timeout_ms": 30000}},
    "pc_step_timeout": 300,
    "pc_stable_seconds": 1,
}
AS_WRITTEN = {
    "pc_profile": "Contract",
    "pc_storage_size": "1 GiB",
    "pc_probes": {"preset": "Tuned ", "readiness": {"periodSeconds": "1s"}},
    "pc_resources": {"requests": {"cpu": "10 m", "memory": "32mi"}, "limits": {"memory": "256 Mi"}},
    "pc_grace_period": "1m30s",
    "pc_log_level": "WARNING",
    "pc_spread": "schedule_anyway",
    "pc_config": {"heartbeat": {"heartbeat_timeout_ms": "30s"}},
    "pc_step_timeout": "5m",
    "pc_stable_seconds": "1 second",
}


def run_role(cluster, role, **options):
    variables = {
        f"{role}_{name}": value for name, value in {"namespace": cluster.namespace, **options}.items()
    }
    roles = [{"role": f"robustmq.placement_center.{role}", "vars": variables}]
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "roles": roles}
    return cluster.run_ansible(["ansible-playbook", "/dev/stdin"], text=json.dumps([play]))


def test_variable_values_that_differ_only_in_case_spacing_or_unit_change_no_kubernetes_object(cluster):
    failure = cluster.play("deploy", **{**AS_WRITTEN, "pc_storage_size": "20GB"}).failure()
    assert failure["reason"] == "size_invalid" and mentions(failure["msg"], "20Gi", "20G")

    upgrade_runs.deploy_cluster(cluster, **AS_WRITTEN)
    assert cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] == 90
    before = cluster.read_resource_versions()
    for run in (
        cluster.play("deploy", **CANONICAL),
        cluster.play("upgrade", **AS_WRITTEN, pc_order="Auto", pc_on_failure="ROLLBACK"),
        cluster.play("status", pc_content=False, pc_status_format="Screen", pc_measure_timeout="1m"),
        run_role(
            cluster, "upgrade", grace_period="90s", log_level="Warn", step_timeout="5m", stable_seconds="1s"
        ),
    ):
        assert run.exit_code == 0 and not run.changed, run.output
    assert cluster.run_module("pc_health", profile="CONTRACT", wait_timeout="1m", request_timeout="10s")[
        "healthy"
    ]

    # Only the role's second module uses the timeout, but the first one must not stage the image either.
    rejected = run_role(cluster, "upgrade", image="robustmq/placement-center:0.4.0", step_timeout="soon")
    assert rejected.failure()["reason"] == "bad_input"
    assert cluster.read_resource_versions() == before
