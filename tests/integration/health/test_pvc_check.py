# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""pc_pvc_check against real PVCs that are healthy, full, left over, wrong, pending or lost.

It also runs with insufficient permissions.
"""

from __future__ import annotations

import json
import pathlib
import typing as t
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.pvc_check.run import (
    check_pvcs,
)
from ansible_collections.robustmq.placement_center.plugins.modules import pc_pvc_check

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.faults import fill_volume
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.playbooks.call_health import DEFAULTS
from tests.support.phrases import Phrase

PVC_NAMES = [f"data-{NAME}-{i}" for i in range(3)]


def run_pvc_check(cluster: Cluster, **options: t.Any) -> Object:
    """Run the check in this process, to save Ansible's start. Return an error as the module would."""
    module_defaults = {name: option.get("default") for name, option in pc_pvc_check.SPEC.items()}
    try:
        return check_pvcs(
            ModuleContext(
                ModuleOptions.from_params(
                    {**DEFAULTS, **module_defaults, "namespace": cluster.namespace, **options}
                ),
                False,
            )
        )
    except PcError as exc:
        return {"reason": exc.reason, **exc.partial_result}


def get_codes(findings: list[Object]) -> set[tuple[str, int | None]]:
    return {(f["code"], f["ordinal"]) for f in findings}


def wait_for_result(
    cluster: Cluster, accept: Callable[[Object], t.Any], seconds: float = 45, **options: t.Any
) -> Object:
    """Repeat the check until ``accept`` is true for its result, and return that result.

    The kubelet measures every ten seconds, and controllers also need time.
    """
    return wait_until(lambda: run_pvc_check(cluster, **options), accept, seconds, pause=0.5)


def build_pvc(
    cluster: Cluster, name: str, storage_class: str = "ssd", size: str = "1Gi", **extra_spec: t.Any
) -> Object:
    return {
        "apiVersion": "v1",
        "kind": "PersistentVolumeClaim",
        "metadata": {"name": name, "namespace": cluster.namespace, "labels": extra_spec.pop("labels", {})},
        "spec": {
            "accessModes": ["ReadWriteOnce"],
            "storageClassName": storage_class,
            "resources": {"requests": {"storage": size}},
            **extra_spec,
        },
    }


def apply(*objects: Object) -> None:
    kubectl("apply", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def find_message(result: Object, code: str) -> str:
    return next(str(f["message"]) for f in (*result["reasons"], *result["concerns"]) if f["code"] == code)


def test_pvc_check_reports_a_missing_statefulset(cluster: Cluster) -> None:
    result = cluster.run_module("pc_pvc_check")
    assert (
        not result["ok"] and not result["changed"] and get_codes(result["reasons"]) == {("set_missing", None)}
    )
    result = cluster.run_module("pc_pvc_check", must_pass=True)
    assert result["failed"] and result["reason"] == "set_missing" and result["claims"] == []


@pytest.mark.parametrize(
    "options", [{"min_free_percent": 101}, {"min_free_percent": -1}, {"previous": {"healthy": True}}]
)
def test_pvc_check_rejects_invalid_options(cluster: Cluster, options: Object) -> None:
    assert run_pvc_check(cluster, **options)["reason"] == "bad_input"


def check_pvcs_of_a_running_cluster(cluster: Cluster) -> None:
    """Check one cluster's PVCs in turn: healthy, growing, next to foreign PVCs, full, resizing, deleted."""
    healthy = wait_for_result(cluster, lambda result: result["ok"])
    assert [row["claim"] for row in healthy["claims"]] == PVC_NAMES and healthy["requests"] <= 12
    for row in healthy["claims"]:
        expected = {
            "phase": "Bound",
            "capacity": "1Gi",
            "class": "ssd",
            "reclaim_policy": "Retain",
            "driver": "ebs.csi.aws.com",
            "expandable": True,
        }
        assert expected.items() <= row.items() and row["pods"] == [f"{NAME}-{row['ordinal']}"]
        assert row["used_bytes"] > 0 and row["inodes_used"] > 0 and row["bytes_per_hour"] is None
        assert row["volume"] == cluster.get("pvc", row["claim"])["spec"]["volumeName"]
    assert get_codes(healthy["concerns"]) <= {("no_snapshot_class", None)}

    with (find_data_dir(cluster, 1) / "grown").open("wb") as file:
        file.write(bytes(64 << 20))
    grown = wait_for_result(
        cluster, lambda result: (result["claims"][1]["bytes_per_hour"] or 0) > 64 << 20, previous=healthy
    )
    assert grown["ok"] and 0 < grown["claims"][1]["hours_until_full"] < 10

    apply(build_pvc(cluster, f"data-{NAME}-3"), build_pvc(cluster, "data-other-0", labels={"app": "other"}))
    with_orphan = run_pvc_check(cluster)
    assert (
        with_orphan["ok"]
        and ("orphan", 3) in get_codes(with_orphan["concerns"])
        and with_orphan["foreign"] == []
    )
    assert [o["claim"] for o in with_orphan["orphans"]] == [f"data-{NAME}-3"]

    with fill_volume(find_data_dir(cluster, 2)):
        full = wait_for_result(cluster, lambda result: not result["ok"])
        assert get_codes(full["reasons"]) == {("volume_full", 2)} and full["claims"][2]["free_percent"] < 10
        assert run_pvc_check(cluster, must_pass=True)["reason"] == "volume_full"
    wait_for_result(cluster, lambda result: result["ok"])

    kubectl(
        "patch",
        "pvc",
        PVC_NAMES[1],
        "-n",
        cluster.namespace,
        "-p",
        '{"spec":{"resources":{"requests":{"storage":"2Gi"}}}}',
    )
    resizing = run_pvc_check(cluster)
    assert get_codes(resizing["reasons"]) == {("resize_pending", 1)} and ("claim_larger", 1) in get_codes(
        resizing["concerns"]
    )
    kubectl("delete", "pvc", PVC_NAMES[2], "-n", cluster.namespace, "--wait=false")
    assert ("claim_terminating", 2) in get_codes(run_pvc_check(cluster)["reasons"])


@pytest.fixture
def observer(cluster: Cluster, tmp_path: pathlib.Path) -> Iterator[Operator]:
    """Yield an account with the documented Role, but without the optional Role for node statistics."""
    account = Operator(cluster, tmp_path, "observer")
    yield account
    account.remove()


def test_pvc_check_reports_missing_permissions_and_each_state_of_a_running_clusters_pvcs(
    cluster: Cluster, observer: Operator
) -> None:
    assert cluster.play("deploy").exit_code == 0
    check_missing_permissions_are_named(cluster, observer)
    check_pvcs_of_a_running_cluster(cluster)


def check_missing_permissions_are_named(cluster: Cluster, observer: Operator) -> None:
    """Check first without access to node statistics, then also without access to cluster-scoped objects."""
    result = run_pvc_check(cluster, kubeconfig=observer.kubeconfig)
    assert result["ok"] and get_codes(result["concerns"]) >= {("space_unread", i) for i in range(3)}
    result = run_pvc_check(cluster, kubeconfig=observer.kubeconfig, min_free_percent=10)
    assert get_codes(result["reasons"]) == {("free_space_unknown", i) for i in range(3)}
    assert "nodes/proxy" in find_message(result, "free_space_unknown")
    assert run_pvc_check(cluster, kubeconfig=observer.kubeconfig, min_free_percent=0, must_pass=True)["ok"]
    kubectl("delete", "clusterrolebinding", f"placement-center-observer-{cluster.namespace}")
    result = wait_for_result(
        cluster, lambda result: not result["ok"], kubeconfig=observer.kubeconfig, min_free_percent=0
    )
    assert {code for code, _ordinal in get_codes(result["reasons"])} == {"forbidden"}
    messages = " ".join(r["message"] for r in result["reasons"])
    assert all(
        f'resource "{kind}"' in messages
        for kind in ("persistentvolumes", "storageclasses", "volumesnapshotclasses")
    ), messages


@pytest.fixture
def storage_classes(cluster: Cluster) -> Iterator[tuple[str, str]]:
    """Yield the names of two StorageClasses.

    The first deletes its volumes, binds them immediately and cannot expand them. The driver rejects the
    parameters of the second.
    """
    deleting_class, invalid_class = f"deletes-{cluster.namespace}", f"refused-{cluster.namespace}"
    meta = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "provisioner": "ebs.csi.aws.com",
        "volumeBindingMode": "Immediate",
    }
    kubectl("create", "namespace", cluster.namespace)
    apply(
        {**meta, "metadata": {"name": deleting_class}, "reclaimPolicy": "Delete"},
        {
            **meta,
            "metadata": {"name": invalid_class},
            "reclaimPolicy": "Delete",
            "parameters": {"colour": "red"},
            "allowVolumeExpansion": True,
        },
    )
    yield deleting_class, invalid_class
    kubectl("delete", "storageclass", deleting_class, invalid_class)


def build_statefulset(cluster: Cluster, storage_class: str) -> Object:
    """Return a StatefulSet of five unschedulable pods, so that their PVCs exist but are never written to."""
    labels = {"app": "adopted"}
    template = build_pvc(cluster, "data", storage_class, "2Gi")
    pod = {
        "nodeSelector": {"no": "node"},
        "containers": [
            {"name": "c", "image": "none", "volumeMounts": [{"name": "data", "mountPath": "/data"}]}
        ],
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": {"name": NAME, "namespace": cluster.namespace},
        "spec": {
            "replicas": 5,
            "serviceName": "none",
            "podManagementPolicy": "Parallel",
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
            "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": template["spec"]}],
        },
    }


def build_static_pv(cluster: Cluster, storage_class: str) -> Object:
    return {
        "apiVersion": "v1",
        "kind": "PersistentVolume",
        "metadata": {"name": f"lost-{cluster.namespace}"},
        "spec": {
            "capacity": {"storage": "2Gi"},
            "accessModes": ["ReadWriteOnce"],
            "persistentVolumeReclaimPolicy": "Retain",
            "storageClassName": storage_class,
            "csi": {"driver": "ebs.csi.aws.com", "volumeHandle": f"none-{cluster.namespace}"},
            "claimRef": {"namespace": cluster.namespace, "name": f"data-{NAME}-4"},
        },
    }


@pytest.mark.core
def test_pvc_check_reports_each_kind_of_pvc_problem_with_its_reason_code(
    cluster: Cluster, storage_classes: tuple[str, str]
) -> None:
    """The PVCs are created by hand before the StatefulSet, as in an adopted cluster."""
    deleting_class, invalid_class = storage_classes
    lost_pv = f"lost-{cluster.namespace}"
    apply(
        build_pvc(cluster, f"data-{NAME}-0", deleting_class, "1Gi"),
        build_pvc(cluster, f"data-{NAME}-1", invalid_class, "2Gi"),
        build_pvc(cluster, f"data-{NAME}-2", deleting_class, "2Gi", labels={"app": "other"}),
        build_static_pv(cluster, deleting_class),
        build_pvc(cluster, f"data-{NAME}-4", deleting_class, "2Gi", volumeName=lost_pv),
    )
    kubectl(
        "wait",
        "--for=jsonpath={.status.phase}=Bound",
        f"pvc/data-{NAME}-4",
        "-n",
        cluster.namespace,
        "--timeout=60s",
    )
    apply(build_statefulset(cluster, deleting_class))
    shared_volume = {"name": "v", "persistentVolumeClaim": {"claimName": f"data-{NAME}-3"}}
    spec = {
        "nodeSelector": {"no": "node"},
        "containers": [{"name": "c", "image": "none"}],
        "volumes": [shared_volume],
    }
    apply(
        {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": "stranger", "namespace": cluster.namespace},
            "spec": spec,
        }
    )
    kubectl("delete", "pv", lost_pv, "--wait=false")
    kubectl("patch", "pv", lost_pv, "-p", '{"metadata":{"finalizers":null}}', check=False)
    expected = {
        ("claim_size", 0),
        ("claim_pending", 1),
        ("claim_class", 1),
        ("claim_foreign", 2),
        ("claim_shared", 3),
        ("claim_lost", 4),
    }

    def has_expected_reasons(result: Object) -> bool:
        return get_codes(result["reasons"]) == expected and "unknown parameter" in find_message(
            result, "claim_pending"
        )

    result = wait_for_result(cluster, has_expected_reasons, 60, min_free_percent=0)
    assert {o for c, o in get_codes(result["concerns"]) if c == "reclaim_delete"} == {0, 2, 3}
    assert ("not_expandable", None) in get_codes(result["concerns"])
    assert [f["claim"] for f in result["foreign"]] == [f"data-{NAME}-2"]
    unmounted = run_pvc_check(cluster)
    assert {("free_space_unknown", o) for o in (0, 2, 3)} <= get_codes(unmounted["reasons"])
    assert Phrase.NOT_MOUNTED in find_message(unmounted, "free_space_unknown")
