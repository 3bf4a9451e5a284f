# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A job prints its progress and ends. The gate and `make matrix` run this with ansible-runner 2.4.0."""

from tests.integration.support.cluster import NAME, QUICK_VARIABLES
from tests.integration.support.playbooks.awx_jobs import Awx
from tests.support.phrases import Phrase


def test_ansible_runner_job_prints_progress_and_finishes(cluster, operator, tmp_path):
    awx = Awx(cluster, tmp_path, operator("operator").kubeconfig)
    awx.hosts["localhost"] |= QUICK_VARIABLES | {"pc_replicas": 1, "pc_profile": "contract"}
    job = awx.run_template("deploy")
    assert Phrase.STABILITY_WAIT in job.output and "errantly sent" not in job.output
    assert job.artifacts["placement_center_deploy"]["healthy"]
    assert cluster.get("statefulset", NAME)["status"]["readyReplicas"] == 1
