# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented play with the roles ``storage``, ``config`` and ``statefulset``."""

from __future__ import annotations

import json
import pathlib
import re
import typing as t

import pytest

from tests.integration.broker.support import run_status
from tests.integration.log_hold.conftest import members
from tests.integration.support.cluster import NAME, Object, PlaybookResult, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.duties import list_duties
from tests.real.support.members import QUICK_VARIABLES, RealCluster

__all__ = ["members"]

pytestmark = pytest.mark.long

PLAY = pathlib.Path(__file__).parents[3] / "molecule/own_play/converge.yml"
KINDS = "statefulset,service,configmap,secret,pvc,pdb,networkpolicy"
# What differs between any two deployments: UIDs, Service addresses, and the hash of the random credentials.
RANDOM_TEXT = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?<=-admin-)[0-9a-f]+")


def run_play(members: RealCluster, *flags: str, **variables: t.Any) -> PlaybookResult:
    """Run the documented play, with small members in the test's namespace and StorageClass."""
    names = ("storage_class", "config_namespace", "statefulset_namespace", "statefulset_storage_class")
    extra_vars = {
        **dict.fromkeys(names, members.namespace),
        "statefulset_image": members.server.image,
        "statefulset_resources": QUICK_VARIABLES["pc_resources"],
        "statefulset_storage_size": QUICK_VARIABLES["pc_storage_size"],
        "statefulset_stable_seconds": QUICK_VARIABLES["pc_stable_seconds"],
        **variables,
    }
    run = members.run_ansible(["ansible-playbook", str(PLAY), "-e", json.dumps(extra_vars), *flags])
    assert run.exit_code == 0, run.output
    return run


def read_objects(members: RealCluster) -> dict[str, Object]:
    """Return the cluster's objects by kind and name, without the values that are random."""
    items = [*members.get(KINDS)["items"], members.get("storageclass", members.namespace)]
    addresses = {item["spec"]["clusterIP"] for item in items if item["kind"] == "Service"} - {"None"}
    for item in items:
        item.pop("status", None)
        for key in ("creationTimestamp", "generation", "resourceVersion"):
            item["metadata"].pop(key, None)
        if item["kind"] == "Secret":
            item["data"] = sorted(item["data"])
    text = re.sub(r"[\d.]{7,}", lambda match: "IP" if match[0] in addresses else match[0], json.dumps(items))
    return {
        f"{item['kind']}/{item['metadata']['name']}": item for item in json.loads(RANDOM_TEXT.sub("X", text))
    }


def remove_everything(members: RealCluster) -> None:
    volumes = [pvc["spec"]["volumeName"] for pvc in members.get("pvc")["items"]]
    members.remove()
    kubectl("delete", "storageclass", members.namespace)
    wait_until(lambda: not members.find("namespace", members.namespace), seconds=300, pause=2)
    wait_until(lambda: not any(members.find("pv", name) for name in volumes), seconds=120)


def test_play_with_the_storage_config_and_statefulset_roles_creates_the_same_objects_as_deploy(
    members, class_name
):
    members.has_default_probes = True
    members.play_successfully("deploy", pc_storage_class=class_name, pc_profile="", pc_guard_claims=True)
    expected = read_objects(members)
    remove_everything(members)

    plan = run_play(members, "--check", "--diff", statefulset_guard_claims=True)
    assert not members.find("namespace", members.namespace) and not members.find("storageclass", class_name)
    run_play(members, statefulset_guard_claims=True)
    created = read_objects(members)
    assert created == expected
    planned = {f"{each['kind']}/{each['name']}" for each in plan.last_result("pc_apply")["actions"]}
    assert {f"StatefulSet/{NAME}", f"StorageClass/{class_name}", f"ConfigMap/{NAME}-config"} <= planned
    check_protections_are_present(created)

    before = members.read_resource_versions()
    for flags in ((), ("--check",)):
        assert run_play(members, *flags, statefulset_guard_claims=True).changed == 0
    assert members.read_resource_versions() == before

    members.play_successfully("broker", pc_profile="")
    assert run_status(members, pc_profile="", pc_status_probe=True)["messages_flow"]


def check_protections_are_present(objects: dict[str, Object]) -> None:
    """Assert that the comparison was not between two clusters without protections."""
    names = [
        f"PodDisruptionBudget/{NAME}",
        f"NetworkPolicy/{NAME}",
        f"Secret/{NAME}-admin",
        f"Service/{NAME}-member-1",
    ]
    assert set(names) <= objects.keys()
    duties = list_duties(objects[f"StatefulSet/{NAME}"]["spec"]["template"])
    assert {"log-hold", "engine-role", "member-probes"} <= set(duties)
    finalizers = objects[f"PersistentVolumeClaim/data-{NAME}-1"]["metadata"]["finalizers"]
    assert "placement-center.robustmq.io/guard" in finalizers


def test_pc_apply_rejects_a_config_map_for_another_robustmq_version_until_the_play_sets_the_image(
    members, class_name
):
    assert members.run_module("pc_apply", profile="contract", storage={"name": class_name}, config={})[
        "changed"
    ]
    statefulset = {"image": members.server.image, "storage_class": class_name}
    failure = members.run_module("pc_apply", profile="auto", statefulset=statefulset)
    assert failure["reason"] == "config_missing" and "statefulset_image" in failure["hint"]

    one_member = {"config_replicas": 1, "statefulset_replicas": 1}
    assert run_play(members, **one_member).last_result("pc_health")["healthy"]
    check_a_new_configuration_is_planned_as_a_rolling_update(members, one_member)


def check_a_new_configuration_is_planned_as_a_rolling_update(members: RealCluster, variables: Object) -> None:
    before = members.read_resource_versions()
    plan = run_play(members, "--check", config_log_level="warn", **variables).last_result("pc_apply")
    assert plan["changed"] and plan["template"]
    assert members.read_resource_versions() == before
