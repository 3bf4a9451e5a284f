# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warning about pods that would stay Pending, and the requests that it suggests."""

import json
import re

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.sizing import (
    BROKER,
    MEMBER,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import capacity

from tests.support.documented import ROOT
from tests.support.messages import mentions


def build_pod(resources):
    return {"spec": {"containers": [{"resources": resources}]}}


def compute_free(cpu, memory, *resources):
    node = {"status": {"allocatable": {"cpu": cpu, "memory": memory}}}
    return capacity.compute_free_capacity(node, map(build_pod, resources))


CONTROL_PLANE = {"requests": {"cpu": "950m", "memory": "290Mi"}}


def check_members(free, resources=MEMBER.resources, count=3):
    return capacity.check_capacity(MEMBER, build_pod(resources), count, free)


def read_advised_resources(warning):
    return json.loads(re.search(r"-e '(.*?)'", warning.hint)[1])["pc_resources"]


@pytest.mark.parametrize(
    "free, resources",
    [
        ([compute_free("2", "4Gi")], MEMBER.resources),
        ([compute_free("500m", "1Gi")] * 3, MEMBER.resources),
        ([compute_free("0", "0")], {}),
        ([], MEMBER.resources),
    ],
)
def test_no_warning_is_given_if_the_pods_fit_or_capacity_is_not_the_obstacle(free, resources):
    assert not check_members(free, resources)


@pytest.mark.parametrize(
    "free, requests",
    [
        ([compute_free("2", "3900Mi", CONTROL_PLANE)], {"cpu": "31m", "memory": "512Mi"}),
        ([compute_free("8", "2500Mi")], {"cpu": "500m", "memory": "256Mi"}),
        ([compute_free("700m", "8Gi")] * 2, {"cpu": "125m", "memory": "1Gi"}),
        ([compute_free("8", "600Mi")], {"cpu": "500m", "memory": "192Mi"}),
        ([compute_free("8", "900Mi"), compute_free("400m", "8Gi")], {"cpu": "125m", "memory": "256Mi"}),
    ],
)
def test_advised_requests_fit_and_keep_the_limits(free, requests):
    (warning,) = check_members(free)
    advised = read_advised_resources(warning)
    assert warning.code == "node_too_small" and advised == {**MEMBER.resources, "requests": requests}
    assert not check_members(free, advised)


def test_advised_requests_also_fit_next_to_the_members_that_have_started():
    (warning,) = check_members([compute_free("2", "3900Mi", CONTROL_PLANE)])
    assert mentions(warning.message, "500m", "1050m")
    left = compute_free("2", "3900Mi", CONTROL_PLANE, MEMBER.resources, MEMBER.resources)
    assert not check_members([left], read_advised_resources(warning), count=1)


def test_no_request_below_the_servers_idle_memory_is_advised():
    (warning,) = check_members([compute_free("8", "500Mi")])
    assert "-e " not in warning.hint and "pc_resources" in warning.hint


def test_the_tutorials_pods_fit_on_its_laptop():
    variables = yaml.safe_load((ROOT / "docs/laptop.yml").read_text())
    free = compute_free("2", "3900Mi", CONTROL_PLANE, *[variables["pc_resources"]] * 3)
    assert not capacity.check_capacity(BROKER, build_pod(variables["pc_broker_resources"]), 3, [free])
