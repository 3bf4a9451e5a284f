# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``schedule`` playbook, and start and follow the Jobs of its CronJobs."""

from __future__ import annotations

import re
import typing as t
import uuid

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.services.monitoring import load_schedule_images

NEVER = "0 0 29 2 *"


def create_schedules(cluster: Cluster, *playbooks: str, at: str = NEVER, **variables: t.Any) -> Object:
    """Schedule the playbooks, and return the result of ``pc_schedule``."""
    load_schedule_images()
    run = cluster.play_successfully("schedule", pc_schedules=dict.fromkeys(playbooks, at), **variables)
    return run.last_result("pc_schedule")


def start_job(cluster: Cluster, playbook: str) -> str:
    """Start a Job of a playbook's CronJob now, and return the Job's name."""
    name = f"{playbook}-{uuid.uuid4().hex[:6]}"
    kubectl("create", "job", name, "-n", cluster.namespace, f"--from=cronjob/{NAME}-{playbook}")
    return name


def read_log(cluster: Cluster, job: str) -> str:
    """Return a Job's log; empty if its pod has not started."""
    return kubectl("logs", f"job/{job}", "-n", cluster.namespace, check=False)


def wait_for_success(cluster: Cluster, job: str) -> str:
    """Wait until the Job has succeeded, and return its log."""
    status = wait_until(
        lambda: cluster.get("job", job)["status"], lambda status: {"succeeded", "failed"} & {*status}, 600, 2
    )
    log = read_log(cluster, job)
    assert status.get("succeeded"), log
    return log


def read_pushed_metrics(cluster: Cluster) -> dict[str, float]:
    """Return what the status Job has pushed, by the metric's name without its prefix."""
    path = f"/api/v1/namespaces/{cluster.namespace}/services/{NAME}-metrics:metrics/proxy/metrics"
    samples = re.findall(r"(?m)^placement_center_(\w+)\S* (\S+)$", kubectl("get", "--raw", path))
    return {name: float(value) for name, value in samples}
