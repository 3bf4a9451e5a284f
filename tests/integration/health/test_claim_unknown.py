# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A claim that somebody deletes is made again by Kubernetes, empty: its member serves, and is not called
healthy before its content was compared.
"""

from __future__ import annotations

import json
import pathlib
import re
import typing as t

import pytest

from tests.documented import RST
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.call_health import probe_health, reason_codes_with_members
from tests.integration.support.playbooks.replace_runs import find_member_pvc
from tests.integration.support.playbooks.runbook import Runbook
from tests.integration.support.playbooks.upgrade_runs import read_annotation, read_pod_uid


def recorded(cluster: Cluster) -> dict[str, list[str]]:
    """Claim -> its UID and volume, as the set has them."""
    return t.cast(dict[str, list[str]], json.loads(read_annotation(cluster, "claims") or "{}"))


def bound(cluster: Cluster) -> dict[str, list[str]]:
    """The same, as the claims are."""
    claims = cluster.get("pvc")["items"]
    return {c["metadata"]["name"]: [c["metadata"]["uid"], c["spec"]["volumeName"]] for c in claims}


@pytest.mark.long
def test_a_claim_made_again_by_the_controller_is_unknown_until_a_deployment_has_compared_it(
    cluster: Cluster, operator: t.Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    account = operator("observe", "node-statistics", "deploy", "api-server")
    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    first = cluster.play("deploy")
    assert first.exit_code == 0 and recorded(cluster) == bound(cluster), first.output
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        wait_until(lambda: len(writer.acknowledged), lambda written: written > 50)

    leader = probe_health(cluster.namespace)["groups"][0]["leader"]
    lost = max({0, 1, 2} - {leader})
    old, others = find_member_pvc(cluster, lost), [read_pod_uid(cluster, o) for o in range(3) if o != lost]
    kubectl("delete", "pvc", old["metadata"]["name"], "-n", cluster.namespace, "--wait=false")
    kubectl("delete", "pod", f"{NAME}-{lost}", "-n", cluster.namespace)
    found = wait_until(
        lambda: probe_health(cluster.namespace),
        lambda found: reason_codes_with_members(found) == {("claim_unknown", lost)},
        90,
    )
    (reason,) = found["reasons"]
    assert not found["healthy"] and found["restart_safe"] == [lost]
    for volume in (old["spec"]["volumeName"], find_member_pvc(cluster, lost)["spec"]["volumeName"]):
        assert volume in reason["message"]
    check = cluster.run_module("pc_pvc_check", min_free_percent=0)
    assert [(r["code"], r["ordinal"]) for r in check["reasons"]] == [("claim_unknown", lost)]

    failure = cluster.play("replace_member", pc_ordinal=lost).failure()
    assert failure["reason"] == "nothing_to_replace" and "deploy" in failure["hint"], failure

    written = cluster.read_resource_versions()
    plan = cluster.play("deploy", "--check")
    record = {"action": "record", "kind": "StatefulSet", "name": NAME}
    assert (
        record in plan.last_result("pc_apply")["actions"] and cluster.read_resource_versions() == written
    ), plan.output
    runbook = Runbook(cluster, tmp_path, QUICK_VARIABLES)
    output = runbook.run("empty-volume")
    assert recorded(cluster) == bound(cluster), output
    assert probe_health(cluster.namespace)["healthy"] and writer.find_lost_writes() == []
    assert [read_pod_uid(cluster, o) for o in range(3) if o != lost] == others, "nobody was restarted for it"

    written = cluster.read_resource_versions()
    again = cluster.play("deploy")
    assert again.changed == 0 and cluster.read_resource_versions() == written, "a second run writes nothing"

    cluster.env.clear()
    check_only_a_user_can_accept_a_majority_of_unknown_volumes(cluster)


def typed(cluster: Cluster) -> list[str]:
    """The command of the page of reason codes by which a person takes the record away."""
    (command,) = re.findall(
        r"``kubectl (annotate statefulset NAME \S+/claims-)``", (RST / "reason_codes.rst").read_text()
    )
    return [*command.replace("NAME", NAME).split(), "-n", cluster.namespace]


def check_only_a_user_can_accept_a_majority_of_unknown_volumes(cluster: Cluster) -> None:
    """As after the whole cluster's objects were brought back from elsewhere, with volumes of other names."""
    mine = recorded(cluster)
    others = {name: [uid, f"{volume}-before"] for name, (uid, volume) in mine.items()}
    record = f"placement-center.robustmq.io/claims={json.dumps(others)}"
    kubectl("annotate", "statefulset", NAME, "-n", cluster.namespace, "--overwrite", record)
    assert reason_codes_with_members(probe_health(cluster.namespace)) == {
        ("claim_unknown", o) for o in range(3)
    }

    refused = cluster.play("deploy", pc_wait_patience=2)
    assert refused.failure()["reason"] == "claim_unknown", refused.output
    assert "3 of 3" in " ".join(refused.output.split()) and recorded(cluster) == others

    kubectl(*typed(cluster))
    assert probe_health(cluster.namespace)["healthy"], "a set without a record is as before there was one"
    accepted = cluster.play("deploy")
    assert accepted.exit_code == 0 and recorded(cluster) == mine, accepted.output
