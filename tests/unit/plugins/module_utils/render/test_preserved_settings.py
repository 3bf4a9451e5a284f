# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster keeps its engine port, replica count, partition count and raft groups."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Mapping

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import (
    apply,
    config_plan,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.plan import (
    DeployFacts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    config,
    config_update,
    node_address,
    preserved_settings,
    render,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.preserved_settings import (
    ActiveConfigs,
    MemberConfig,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import defaults, toml
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.defaults import (
    ENGINE_PORT_KEY,
    TOPIC_PARTITIONS_KEY,
    TOPIC_REPLICAS_KEY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

PROFILE = PROFILES["v0_4"]
CLUSTER = settings.ClusterSpec("robustmq", "pc", 3, "cluster.local", PROFILE)
GROUPS = "meta_runtime.data_raft_group_num"
TABLES: t.Any = {"runtime": {}, "storage_runtime": {}}
NEW_CLUSTER = DeployFacts({}, None, None, None)


def build_image(patch: int) -> str:
    return f"ghcr.io/robustmq/robustmq:v0.4.{patch}"


def get_port_and_topic_counts(values: Mapping[str, int]) -> tuple[int, int, int]:
    return values[ENGINE_PORT_KEY], values[TOPIC_REPLICAS_KEY], values[TOPIC_PARTITIONS_KEY]


def render_implicit_files(values: t.Any = None) -> dict[str, str]:
    """Render the files of a release of this collection that left the settings to the server."""
    return config.render_config_files(CLUSTER, values or {}, "", None, settings={})


def build_running_facts(files: dict[str, str], patch: int = 11) -> DeployFacts:
    owner = {"manager": FIELD_MANAGER, "operation": "Apply"}
    mounted = MemberConfig(render.build_versioned_config_map_name(CLUSTER, files), files, build_image(patch))
    live = {"metadata": {"managedFields": [owner]}}
    return DeployFacts({}, live, None, {"data": files}, active_configs=ActiveConfigs((mounted,)))


def build_options(values: t.Any = None) -> t.Any:
    members = {name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()}
    files = {name: spec.get("default") for name, spec in settings.CONFIG_SPEC.items()}
    return {"config": {**files, "values": values or {}}, "statefulset": {**members, "image": build_image(11)}}


def render_deployed_files(facts: DeployFacts, values: t.Any = None) -> dict[str, str]:
    """Return the files that the role config writes."""
    params = {**build_options(values), "statefulset": None, "storage": None, "create_namespace": False}
    return t.cast(
        dict[str, str],
        apply.build_desired_objects(CLUSTER, ModuleOptions.from_params(params), facts)[-1]["data"],
    )


def get_effective_settings(files: Mapping[str, str], patch: int = 11) -> dict[str, int]:
    return preserved_settings.get_effective_settings(PROFILE, MemberConfig("", files, build_image(patch)))


@pytest.mark.parametrize(
    "patch, with_tables, without_tables",
    [
        (4, (1779, 1, 1), (1778, 1, 1)),
        *((patch, (1779, 2, 1), (1778, 2, 3)) for patch in (5, 6, 7)),
        *((patch, (1779, 1, 1), (1778, 2, 3)) for patch in (8, 9, 10, 11)),
    ],
)
def test_default_engine_port_and_topic_counts_match_each_server_release(
    patch: int, with_tables: t.Any, without_tables: t.Any
) -> None:
    assert (
        get_port_and_topic_counts(defaults.resolve_effective_settings(PROFILE, TABLES, (0, 4, patch)))
        == with_tables
    )
    assert (
        get_port_and_topic_counts(defaults.resolve_effective_settings(PROFILE, {}, (0, 4, patch)))
        == without_tables
    )


def test_env_var_overrides_the_engine_port_only_if_the_config_file_sets_that_port() -> None:
    env = {"ROBUST_MQ_SERVER_STORAGE_RUNTIME_TCP_PORT": "2000"}
    assert defaults.resolve_effective_settings(PROFILE, TABLES, None, env)[ENGINE_PORT_KEY] == 1779
    assert (
        defaults.resolve_effective_settings(PROFILE, {"storage_runtime": {"tcp_port": 1}}, None, env)[
            ENGINE_PORT_KEY
        ]
        == 2000
    )


def test_config_file_of_a_new_cluster_sets_the_engine_port_and_topic_counts_explicitly() -> None:
    written = defaults.read_settings_from_config(
        PROFILE, toml.parse(render_deployed_files(NEW_CLUSTER)["server.toml"])
    )
    assert written == defaults.build_new_cluster_settings(PROFILE) and get_port_and_topic_counts(written) == (
        1779,
        1,
        1,
    )


@pytest.mark.parametrize("patch", [4, 6, 11])
@pytest.mark.parametrize("values", [{}, {"storage_runtime": {"tcp_port": 1778}}])
def test_deploy_keeps_the_config_files_of_an_existing_cluster(patch: int, values: t.Any) -> None:
    files = render_implicit_files(values)
    assert render_deployed_files(build_running_facts(files, patch), values) == files
    assert render_deployed_files(build_running_facts(files, patch)) == files


@pytest.mark.parametrize("explicit", [False, True])
def test_deploy_recreates_a_deleted_config_map_with_the_same_config_files(explicit: bool) -> None:
    files = render_deployed_files(NEW_CLUSTER) if explicit else render_implicit_files()
    facts = build_running_facts(files, 6)
    env = node_address.build_dns_name_env_var(CLUSTER, files)
    missing = ActiveConfigs((facts.active_configs.configs[0]._replace(files={}, env=env),))
    assert render_deployed_files(dataclasses.replace(facts, config_map=None, active_configs=missing)) == files


def test_any_config_change_writes_the_engine_port_and_topic_counts_in_use_into_the_config_file() -> None:
    before = render_implicit_files({"storage_runtime": {"tcp_port": 2000}})
    after = render_deployed_files(build_running_facts(before, 6), {"runtime": {"pprof_enable": True}})
    assert get_port_and_topic_counts(
        defaults.read_settings_from_config(PROFILE, toml.parse(after["server.toml"]))
    ) == (
        2000,
        2,
        1,
    )


def get_advertised_address(files):
    """Return the address variable of the StatefulSet that mounts these files."""
    statefulset = render.build_statefulset(CLUSTER, build_options()["statefulset"], "pc-config", files)
    env = {
        each["name"]: each.get("value")
        for each in statefulset["spec"]["template"]["spec"]["containers"][0]["env"]
    }
    if PROFILE.advertised_address_env_var in env:
        assert list(env).index(PROFILE.node_id_env_var) < list(env).index(
            PROFILE.advertised_address_env_var
        ), "the address refers to the ID variable"
    return env.get(PROFILE.advertised_address_env_var)


def test_every_member_of_a_new_cluster_advertises_the_dns_name_from_its_raft_peer_address():
    address = get_advertised_address(render_deployed_files(NEW_CLUSTER))
    for node_id, peer in CLUSTER.build_peer_addresses().items():
        host = peer.removesuffix(":1228")
        assert address.replace(f"$({PROFILE.node_id_env_var})", str(node_id)) == f'"{host}"'


DISABLED_TIMEOUT_MS = defaults.DISABLED_NODE_TIMEOUT_MS
NO_TIMEOUT = {"meta_runtime": {"heartbeat_timeout_ms": DISABLED_TIMEOUT_MS}}
TIMEOUT = {"meta_runtime": {"heartbeat_timeout_ms": 60_000}}
REPLICATED = {"runtime": {"default_topic_replica_num": 2}}
UNRELATED_CHANGE = {"runtime": {"pprof_enable": True}}


def build_facts_with_mounted_config(files, **changes):
    facts = build_running_facts(files)
    return dataclasses.replace(
        facts, active_configs=ActiveConfigs((facts.active_configs.configs[0]._replace(**changes),))
    )


def build_facts_with_dns_names(values=None):
    return build_facts_with_mounted_config(
        render_deployed_files(NEW_CLUSTER, values), env={PROFILE.advertised_address_env_var: "x"}
    )


@pytest.mark.parametrize(
    "facts, values, has_name, timeout_ms",
    [
        (NEW_CLUSTER, {}, True, DISABLED_TIMEOUT_MS),
        (NEW_CLUSTER, REPLICATED, True, 30_000),
        (NEW_CLUSTER, TIMEOUT, False, 60_000),
        (NEW_CLUSTER, {"broker_ip": "own"}, False, DISABLED_TIMEOUT_MS),
        (build_running_facts(render_implicit_files()), {}, False, 30_000),
        (build_running_facts(render_implicit_files()), UNRELATED_CHANGE, False, 30_000),
        (build_running_facts(render_implicit_files()), REPLICATED, False, 30_000),
        (build_running_facts(render_implicit_files()), NO_TIMEOUT, True, DISABLED_TIMEOUT_MS),
        (
            build_facts_with_mounted_config(render_implicit_files(), is_mutable=True),
            NO_TIMEOUT,
            False,
            DISABLED_TIMEOUT_MS,
        ),
        (build_facts_with_dns_names(), UNRELATED_CHANGE, True, DISABLED_TIMEOUT_MS),
        (build_facts_with_dns_names(), REPLICATED, True, DISABLED_TIMEOUT_MS),
        (build_facts_with_dns_names(), TIMEOUT, False, 60_000),
        (build_facts_with_dns_names(REPLICATED), UNRELATED_CHANGE, True, 30_000),
    ],
)
def test_members_get_dns_names_only_with_a_disabled_heartbeat_timeout_or_a_new_replicated_cluster(
    facts, values, has_name, timeout_ms
):
    files = render_deployed_files(facts, values)
    assert (
        bool(get_advertised_address(files)),
        get_effective_settings(files)[defaults.NODE_TIMEOUT_KEY],
    ) == (has_name, timeout_ms)


def test_upgrade_rejects_a_heartbeat_timeout_for_members_with_dns_names_and_unreplicated_topics():
    with pytest.raises(BadInput) as caught:
        config_update.build_config_maps(CLUSTER, render_deployed_files(NEW_CLUSTER), TIMEOUT, "", (0, 4, 11))
    assert caught.value.reason == "config_invalid"
    assert config_update.build_config_maps(
        CLUSTER, render_deployed_files(NEW_CLUSTER, REPLICATED), TIMEOUT, "", (0, 4, 11)
    )


@pytest.mark.parametrize(
    "files, has_single_copies, is_warned",
    [
        (render_deployed_files(NEW_CLUSTER), True, False),
        (render_deployed_files(NEW_CLUSTER, REPLICATED), False, False),
        (render_deployed_files(NEW_CLUSTER, REPLICATED), True, True),
        (render_implicit_files(), False, True),
        ({}, True, False),
    ],
)
def test_restart_unsafe_warning_depends_on_the_config_and_on_single_copy_shards(
    files, has_single_copies, is_warned
):
    warnings = node_address.list_unsafe_restart_warnings(
        PROFILE, MemberConfig("", files, build_image(11)), has_single_copies
    )
    assert [each.code for each in warnings] == ["restart_unsafe"] * is_warned


def build_facts_with_kept_pvcs(recorded: Mapping[str, int]) -> DeployFacts:
    pvcs = {}
    for name in CLUSTER.pvcs:
        meta = {"name": name, "resourceVersion": "1", "annotations": {}}
        patch = preserved_settings.build_settings_annotation_patch({"metadata": meta}, dict(recorded)) or {
            "metadata": meta
        }
        annotations = {
            **patch["metadata"]["annotations"],
            DATA_ANNOTATION_KEY: f'{{"image": "{build_image(6)}", "members": 3}}',
        }
        pvcs[name] = {"metadata": {**meta, "annotations": annotations}, "spec": {"volumeName": "pv"}}
    return dataclasses.replace(NEW_CLUSTER, pvcs=pvcs)


def test_deploy_on_kept_pvcs_uses_the_server_settings_recorded_on_them_or_their_images_defaults() -> None:
    recorded = defaults.build_new_cluster_settings(PROFILE) | {
        ENGINE_PORT_KEY: 2000,
        TOPIC_PARTITIONS_KEY: 4,
        GROUPS: 2,
    }
    assert get_effective_settings(render_deployed_files(build_facts_with_kept_pvcs(recorded))) == recorded
    assert get_port_and_topic_counts(
        get_effective_settings(render_deployed_files(build_facts_with_kept_pvcs({})))
    ) == (1779, 2, 1)
    assert get_port_and_topic_counts(
        get_effective_settings(render_deployed_files(build_facts_with_kept_pvcs({"junk": 1})))
    ) == (1779, 2, 1)


@pytest.mark.parametrize(
    "facts, is_refused",
    [
        (NEW_CLUSTER, True),
        (build_running_facts(render_implicit_files()), True),
        (build_running_facts(render_implicit_files({"meta_runtime": {"data_raft_group_num": 2}})), False),
        (build_facts_with_kept_pvcs(defaults.build_new_cluster_settings(PROFILE)), True),
        (build_facts_with_kept_pvcs({}), False),
    ],
    ids=["new", "running", "running with that number", "kept PVCs", "kept PVCs without a record"],
)
def test_changing_the_raft_group_count_is_refused(facts: DeployFacts, is_refused: bool) -> None:
    params = build_options(values={"meta_runtime": {"data_raft_group_num": 2}})
    reasons = [
        each.reason
        for each in config_plan.check_raft_group_counts_unchanged(
            CLUSTER, ModuleOptions.from_params(params), facts
        )
    ]
    assert reasons == ["raft_groups_changed"] * is_refused


@pytest.mark.parametrize(
    "text, before, after, values, expected",
    [
        ("[runtime]\n[storage_runtime]\n", 7, 8, {}, {TOPIC_REPLICAS_KEY: 2}),
        ("[runtime]\n[storage_runtime]\n", 4, 5, {}, {TOPIC_REPLICAS_KEY: 1}),
        ("[runtime]\n[storage_runtime]\n", 10, 11, {"runtime": {"pprof_enable": True}}, {}),
        ("[runtime]\n", 7, 8, {"runtime": {"default_topic_replica_num": 3}}, {}),
        ("", 11, 11, {"runtime": {"pprof_enable": True}}, {TOPIC_REPLICAS_KEY: 2, TOPIC_PARTITIONS_KEY: 3}),
        ("", 11, 11, {"storage_runtime": {"io_thread_num": 2}}, {ENGINE_PORT_KEY: 1778}),
    ],
)
def test_upgrade_preserves_settings_whose_defaults_would_change(
    text: str, before: int, after: int, values: t.Any, expected: t.Any
) -> None:
    current = MemberConfig("", {"server.toml": text}, build_image(before))
    assert config_update.find_settings_to_preserve(CLUSTER, current, values, (0, 4, after)) == expected


def test_deploy_leaves_the_config_files_that_an_upgrade_wrote_unchanged() -> None:
    config_maps = config_update.build_config_maps(
        CLUSTER, render_implicit_files(), {}, "", (0, 4, 8), {TOPIC_REPLICAS_KEY: 2}
    )
    assert render_deployed_files(build_running_facts(config_maps[-1]["data"], 8)) == config_maps[-1]["data"]


def test_server_release_without_topic_count_settings_accepts_one_topic_replica_but_not_three() -> None:
    new = toml.parse(render_deployed_files(NEW_CLUSTER)["server.toml"])
    del new["meta_runtime"]["meta_worker_threads"]
    assert config.find_unsupported_key(PROFILE, new, (0, 4, 4)) == ""
    assert TOPIC_REPLICAS_KEY in config.find_unsupported_key(
        PROFILE, config.merge_settings_into_config(new, {TOPIC_REPLICAS_KEY: 3}), (0, 4, 4)
    )


def build_member_config(port: int | None, mutable: bool = False) -> MemberConfig:
    files = {"other-name.toml": f"meta_addrs = {{}}\n[storage_runtime]\ntcp_port = {port}\n"} if port else {}
    return MemberConfig("", files, build_image(11), is_mutable=mutable)


@pytest.mark.parametrize(
    "in_use, open_now, expected",
    [
        (ActiveConfigs((build_member_config(1779),)), [1778], [1779]),
        (ActiveConfigs((build_member_config(2000), build_member_config(1779))), [1779], [1779, 2000]),
        (ActiveConfigs((build_member_config(2000),), all_pods_exist=False), [1779, 2000], [1779, 2000]),
        (ActiveConfigs((build_member_config(2000, mutable=True),)), [1779], [1779, 2000]),
        (ActiveConfigs((build_member_config(2000), build_member_config(None))), [1779], [1779, 2000]),
        (ActiveConfigs((build_member_config(None),)), [], [1778, 1779]),
    ],
    ids=["corrected", "rolling", "a pod is missing", "mutable", "a ConfigMap is missing", "unknown"],
)
def test_network_policy_opens_every_storage_engine_port_that_a_member_may_be_using(
    in_use: ActiveConfigs, open_now: list[int], expected: list[int]
) -> None:
    assert preserved_settings.list_engine_ports(PROFILE, in_use, open_now) == expected
    assert preserved_settings.list_engine_ports(PROFILES["contract"], in_use, open_now) == []


@pytest.mark.parametrize(
    "invalid_settings", [{ENGINE_PORT_KEY: 1228}, {ENGINE_PORT_KEY: 70000}, {ENGINE_PORT_KEY: 0}, {GROUPS: 0}]
)
def test_invalid_engine_port_or_raft_group_count_is_rejected(invalid_settings: dict[str, int]) -> None:
    with pytest.raises(BadInput) as raised:
        config.render_config_files(CLUSTER, defaults.to_toml_tables(invalid_settings), "", None)
    assert raised.value.reason == "config_invalid"


@pytest.mark.parametrize("count", range(len(config.TUNED_SETTINGS) + 1))
def test_tuned_settings_are_set_only_for_a_new_cluster_and_stay_set_in_later_deployments(count):
    def list_paths(files):
        return [path for path in config.TUNED_SETTINGS if config.sets_key(PROFILE, path, files)]

    assert list_paths(render_deployed_files(NEW_CLUSTER)) == list(config.TUNED_SETTINGS)
    paths = list(config.TUNED_SETTINGS)[:count]
    files = config.render_config_files(CLUSTER, {}, "", None, generates_mqtt_password=True, tuned_paths=paths)
    facts = build_running_facts(files)
    mounted = facts.active_configs.configs[0]._replace(files={})
    deleted = dataclasses.replace(facts, config_map=None, active_configs=ActiveConfigs((mounted,)))
    assert render_deployed_files(facts) == render_deployed_files(deleted) == files
    assert list_paths(render_deployed_files(facts, {"runtime": {"channels_per_address": 8}})) == paths


def test_advice_for_members_with_few_timer_queues_ends_the_warning():
    files = config.render_config_files(CLUSTER, {}, "", None, generates_mqtt_password=True)
    (warning,) = config.check_timer_queues(PROFILE, files)
    advised = render_deployed_files(build_running_facts(files), yaml.safe_load(warning.hint.split("``")[1]))
    for each in (advised, render_deployed_files(NEW_CLUSTER), {}):
        assert not config.check_timer_queues(PROFILE, each)


def test_only_a_new_cluster_without_its_own_mqtt_password_gets_a_generated_one():
    def is_generated(facts, values=None):
        return config.reads_mqtt_password_from_env(PROFILE, render_deployed_files(facts, values))

    assert is_generated(NEW_CLUSTER) and is_generated(build_running_facts(render_deployed_files(NEW_CLUSTER)))
    assert not is_generated(NEW_CLUSTER, {"mqtt_runtime": {"auth": {"default_password": "mine"}}})
    assert not is_generated(
        build_running_facts(render_implicit_files()), {"runtime": {"server_worker_threads": 20}}
    )
