# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No playbook is silent for more than 30 seconds, and a hopeless wait ends early."""

from __future__ import annotations

import contextlib
import json

import pytest

from tests.integration.support.cluster import NAME, QUICK_VARIABLES, kubectl
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.upgrade_runs import (
    PlaybookProcess,
    read_pod_uid,
    run_rollback,
    start_upgrade,
)
from tests.support.phrases import Phrase

MAX_SILENCE_SECONDS = 30
V0_4_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"


@pytest.fixture
def cleanup():
    with contextlib.ExitStack() as stack:
        yield stack


def follow_until_line(run, *fragments, count=1):
    """Wait for ``count`` lines that have all fragments. Fail if the playbook is silent for too long."""
    run.wait_for_output("PLAY")
    while True:
        lines = list(run.lines)
        if sum(all(fragment in line for fragment in fragments) for line in lines) >= count:
            return
        run.wait_until(lambda known=lines: len(run.lines) > len(known), str(fragments), MAX_SILENCE_SECONDS)


def build_probes(**readiness):
    return {"preset": "quick", "readiness": readiness}


@pytest.mark.core
def test_upgrade_stops_early_and_reports_the_404_when_a_pod_probe_has_a_wrong_http_path(cluster, cleanup):
    cluster.play_successfully("deploy")
    probes = build_probes(httpGet={"path": "/nowhere", "port": 1227})
    run = start_upgrade(
        cluster, pc_probes=probes, pc_wait_patience=25, pc_step_timeout=900, pc_evidence=False
    )
    cleanup.callback(run.kill)
    follow_until_line(run, Phrase.STILL_WAITING, f"{NAME}-2", "404")
    assert run.wait_for_exit(90) and "pod_config" in run.output and "pc_probes" in run.output, run.output
    rollback = run_rollback(cluster)
    assert rollback.exit_code == 0, rollback.output


@pytest.mark.long
def test_upgrade_delays_its_first_restart_until_a_high_write_rate_ends_and_prints_why(cluster, cleanup):
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    # These settings give a low write rate limit.
    cluster.play_successfully("deploy", pc_image=V0_4_IMAGE, pc_member_services=False, pc_log_hold=False)
    pod_uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]
    with Writer(cluster, 0.001):
        run = start_upgrade(cluster, pc_env={"CHANGED": "1"})
        cleanup.callback(run.kill)
        follow_until_line(run, "waiting: log_window")
        assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == pod_uids
    follow_until_line(run, Phrase.STILL_WAITING, "log_window")
    follow_until_line(run, Phrase.READY)


@pytest.mark.long
def test_waiting_deploy_reports_a_failing_probe_and_waiting_destroy_reports_a_finalizer(cluster, cleanup):
    probes = build_probes(httpGet={"path": "/", "port": 9})
    deploy = PlaybookProcess(
        cluster,
        "deploy",
        {**QUICK_VARIABLES, "pc_profile": "contract", "pc_probes": probes, "pc_step_timeout": 120},
    )
    cleanup.callback(deploy.kill)
    follow_until_line(deploy, f"- Pod {NAME}-0", "Readiness probe failed", "refused", count=2)
    deploy.kill()

    def set_finalizers(*names):
        patch = json.dumps({"metadata": {"finalizers": names}})
        kubectl("patch", "pod", f"{NAME}-0", "-n", cluster.namespace, "--type=merge", "-p", patch)

    set_finalizers("example.com/keep")
    try:
        destroy = PlaybookProcess(cluster, "destroy", {"pc_confirm": NAME})
        cleanup.callback(destroy.kill)
        follow_until_line(destroy, Phrase.STILL_WAITING, f"{NAME}-0")
        follow_until_line(destroy, f"- Pod {NAME}-0", "example.com/keep")
    finally:
        set_finalizers()
    assert destroy.wait_for_exit() == 0, destroy.output
