# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The support bundle of a real cluster with a crashed member contains every part and no secret.

The bundle is collected with only the documented permissions.
"""

from __future__ import annotations

import gzip
import json
import os
import pathlib
import signal
import stat
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import (
    CLUSTER_SPEC,
    ModuleContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.evidence.run import (
    collect_support_bundle,
)
from ansible_collections.robustmq.placement_center.plugins.modules import pc_evidence

from tests.integration.support.access.operator_account import Operator, remove_permission
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.members.member_processes import wait_for_server_pid
from tests.integration.support.playbooks.evidence_archive import read_archive

PASSWORD, CONFIG_SECRET, ANNOTATION_SECRET, EVENT_SECRET = (
    "planted-swordfish-1",
    "planted-herring-2",
    "planted-pike-3",
    "planted-carp-4",
)
TEST_SECRETS = (PASSWORD, CONFIG_SECRET, ANNOTATION_SECRET, EVENT_SECRET)
KINDS = (
    *(
        "configmaps",
        "controllerrevisions",
        "endpointslices",
        "leases",
        "networkpolicies",
        "nodes",
        "persistentvolumeclaims",
    ),
    *("persistentvolumes", "poddisruptionbudgets", "pods", "services", "statefulsets", "storageclasses"),
)
BUNDLE_PARTS = {
    *(f"objects/{kind}.json" for kind in KINDS),
    *("events.json", "health.json", "history.json", "manifest.json", "receipts.json", "versions.json"),
    *(f"logs/{NAME}-{ordinal}/{NAME}.log" for ordinal in range(3)),
    f"logs/{NAME}-2/{NAME}.previous.log",
}


def collect_bundle(cluster: Cluster, dest: pathlib.Path, **options: t.Any) -> Object:
    """Call the code of ``pc_evidence`` in this process, to save Ansible's startup time. Return its result."""
    defaults = {
        name: option.get("default")
        for spec in (AUTH_SPEC, CLUSTER_SPEC, pc_evidence.SPEC)
        for name, option in spec.items()
    }
    return collect_support_bundle(
        ModuleContext(
            ModuleOptions.from_params(
                {**defaults, "namespace": cluster.namespace, "dest": str(dest), **options}
            ),
            False,
        )
    )


def create_objects_with_secrets(cluster: Cluster) -> None:
    """Create objects that contain test secrets, and a Lease and receipts for the bundle to include.

    The secrets are in a ConfigMap's data, in an annotation and in an Event's message.
    """
    objects: list[Object] = [
        {
            "kind": "ConfigMap",
            "apiVersion": "v1",
            "metadata": {
                "name": f"{NAME}-extra",
                "annotations": {"example.com/api-token": ANNOTATION_SECRET},
            },
        },
        {
            "kind": "ConfigMap",
            "apiVersion": "v1",
            "metadata": {"name": f"{NAME}-receipts"},
            "data": {"1": json.dumps({"step": 1})},
        },
        {
            "kind": "Lease",
            "apiVersion": "coordination.k8s.io/v1",
            "metadata": {"name": f"{NAME}-operation"},
            "spec": {"holderIdentity": "me"},
        },
        {
            "kind": "Event",
            "apiVersion": "v1",
            "metadata": {"name": "said"},
            "involvedObject": {"kind": "StatefulSet", "name": NAME, "namespace": cluster.namespace},
            "message": f"joined with {PASSWORD}, Authorization: Bearer {EVENT_SECRET}",
            "type": "Warning",
        },
    ]
    objects[0]["data"] = {"client.toml": f'[db]\nuser = "mq"\npassword = "{CONFIG_SECRET}"\n'}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text="\n---\n".join(map(json.dumps, objects)))


def kill_member_and_wait_for_restart(cluster: Cluster, ordinal: int) -> None:
    pid = wait_for_server_pid(cluster, ordinal)
    os.kill(pid, signal.SIGKILL)
    wait_for_server_pid(cluster, ordinal, other_than=pid)


@pytest.mark.core
def test_support_bundle_contains_every_part_and_no_secret(
    cluster: Cluster, operator: Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    account = operator("operator")
    assert cluster.play("deploy", pc_env={"MQ_PASSWORD": PASSWORD, "PLAIN": "plain-trout-5"}).exit_code == 0
    create_objects_with_secrets(cluster)
    kill_member_and_wait_for_restart(cluster, 2)
    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    cluster.env.pop("KUBECONFIG", None)
    run = cluster.play("evidence", pc_evidence_dest=str(tmp_path / "made"))
    assert run.exit_code == 0, run.output
    result = run.last_result("pc_evidence")
    assert result["failed_items"] == [] and result["path"] in run.output
    path = pathlib.Path(result["path"])
    assert stat.S_IMODE(path.stat().st_mode) == 0o600 and path.stat().st_size == result["size"]
    files = read_archive(result["path"])
    assert set(files) == set(result["entries"]) == BUNDLE_PARTS
    archive_bytes = gzip.decompress(path.read_bytes())
    assert not [secret for secret in (*TEST_SECRETS, read_token(account)) if secret.encode() in archive_bytes]
    assert b"plain-trout-5" in archive_bytes and b"<redacted>" in files["objects/statefulsets.json"]
    check_bundle_describes_the_crash(files)
    check_each_missing_permission_fails_only_its_parts(cluster, account, tmp_path)


def read_token(account: Operator) -> str:
    return str(json.loads(pathlib.Path(account.kubeconfig).read_text())["users"][0]["user"]["token"])


def check_bundle_describes_the_crash(files: dict[str, bytes]) -> None:
    health, manifest = json.loads(files["health.json"]), json.loads(files["manifest.json"])
    assert health["members"][2]["restarts"] == 1 and health["members"][2]["last_exit"].startswith(
        "exit code 137"
    )
    assert {entry["name"] for entry in manifest["entries"]} | {"manifest.json"} == set(files) and manifest[
        "failed"
    ] == []
    assert json.loads(files["history.json"])["revisions"][0]["members"] == [0, 1, 2]
    assert json.loads(files["receipts.json"]) == {"1": json.dumps({"step": 1})}
    assert json.loads(files["versions.json"])["serverVersion"]["gitVersion"]
    assert len(json.loads(files["objects/persistentvolumes.json"])) == 3 and json.loads(
        files["objects/leases.json"]
    )
    previous_log, current_log = (
        files[f"logs/{NAME}-2/{NAME}{suffix}.log"].decode().splitlines() for suffix in (".previous", "")
    )
    assert previous_log and current_log and previous_log[-1][:20] <= current_log[0][:20], (
        "the previous log must end before the current one"
    )


def check_each_missing_permission_fails_only_its_parts(
    cluster: Cluster, account: Operator, folder: pathlib.Path
) -> None:
    name = f"placement-center-operator-{cluster.namespace}"
    role = json.loads(kubectl("get", "role", name, "-n", cluster.namespace, "-o", "json"))
    for permission in (
        *(Permission("get", resource) for resource in ("pods", "pods/log")),  # the CLI gets the pod first
        *(Permission("list", resource) for resource in ("services", "configmaps", "leases")),
    ):
        apply_role(cluster, name, remove_permission(role["rules"], permission))
        result = collect_bundle(cluster, folder, kubeconfig=account.kubeconfig, tail=10)
        failed_items = {item["item"] for item in result["failed_items"]}
        assert failed_items == list_parts_that_need(permission), (permission, result["failed_items"])
        assert all("forbidden" in item["reason"] for item in result["failed_items"])
        assert {
            entry["item"] for entry in json.loads(read_archive(result["path"])["manifest.json"])["failed"]
        } == failed_items
    apply_role(cluster, name, role["rules"])


def list_parts_that_need(permission: Permission) -> set[str]:
    """Return the parts of the bundle that cannot be collected without this permission."""
    if permission.resource.startswith("pods"):
        return {part for part in BUNDLE_PARTS if part.startswith("logs/")}
    return {f"objects/{permission.resource}.json"}


def apply_role(cluster: Cluster, name: str, rules: list[Object]) -> None:
    role = {
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": "Role",
        "metadata": {"name": name},
        "rules": rules,
    }
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(role))


def test_support_bundle_lists_the_failed_items_when_the_api_server_is_unreachable(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    result = collect_bundle(cluster, tmp_path, host="https://127.0.0.1:1", api_key="planted-token-of-mine")
    assert result["entries"] == ["manifest.json"]
    assert {"health.json", "events.json", "objects/statefulsets.json"} <= {
        item["item"] for item in result["failed_items"]
    }
    assert b"planted-token-of-mine" not in gzip.decompress(pathlib.Path(result["path"]).read_bytes())


def test_pc_evidence_in_check_mode_reports_a_change_and_writes_no_archive(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    planned = cluster.run_module("pc_evidence", "--check", dest=str(tmp_path / "none"))
    assert planned["changed"] and planned["entries"] == [] and not (tmp_path / "none").exists()
