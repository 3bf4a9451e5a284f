# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes of a ``v0_4`` cluster whose variables name no preset."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, QUICK_VARIABLES, kubectl
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid

VARIABLES = {
    **{name: value for name, value in QUICK_VARIABLES.items() if name != "pc_probes"},
    "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11",
    "pc_replicas": 1,
}


@pytest.mark.parametrize(
    "first_variables, delay_seconds",
    [
        pytest.param({}, 0, id="new"),
        pytest.param(
            {"pc_probes": "tuned"}, 45, id="the default of earlier releases", marks=pytest.mark.long
        ),
    ],
)
def test_later_deploys_without_pc_probes_keep_the_probes_that_the_first_deploy_chose(
    cluster, first_variables, delay_seconds
):
    cluster.play_successfully("deploy", quick=False, **VARIABLES, **first_variables)
    pod = cluster.get("pod", f"{NAME}-1")
    assert pod["spec"]["containers"][0]["readinessProbe"].get("initialDelaySeconds", 0) == delay_seconds
    assert cluster.play_successfully("deploy", quick=False, **VARIABLES).changed == 0

    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan")
    cluster.play_successfully("deploy", quick=False, **VARIABLES)
    assert read_pod_uid(cluster, 1) == pod["metadata"]["uid"]
