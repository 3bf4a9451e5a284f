# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Default sizes for new clusters, and the warnings about sizes that are too small."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import views
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import sizing
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.sizing import (
    BROKER,
    GIB,
    MEMBER,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes.fit import (
    check_resource_requests_fit_on_a_node,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.quantities import parse_quantity
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

V0_4 = PROFILES["v0_4"]
ALLOCATOR_ENTRIES = sizing.list_missing_allocator_env({})


def build_resources(request, limit):
    return {"requests": {"memory": request}, "limits": {"memory": limit}}


def check_memory(server, profile, resources, used_bytes=0, env=ALLOCATOR_ENTRIES, **observed):
    return sizing.check_memory(server, profile, {"resources": resources, "env": env}, used_bytes, **observed)


def read_advised_variables(warning):
    return yaml.safe_load(re.search(r"``(.+?)``", warning.format_hint())[1])


@pytest.mark.parametrize(
    ("profile", "current", "expected"),
    [
        ("v0_4", None, MEMBER.resources),
        ("v0_4", MEMBER.resources, MEMBER.resources),
        ("v0_4", MEMBER.earlier_resources, MEMBER.earlier_resources),
        ("v0_4", build_resources("1Gi", "8Gi"), MEMBER.resources),
        ("v0_1", None, MEMBER.earlier_resources),
        ("contract", None, MEMBER.earlier_resources),
    ],
)
def test_unset_member_resources_get_the_profile_default_unless_the_cluster_has_an_older_default(
    profile, current, expected
):
    pod_spec = current and {"containers": [{"name": "placement-center", "resources": current}]}
    assert sizing.choose_member_resources(PROFILES[profile], pod_spec) == expected


def test_new_broker_volume_gets_the_members_custom_size_or_otherwise_the_broker_default_size():
    sizes = [sizing.choose_broker_volume_size(size) for size in ("20Gi", "5Gi", "200Gi")]
    assert sizes == [BROKER.volume_size, "5Gi", "200Gi"]


def test_default_memory_limits_are_25_percent_above_the_minimum_and_requests_fit_an_8_gib_node():
    for server in (MEMBER, BROKER):
        aged_bytes = sizing.MIN_LIMIT_GIB * GIB
        assert sizing.get_memory_limit_bytes(server.resources) >= 1.25 * aged_bytes
        assert not check_memory(server, V0_4, server.resources, aged_bytes)
        assert not sizing.check_volume(server, V0_4, server.volume_size)
    member, broker = (parse_quantity(each.resources["requests"]["memory"]) for each in (MEMBER, BROKER))
    assert 3 * member + broker <= 6 * GIB  # the kubelet and the system's pods need the rest


@pytest.mark.parametrize(
    ("resources", "observed", "advised"),
    [
        (MEMBER.earlier_resources, {}, MEMBER.resources),
        (build_resources("128Mi", "1Gi"), {}, build_resources("128Mi", "3Gi")),
        (build_resources("1Gi", "1Gi"), {}, build_resources("3Gi", "3Gi")),
        (build_resources("1Gi", "4Gi"), {"used_bytes": 7 * GIB // 2}, build_resources("1Gi", "6Gi")),
        (build_resources("1Gi", "3Gi"), {"was_killed": True}, build_resources("1Gi", "5Gi")),
    ],
)
def test_low_memory_limit_warning_advises_a_setting_that_resolves_the_warning(resources, observed, advised):
    (warning,) = check_memory(MEMBER, V0_4, resources, **observed)
    assert warning.code == "undersized" and read_advised_variables(warning) == {"pc_resources": advised}
    assert not check_memory(MEMBER, V0_4, advised, observed.get("used_bytes", 0))


def test_broker_memory_limit_of_2_gib_causes_a_warning_only_without_the_allocator_env_variables():
    assert not check_memory(BROKER, V0_4, BROKER.earlier_resources)
    (warning,) = check_memory(BROKER, V0_4, BROKER.earlier_resources, env=[])
    assert read_advised_variables(warning)["pc_broker_resources"]["limits"] == {"memory": "4Gi"}
    assert not check_memory(BROKER, V0_4, BROKER.resources, env=[])


@pytest.mark.parametrize(
    ("profile", "env", "has_settings"),
    [("v0_4", None, True), ("v0_4", ALLOCATOR_ENTRIES, True), ("v0_4", [], False), ("contract", None, False)],
)
def test_memory_allocator_env_is_set_for_new_v0_4_members_and_left_as_it_is_on_existing_members(
    profile, env, has_settings
):
    pod_spec = None if env is None else {"containers": [{"name": "placement-center", "env": env}]}
    chosen = sizing.choose_member_allocator_env(PROFILES[profile], pod_spec)
    assert chosen == (sizing.ALLOCATOR_ENV if has_settings else {})


def test_warning_about_a_small_broker_volume_advises_setting_the_default_volume_size():
    (warning,) = sizing.check_volume(BROKER, V0_4, "20Gi")
    assert read_advised_variables(warning) == {"pc_broker_storage_size": BROKER.volume_size}


def test_no_sizing_warning_is_given_for_profiles_other_than_v0_4_or_without_a_memory_limit():
    assert not check_memory(MEMBER, PROFILES["contract"], MEMBER.earlier_resources)
    assert not sizing.check_volume(MEMBER, PROFILES["v0_1"], "1Gi")
    assert not check_memory(MEMBER, V0_4, {"requests": {"memory": "1Gi"}}, 9 * GIB)


def test_memory_limit_below_the_servers_idle_memory_use_is_rejected_only_for_robustmq_0_4():
    tiny = build_resources("32Mi", "128Mi")
    sizing.reject_limit_below_idle_use(MEMBER, PROFILES["contract"], tiny)
    with pytest.raises(BadInput) as caught:
        sizing.reject_limit_below_idle_use(MEMBER, V0_4, tiny)
    assert caught.value.reason == "size_invalid"


@pytest.mark.parametrize(
    ("sizes", "fits"), [(["1Gi"], True), (["900Mi"] * 3, False), (["900Mi", "2Gi"], True)]
)
def test_node_too_small_is_an_error_if_a_member_is_larger_than_every_node(sizes, fits):
    nodes = [{"spec": {}, "status": {"allocatable": {"memory": size, "cpu": "2"}}} for size in sizes]
    errors = check_resource_requests_fit_on_a_node(MEMBER.resources["requests"], nodes)
    assert [error.reason for error in errors] == ([] if fits else ["node_too_small"])


def test_memory_statistics_skip_other_namespaces_and_incomplete_entries():
    containers = [{"name": "a", "memory": {"rssBytes": 5, "workingSetBytes": 9}}, {"name": "b", "memory": 1}]
    pods = [{"podRef": {"name": "p", "namespace": each}, "containers": containers} for each in ("mq", "x")]
    assert views.parse_memory_stats({"pods": [*pods, {"podRef": 3}, None]}, "mq") == {("p", "a"): 5}
