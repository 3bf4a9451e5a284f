# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The placeholder pod that must be scheduled before a working pod is stopped."""

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import capacity, fit

GIB = 2**30


def build_pod(memory, name="pc-0", **spec):
    container = {"name": "server", "resources": {"requests": {"memory": memory, "cpu": "1"}}}
    return {"metadata": {"name": name}, "spec": {"nodeName": "one", "containers": [container], **spec}}


def build_term(key, value):
    return {"matchExpressions": [{"key": key, "operator": "In", "values": [value]}]}


def test_capacity_placeholder_pod_ignores_a_resize_that_the_kubelet_has_not_applied():
    pod = build_pod("3Gi")
    pod["status"] = {"containerStatuses": [{"name": "server", "resources": {"requests": {"memory": "1Gi"}}}]}
    assert fit.plan_growth_in_place([fit.Successor(pod, build_pod("3Gi"))]).requests["memory"] == 2 * GIB


def test_capacity_check_needs_no_placeholder_pod_if_the_new_pod_requests_no_more_than_the_old():
    for memory in ("1Gi", "2Gi"):
        assert fit.plan_growth_in_place([fit.Successor(build_pod("2Gi"), build_pod(memory))]) is None


def test_capacity_placeholder_pod_requests_the_sum_of_the_pods_increases_on_their_current_node():
    successors = [fit.Successor(build_pod("1Gi", name), build_pod("3Gi")) for name in ("pc-0", "pc-1")]
    placeholder = fit.plan_growth_in_place(successors)
    assert placeholder.pod_names == ("pc-0", "pc-1") and placeholder.requests == {"memory": 4 * GIB, "cpu": 0}
    assert placeholder.node_terms == [
        {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["one"]}]}
    ]


def test_capacity_placeholder_for_a_moving_pod_has_the_node_affinity_of_both_the_pod_and_its_volume():
    pools = {"nodeSelectorTerms": [build_term("pool", "a"), build_term("pool", "b")]}
    affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": pools}}
    volume = {"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [build_term("zone", "z")]}}}}
    template = build_pod("3Gi", affinity=affinity, nodeSelector={"disk": "ssd"})
    placeholder = fit.plan_move(fit.Successor(build_pod("1Gi"), template, volume))
    assert placeholder.requests["memory"] == 3 * GIB
    values = [[rule["values"][0] for rule in term["matchExpressions"]] for term in placeholder.node_terms]
    assert values == [["a", "z"], ["b", "z"]]
    assert placeholder.build_scheduling_fields()["nodeSelector"] == {"disk": "ssd"}


def test_node_that_has_not_reported_its_size_neither_refuses_a_pod_nor_has_room_for_it():
    new, small = ({"spec": {}, "status": status} for status in ({}, {"allocatable": {"memory": "1Gi"}}))
    assert not list(fit.check_resource_requests_fit_on_a_node({"memory": "2Gi"}, [new]))
    assert list(fit.check_resource_requests_fit_on_a_node({"memory": "2Gi"}, [new, small]))
    assert not any(capacity.compute_free_capacity(new, []).values())
