# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which pods keep a PVC from being deleted."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import KEY_PREFIX
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import pvc_holders


def build_pod(name, node="one", labels=None):
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "data-pc-0"}}, {"name": "config"}]
    return {
        "metadata": {"name": name, "labels": labels},
        "spec": {"nodeName": node, "volumes": volumes},
        "status": {"phase": "Succeeded"},
    }


def test_finished_pod_blocks_the_deletion_of_only_the_pvc_that_it_mounts():
    (problem,) = pvc_holders.check_deletable([build_pod("debug")], ["data-pc-0", "data-pc-1"])
    assert problem.code == "claim_mounted" and "data-pc-0" in problem.message and "debug" in problem.message


@pytest.mark.parametrize(
    "pod",
    [build_pod("pc-0"), build_pod("debug", node=""), build_pod("copy", labels={f"{KEY_PREFIX}role": "x"})],
    ids=["own server", "unscheduled pod", "helper pod"],
)
def test_member_pods_helper_pods_and_unscheduled_pods_do_not_block_the_deletion_of_a_pvc(pod):
    assert pvc_holders.check_deletable([pod], ["data-pc-0"]) == []
