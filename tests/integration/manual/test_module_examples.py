# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the EXAMPLES of every module as one play each, with the test's names in place of the reader's."""

from __future__ import annotations

import importlib
import json
import pathlib
import re

import pytest
import yaml

from tests.integration.broker.conftest import members
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members.login import apply_secret
from tests.integration.support.services.monitoring import install_operator_crds
from tests.integration.support.services.s3 import S3
from tests.integration.trial.support import format_faulty_image_name
from tests.real.support.broker import ManagedBroker
from tools.environment import COLLECTION, ROOT

__all__ = ["members"]
pytestmark = pytest.mark.long

IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"
MODULES = {path.stem for path in (ROOT / "plugins/modules").glob("pc_*.py")}


class Examples:
    """Runs examples against one cluster."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path) -> None:
        self.cluster = cluster
        self.replacements = {
            "/var/tmp": str(folder),
            "namespace: robustmq": f"namespace: {cluster.namespace}",
        }

    def run(self, module, replacements=None, fails_with=None, only=slice(None), **variables):
        """Return the result of the module's last call, after the expected end of the play."""
        text = importlib.import_module(f"ansible_collections.{COLLECTION}.plugins.modules.{module}").EXAMPLES
        for old, new in ((replacements or {}) | self.replacements).items():
            text = text.replace(old, new)
        play = {
            "hosts": "localhost",
            "gather_facts": False,
            "vars": variables,
            "module_defaults": {f"group/{COLLECTION}.all": {"namespace": self.cluster.namespace}},
            "tasks": yaml.safe_load(text)[only],
        }
        run = self.cluster.run_ansible(["ansible-playbook", "/dev/stdin"], json.dumps([play]))
        assert (run.failure().get("reason", "") if run.exit_code else None) == fails_with, run.output
        return run.last_result(module)


@pytest.mark.usefixtures("default_requests")
def test_example_of_pc_apply_deploys_three_members(cluster, tmp_path):
    assert Examples(cluster, tmp_path).run("pc_apply")["changed"]
    assert cluster.get("statefulset", NAME)["status"]["readyReplicas"] == 3


@pytest.fixture
def examples(members, class_name, tmp_path):
    """Return a runner for a cluster with a broker, on volumes that can grow."""
    xfs = {"type": "gp3", "csi.storage.k8s.io/fstype": "xfs"}
    members.play_successfully("deploy", pc_storage_class=class_name, pc_storage_parameters=xfs)
    ManagedBroker.deploy(members)
    return Examples(members, tmp_path)


def test_this_file_runs_the_examples_of_every_module():
    assert set(re.findall(r'\.run\(\s*"(pc_\w+)"', pathlib.Path(__file__).read_text())) == MODULES


def test_examples_of_the_reading_modules(examples):
    namespace = examples.cluster.namespace
    assert examples.run("pc_health", {"stable_seconds: 30": "stable_seconds: 1"})["healthy"]
    volumes = examples.run("pc_pvc_check", {"minutes: 5": "seconds: 1"})
    assert volumes["ok"] and volumes["broker_claim"]
    fleet = examples.run(
        "pc_fleet", {"mq, context: europe": namespace, "mq-staging": "missing"}, pc_namespace=namespace
    )
    assert [each["host"] for each in fleet["clusters"] if not each["reason"]] == ["europe"]
    assert examples.run("pc_placement", {"eu-west-1a": read_node(examples)}, fails_with="")["outages"][0][
        "stopped"
    ]
    bundle = examples.run(
        "pc_evidence", {"must_pass: true": "must_pass: true\n        name: missing"}, "set_missing"
    )
    assert pathlib.Path(bundle["path"]).is_file()
    examples.run("pc_variables")
    examples.run("pc_summary")


def read_node(examples):
    return examples.cluster.get("pod", f"{NAME}-1")["spec"]["nodeName"]


def test_examples_of_the_broker_modules(examples):
    members = examples.cluster
    own = members.get("statefulset", "broker")["spec"]["template"]["spec"]["volumes"]
    certificate = next(
        each["secret"]["secretName"] for each in own if "tls" in each["name"] and "secret" in each
    )
    copy = {**members.get("secret", certificate), "metadata": {"name": "mqtt-certificate"}}
    kubectl("create", "-n", members.namespace, "-f", "-", text=json.dumps(copy))
    assert examples.run("pc_broker")["changed"]
    apply_secret(members, "device-passwords", valve="a-long-valve-password")
    assert examples.run("pc_mqtt_users", vault_door_password="a-long-door-password")["changed"]
    install_operator_crds()
    assert examples.run("pc_monitoring")["changed"]


def test_examples_of_the_backup_modules(examples, tmp_path):
    members = examples.cluster
    s3 = S3(members)
    s3.apply_credentials()
    repository = {"s3:https://s3.example.com/placement-center": s3.backup_variables["pc_backup_repository"]}
    assert examples.run("pc_backup", repository)["level"] == 2
    backup_id = examples.run("pc_backup_info")["backups"][-1]["id"]
    scratch = Cluster(f"{members.namespace}-drill")
    kubectl("create", "namespace", scratch.namespace)
    try:
        assert examples.run("pc_drill", {"robustmq-drill": scratch.namespace})["changed"]
    finally:
        scratch.remove()
    assert examples.run("pc_restore", {"20261125-070501-4f3a": backup_id})["state"] == "done"
    assert not examples.run("pc_recover")["changed"]
    receipt = next(iter(members.get("configmap", f"{NAME}-receipts")["data"].values()))
    (tmp_path / "20260101T000000.000Z-update-1a2b3c.json").write_text(receipt)
    assert pathlib.Path(examples.run("pc_report")["path"]).is_file()
    assert examples.run("pc_schedule", {"*/5 * * * *": "0 0 29 2 *"})["changed"]


def test_examples_of_the_update_modules(examples):
    members, new_image = examples.cluster, "ghcr.io/robustmq/robustmq:v0.4.12"
    assert examples.run("pc_pause")["changed"]
    first = members.get("statefulset", NAME)["status"]["currentRevision"]
    assert examples.run("pc_partition_step", {IMAGE: new_image, "stable_seconds: 30": "stable_seconds: 1"})[
        "changed"
    ]
    assert not examples.run("pc_rollback", {"placement-center-6d5f8b7c4": first})["changed"]
    assert {each["revision"] for each in examples.run("pc_history")["members"]} == {first}
    assert examples.run("pc_stage")["changes"]


def test_example_of_pc_offline_upgrade_reaches_an_image_that_cannot_run_beside_the_current_one(examples):
    assert examples.run("pc_offline_upgrade", next_image=format_faulty_image_name("apart"))["state"] == "done"


def test_examples_of_the_member_modules(examples):
    members = examples.cluster
    planned = examples.run("pc_restart", only=slice(None, None, 2))  # the only node cannot be drained
    assert planned["changed"] and planned["next_action"] == "wait"
    examples.run("pc_gather")
    assert examples.run("pc_replace_member", only=slice(2, None))["changed"]
    assert examples.run("pc_pvc_grow", {"40Gi": "2Gi"})["changed"]
    assert examples.run("pc_hibernate")["changed"]
    assert examples.run("pc_fence")["changed"]
    members.play_successfully("fence", pc_ordinal=1, pc_fence=False)
    examples.run("pc_scale", {"replicas: 5": "replicas: 5\n    gather: true"})
    assert members.get("statefulset", NAME)["status"]["readyReplicas"] == 5
    assert examples.run("pc_protect")["changed"]
    members.run_module("pc_protect", state="absent")
    assert examples.run("pc_destroy")["changed"] and not members.find("statefulset", NAME)
