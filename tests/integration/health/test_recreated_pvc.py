# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes recreates a deleted PVC with an empty volume.

The member then serves, but it is not reported healthy until its records have been compared.
"""

from __future__ import annotations

import json
import pathlib
import re
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.call_health import get_reason_codes_with_members, probe_health
from tests.integration.support.playbooks.replace_runs import find_member_pvc
from tests.integration.support.playbooks.runbook import Runbook
from tests.integration.support.playbooks.upgrade_runs import read_annotation, read_pod_uid
from tests.support.documented import RST


def read_recorded_pvcs(cluster: Cluster) -> dict[str, list[str]]:
    """Return the UID and the PV name of each PVC, as recorded on the StatefulSet."""
    return t.cast(dict[str, list[str]], json.loads(read_annotation(cluster, "claims") or "{}"))


def read_actual_pvcs(cluster: Cluster) -> dict[str, list[str]]:
    """Return the actual UID and PV name of each PVC."""
    pvcs = cluster.get("pvc")["items"]
    return {c["metadata"]["name"]: [c["metadata"]["uid"], c["spec"]["volumeName"]] for c in pvcs}


@pytest.mark.long
def test_recreated_pvc_is_reported_as_claim_unknown_until_deploy_has_compared_its_records(
    cluster: Cluster, operator: Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    account = operator("operator", table.READ_KUBELETS)
    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    first = cluster.play("deploy")
    assert first.exit_code == 0 and read_recorded_pvcs(cluster) == read_actual_pvcs(cluster), first.output
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        wait_until(lambda: len(writer.acknowledged), lambda count: count > 50)

    leader = probe_health(cluster.namespace)["groups"][0]["leader"]
    ordinal = max({0, 1, 2} - {leader})
    old_pvc, other_pod_uids = (
        find_member_pvc(cluster, ordinal),
        [read_pod_uid(cluster, o) for o in range(3) if o != ordinal],
    )
    kubectl("delete", "pvc", old_pvc["metadata"]["name"], "-n", cluster.namespace, "--wait=false")
    kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace)
    health = wait_until(
        lambda: probe_health(cluster.namespace),
        lambda health: get_reason_codes_with_members(health) == {("claim_unknown", ordinal)},
        90,
    )
    (reason,) = health["reasons"]
    assert not health["healthy"] and health["restart_safe"] == [ordinal]
    for volume in (old_pvc["spec"]["volumeName"], find_member_pvc(cluster, ordinal)["spec"]["volumeName"]):
        assert volume in reason["message"]
    check = cluster.run_module("pc_pvc_check", min_free_percent=0)
    assert [(r["code"], r["ordinal"]) for r in check["reasons"]] == [("claim_unknown", ordinal)]

    failure = cluster.play("replace_member", pc_ordinal=ordinal).failure()
    assert failure["reason"] == "nothing_to_replace" and "deploy" in failure["hint"], failure

    versions = cluster.read_resource_versions()
    plan = cluster.play("deploy", "--check")
    record = {"action": "record", "kind": "StatefulSet", "name": NAME}
    assert (
        record in plan.last_result("pc_apply")["actions"] and cluster.read_resource_versions() == versions
    ), plan.output
    runbook = Runbook(cluster, tmp_path, QUICK_VARIABLES)
    output = runbook.run("empty-volume")
    assert read_recorded_pvcs(cluster) == read_actual_pvcs(cluster), output
    assert probe_health(cluster.namespace)["healthy"] and writer.find_lost_writes() == []
    assert [read_pod_uid(cluster, o) for o in range(3) if o != ordinal] == other_pod_uids, (
        "no other member was restarted"
    )

    versions = cluster.read_resource_versions()
    second_deploy = cluster.play("deploy")
    assert second_deploy.changed == 0 and cluster.read_resource_versions() == versions, (
        "a second run writes nothing"
    )

    cluster.env.clear()
    check_only_a_user_can_accept_a_majority_of_unknown_volumes(cluster)


def read_documented_reset_command(cluster: Cluster) -> list[str]:
    """Return the kubectl arguments with which reason_codes.rst tells a user to remove the record of PVCs."""
    (command,) = re.findall(
        r"``kubectl (annotate statefulset NAME \S+/claims-)``", (RST / "reason_codes.rst").read_text()
    )
    return [*command.replace("NAME", NAME).split(), "-n", cluster.namespace]


def check_only_a_user_can_accept_a_majority_of_unknown_volumes(cluster: Cluster) -> None:
    """Simulate a cluster whose objects were all restored from elsewhere, with PVs of other names."""
    original_record = read_recorded_pvcs(cluster)
    other_record = {name: [uid, f"{volume}-before"] for name, (uid, volume) in original_record.items()}
    record = f"placement-center.robustmq.io/claims={json.dumps(other_record)}"
    kubectl("annotate", "statefulset", NAME, "-n", cluster.namespace, "--overwrite", record)
    assert get_reason_codes_with_members(probe_health(cluster.namespace)) == {
        ("claim_unknown", o) for o in range(3)
    }

    rejected = cluster.play("deploy", pc_wait_patience=2)
    assert rejected.failure()["reason"] == "claim_unknown", rejected.output
    assert "3 of 3" in " ".join(rejected.output.split()) and read_recorded_pvcs(cluster) == other_record

    kubectl(*read_documented_reset_command(cluster))
    assert probe_health(cluster.namespace)["healthy"], "without a record, no PVC counts as unknown"
    accepted = cluster.play("deploy")
    assert accepted.exit_code == 0 and read_recorded_pvcs(cluster) == original_record, accepted.output
