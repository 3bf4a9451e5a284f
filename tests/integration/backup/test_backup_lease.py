# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup checks its preconditions while it has the Lease."""

import json
from datetime import UTC, datetime

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.playbooks.backup_runs import list_snapshot_contents
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, start_upgrade


def test_backup_stores_no_pod_template_that_was_staged_while_it_waited_for_the_lease(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    lease_name = f"{NAME}-operation"
    lease = {
        "apiVersion": "coordination.k8s.io/v1",
        "kind": "Lease",
        "metadata": {"name": lease_name, "namespace": cluster.namespace},
        "spec": {"holderIdentity": "killed upgrade", "renewTime": datetime.now(UTC).strftime("%FT%T.%fZ")},
    }
    kubectl("apply", "-f", "-", text=json.dumps(lease))

    backup = start_upgrade(cluster, playbook="backup")
    backup.wait_for_output(f"Lease {lease_name}")
    staged = {
        "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": 3}},
        "template": {"metadata": {"annotations": {"example.com/untested": "true"}}},
    }
    patch = json.dumps({"spec": staged})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "--type=merge", "-p", patch)

    assert backup.wait_for_exit() and "revisions_differ" in backup.output, backup.output
    assert list_snapshot_contents(cluster) == []
