# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether ResourceQuotas admit a pod once the pod that it replaces is gone."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import namespace_limits
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.namespace_limits import (
    PodReplacement,
)

from tests.support.messages import mentions


def build_pod(memory, phase="Running", **spec):
    container = {"resources": {"requests": {"memory": memory}}}
    return {"spec": {"containers": [container], **spec}, "status": {"phase": phase}}


def build_quota(used, hard, resource="requests.memory", **spec):
    return {
        "metadata": {"name": "q"},
        "spec": spec,
        "status": {"hard": {resource: hard}, "used": {resource: used}},
    }


def change(old, new, count=1, **new_spec):
    return [PodReplacement(build_pod(old), build_pod(new, **new_spec))] * count


def find(quota, replacements, **options):
    return list(namespace_limits.find_quotas_blocking_replacements([quota], replacements, **options))


GOLD = {
    "scopeSelector": {
        "matchExpressions": [{"scopeName": "PriorityClass", "operator": "In", "values": ["gold"]}]
    }
}
CASES = {
    "a full quota admits an unchanged pod": (build_quota(30, 30), change(10, 10, 3), False),
    "a full count of pods does too": (build_quota(3, 3, "pods"), change(10, 20, 3), False),
    "an exceeded quota rejects an unchanged pod": (build_quota(30, 29), change(10, 10), True),
    "an exceeded count of pods does too": (build_quota(3, 2, "count/pods"), change(10, 10), True),
    "all pods grow and just fit": (build_quota(30, 45), change(10, 15, 3), False),
    "only two of three larger pods fit": (build_quota(30, 44), change(10, 15, 3), True),
    "the quota uses the short name": (build_quota(30, 44, "memory"), change(10, 15, 3), True),
    "the first smaller pod ends the excess": (build_quota(30, 25), change(10, 5, 3), False),
    "only all smaller pods together would": (build_quota(30, 20), change(10, 5, 3), True),
    "one pod frees what another needs": (build_quota(30, 30), change(10, 15) + change(20, 15), False),
    "the pod does not use the exceeded resource": (build_quota(9, 1, "requests.cpu"), change(10, 10), False),
    "a request of zero uses nothing": (build_quota(30, 20), change(0, 0), False),
    "pods need no PVC quota": (build_quota(4, 3, "persistentvolumeclaims"), change(10, 10), False),
    "the quota is for Jobs": (build_quota(30, 0, scopes=["Terminating"]), change(10, 20), False),
    "the quota is for another priority": (build_quota(30, 0, **GOLD), change(10, 20), False),
    "the old pod frees nothing in the new scope": (
        build_quota(0, 9, **GOLD),
        change(10, 10, priorityClassName="gold"),
        True,
    ),
    "the pod leaves the exceeded scope": (
        build_quota(30, 0, **GOLD),
        [PodReplacement(build_pod(10, priorityClassName="gold"), build_pod(10))],
        False,
    ),
    "the API server counts more": (
        build_quota(30, 30),
        [change(10, 10)[0]._replace(stated_demand={"requests.memory": 11})],
        True,
    ),
    "the API server counts less": (
        build_quota(30, 30),
        [change(10, 20)[0]._replace(stated_demand={"requests.memory": 10})],
        False,
    ),
}


@pytest.mark.parametrize("quota, replacements, is_blocked", CASES.values(), ids=CASES)
def test_quota_blocks_a_replacement_only_if_it_would_reject_a_new_pod(quota, replacements, is_blocked):
    assert bool(find(quota, replacements)) is is_blocked


def test_description_names_the_quota_and_the_total_that_the_new_pods_need():
    (text,) = find(build_quota("3Gi", "4Gi"), change("1Gi", "2Gi", 3))
    assert mentions(text, "q", "requests.memory", "4Gi", "6Gi")


def test_resize_in_place_needs_quota_only_for_the_amounts_that_grow():
    assert not find(build_quota(30, 20), change(10, 9, 3), is_in_place=True)
    assert not find(build_quota(3, 2, "pods"), change(10, 20, 3), is_in_place=True)
    assert find(build_quota(30, 44), change(10, 15, 3), is_in_place=True)


@pytest.mark.parametrize("phase, is_blocked", [("Running", False), ("Failed", True)])
def test_leaving_pod_frees_quota_unless_it_has_ended_already(phase, is_blocked):
    assert bool(find(build_quota(35, 35), change(10, 15), leaving_pods=[build_pod(5, phase)])) is is_blocked


def test_limit_range_defaults_fill_only_what_the_container_omits():
    item = {"default": {"cpu": 4, "memory": 40}, "defaultRequest": {"cpu": 2, "memory": 20}}
    pod = {"spec": {"containers": [{"resources": {"limits": {"cpu": 1}}}]}}
    (container,) = namespace_limits.add_limit_range_defaults(pod, [{"spec": {"limits": [item]}}])["spec"][
        "containers"
    ]
    assert container["resources"] == {
        "requests": {"cpu": 1, "memory": 20},
        "limits": {"cpu": 1, "memory": 40},
    }


@pytest.mark.parametrize(
    "amounts, expected",
    [
        ("count/pods=1,limits.memory=1Ki", {"pods": 1, "limits.memory": 1024}),
        ("pods=many", {}),
        ("a=1=2", {}),
        ("", {}),
    ],
)
def test_amounts_are_read_from_a_quota_rejection_only_if_they_are_valid(amounts, expected):
    error = f"forbidden: exceeded quota: q, requested: {amounts}, used: pods=3, limited: pods=3"
    assert namespace_limits.parse_rejected_demand(error) == expected
