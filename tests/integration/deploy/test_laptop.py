# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment without storage variables on a cluster that has no EBS driver and one small node."""

import json
import re

import pytest

from tests.integration.broker.conftest import _use_default_probes, members
from tests.integration.support.access.laptop_proxy import build_class, laptop_proxy
from tests.integration.support.cluster import NAME
from tests.integration.support.playbooks.hint_follower import follow_hint
from tests.integration.support.services.local_path import BY_NAME_CLASS, LOCAL_PATH_CLASS
from tests.support.messages import mentions

__all__ = ["_use_default_probes", "members"]


@pytest.fixture
def laptop(members, tmp_path):
    with laptop_proxy(members.namespace, tmp_path) as shown:
        members.env = shown.env
        yield shown
        members.env = {}


def list_volumes(members):
    return [members.get("pv", pvc["spec"]["volumeName"]) for pvc in members.get("pvc")["items"]]


def list_classes_and_policies(members):
    specs = [volume["spec"] for volume in list_volumes(members)]
    return [(spec["storageClassName"], spec["persistentVolumeReclaimPolicy"]) for spec in specs]


def get_summary(run):
    return " ".join(run.output.partition("Summary of")[2].split())


@pytest.mark.long
def test_default_class_is_used_and_kept_and_its_volumes_are_retained(members, laptop):
    assert mentions(get_summary(members.play_successfully("deploy", "--check")), LOCAL_PATH_CLASS, "Retain")
    assert not members.find("namespace", members.namespace)
    summary = get_summary(members.play_successfully("deploy", pc_guard_claims=True))
    assert mentions(summary, LOCAL_PATH_CLASS, "Retain") and "reclaim_delete" not in summary
    assert list_classes_and_policies(members) == [(LOCAL_PATH_CLASS, "Retain")] * 3

    laptop.classes = [build_class(LOCAL_PATH_CLASS, is_default=False), build_class(BY_NAME_CLASS)]
    laptop.drivers = ["ebs.csi.aws.com"]
    assert members.play_successfully("deploy", pc_guard_claims=True).changed == 0

    volumes = list_volumes(members)
    members.play_successfully("destroy", pc_confirm=NAME)
    members.play_successfully("deploy", pc_spread="ScheduleAnyway")
    assert [each["metadata"]["uid"] for each in list_volumes(members)] == [
        each["metadata"]["uid"] for each in volumes
    ]
    members.play_successfully("scale", pc_replicas=5, pc_gather=True)
    members.play_successfully(
        "broker", pc_broker_resources={"limits": {"memory": "2Gi"}, "requests": {"memory": "64Mi"}}
    )
    assert list_classes_and_policies(members) == [(LOCAL_PATH_CLASS, "Retain")] * 6


def test_unusable_default_class_gets_one_error_and_changes_nothing(members, laptop):
    local = build_class(LOCAL_PATH_CLASS, is_default=False)
    for classes, words in (
        ([local], ["no default"]),
        ([build_class(LOCAL_PATH_CLASS), build_class("second")], [LOCAL_PATH_CLASS, "second"]),
        ([local, build_class("gp2", "kubernetes.io/aws-ebs")], ["gp2", "EBS"]),
        ([local, build_class("files", "nfs.csi.k8s.io")], ["files", "shared file system"]),
    ):
        laptop.classes = classes
        failure = members.play("deploy").failure()
        assert [each["reason"] for each in failure["refusals"]] == ["driver_missing"]
        assert mentions(failure["msg"], *words) and f"pc_storage_class={LOCAL_PATH_CLASS} " in failure["hint"]
        assert not members.find("namespace", members.namespace)
    followed = follow_hint(members, failure, "deploy", "--check")
    assert followed.exit_code == 0, followed.output

    laptop.classes = [build_class(LOCAL_PATH_CLASS)]
    assert members.play("deploy", pc_storage_class="ssd").failure()["reason"] == "driver_missing"


@pytest.mark.long
def test_pods_that_do_not_fit_get_a_warning_with_variables_that_fit(members, laptop):
    def read_advice(run):
        advice = re.search(r"node_too_small.*? -e '(.*?)'", get_summary(run))
        assert advice, run.output
        return json.loads(advice[1])

    planned = members.play_successfully("deploy", "--check", quick=False)
    assert "warning: node_too_small" in planned.output  # the progress line, which precedes all writes
    run = members.play_successfully("deploy", quick=False, pc_stable_seconds=1, **read_advice(planned))
    assert "node_too_small" not in run.output

    large = {"requests": {"cpu": "1500m", "memory": "512Mi"}, "limits": {"memory": "2Gi"}}
    planned = members.play_successfully("broker", "--check", quick=False, pc_broker_resources=large)
    run = members.play_successfully("broker", quick=False, **read_advice(planned))
    assert "node_too_small" not in run.output and "undersized" not in planned.output + run.output
