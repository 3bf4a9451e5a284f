# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster keeps its engine port, replica count, partition count and raft groups."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import (
    apply,
    config,
    config_plan,
    node_address,
    preserved_settings,
    render,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.plan import DeployFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.preserved_settings import (
    ActiveConfigs,
    MemberConfig,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import defaults, toml
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.defaults import (
    ENGINE_PORT_KEY,
    TOPIC_PARTITIONS_KEY,
    TOPIC_REPLICAS_KEY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import template
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)

PROFILE = PROFILES["v0_4"]
WHERE = settings.ClusterSpec("robustmq", "pc", 3, "cluster.local", PROFILE)
GROUPS = "meta_runtime.data_raft_group_num"
TABLES: t.Any = {"runtime": {}, "storage_runtime": {}}
NOTHING = DeployFacts({}, None, None, None)


def image(patch: int) -> str:
    return f"ghcr.io/robustmq/robustmq:v0.4.{patch}"


def triple(found: t.Mapping[str, int]) -> tuple[int, int, int]:
    return found[ENGINE_PORT_KEY], found[TOPIC_REPLICAS_KEY], found[TOPIC_PARTITIONS_KEY]


def implicit_files(values: t.Any = None) -> dict[str, str]:
    """Render the files of a release of this collection that left the settings to the server."""
    return config.render_config_files(WHERE, values or {}, "", None, settings={})


def running(files: dict[str, str], patch: int = 11) -> DeployFacts:
    owner = {"manager": FIELD_MANAGER, "operation": "Apply"}
    mounted = MemberConfig(render.build_versioned_config_map_name(WHERE, files), files, image(patch))
    live = {"metadata": {"managedFields": [owner]}}
    return DeployFacts({}, live, None, {"data": files}, active_configs=ActiveConfigs((mounted,)))


def options(values: t.Any = None) -> t.Any:
    members = {name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()}
    files = {name: spec.get("default") for name, spec in settings.CONFIG_SPEC.items()}
    return {"config": {**files, "values": values or {}}, "statefulset": {**members, "image": image(11)}}


def deployed(facts: DeployFacts, values: t.Any = None) -> dict[str, str]:
    """Return the files that the role config writes."""
    params = {**options(values), "statefulset": None, "storage": None, "create_namespace": False}
    return t.cast(dict[str, str], apply.build_desired_objects(WHERE, params, facts)[-1]["data"])


def uses(files: t.Mapping[str, str], patch: int = 11) -> dict[str, int]:
    return preserved_settings.get_effective_settings(PROFILE, MemberConfig("", files, image(patch)))


@pytest.mark.parametrize(
    "patch, with_tables, without_tables",
    [
        (4, (1779, 1, 1), (1778, 1, 1)),
        *((patch, (1779, 2, 1), (1778, 2, 3)) for patch in (5, 6, 7)),
        *((patch, (1779, 1, 1), (1778, 2, 3)) for patch in (8, 9, 10, 11)),
    ],
)
def test_defaults_of_each_release(patch: int, with_tables: t.Any, without_tables: t.Any) -> None:
    assert triple(defaults.resolve_effective_settings(PROFILE, TABLES, (0, 4, patch))) == with_tables
    assert triple(defaults.resolve_effective_settings(PROFILE, {}, (0, 4, patch))) == without_tables


def test_a_variable_overrides_only_a_key_that_the_file_has() -> None:
    env = {"ROBUST_MQ_SERVER_STORAGE_RUNTIME_TCP_PORT": "2000"}
    assert defaults.resolve_effective_settings(PROFILE, TABLES, None, env)[ENGINE_PORT_KEY] == 1779
    assert (
        defaults.resolve_effective_settings(PROFILE, {"storage_runtime": {"tcp_port": 1}}, None, env)[
            ENGINE_PORT_KEY
        ]
        == 2000
    )


def test_a_new_cluster_has_every_setting_in_its_file() -> None:
    written = defaults.read_settings_from_config(PROFILE, toml.parse(deployed(NOTHING)["server.toml"]))
    assert written == defaults.build_new_cluster_settings(PROFILE) and triple(written) == (1779, 1, 1)


@pytest.mark.parametrize("patch", [4, 6, 11])
@pytest.mark.parametrize("values", [{}, {"storage_runtime": {"tcp_port": 1778}}])
def test_deploy_leaves_the_files_of_an_existing_cluster(patch: int, values: t.Any) -> None:
    files = implicit_files(values)
    assert deployed(running(files, patch), values) == files
    assert deployed(running(files, patch)) == files


@pytest.mark.parametrize("explicit", [False, True])
def test_deleted_config_maps_are_created_as_they_were(explicit: bool) -> None:
    files = deployed(NOTHING) if explicit else implicit_files()
    facts = running(files, 6)
    env = node_address.build_dns_name_env_var(WHERE, files)
    missing = ActiveConfigs((facts.active_configs.configs[0]._replace(files={}, env=env),))
    assert deployed(dataclasses.replace(facts, config_map=None, active_configs=missing)) == files


def test_another_change_writes_the_current_values() -> None:
    before = implicit_files({"storage_runtime": {"tcp_port": 2000}})
    after = deployed(running(before, 6), {"runtime": {"pprof_enable": True}})
    assert triple(defaults.read_settings_from_config(PROFILE, toml.parse(after["server.toml"]))) == (
        2000,
        2,
        1,
    )


def address_of(files):
    """Return the address variable of the StatefulSet that mounts these files."""
    made = render.build_statefulset(WHERE, options()["statefulset"], "pc-config", files)
    env = {
        each["name"]: each.get("value") for each in made["spec"]["template"]["spec"]["containers"][0]["env"]
    }
    if PROFILE.advertised_address_env_var in env:
        assert list(env).index(PROFILE.node_id_env_var) < list(env).index(
            PROFILE.advertised_address_env_var
        ), "it refers to the id"
    return env.get(PROFILE.advertised_address_env_var)


def test_members_register_the_names_by_which_raft_knows_them():
    address = address_of(deployed(NOTHING))
    assert (
        address.replace(f"$({PROFILE.node_id_env_var})", "2")
        == f'"{WHERE.build_peer_addresses()[2].removesuffix(":1228")}"'
    )


NEVER = defaults.DISABLED_NODE_TIMEOUT_MS
NO_TIMEOUT = {"meta_runtime": {"heartbeat_timeout_ms": NEVER}}
TIMEOUT = {"meta_runtime": {"heartbeat_timeout_ms": 60_000}}
REPLICATED = {"runtime": {"default_topic_replica_num": 2}}
OTHER = {"runtime": {"pprof_enable": True}}


def with_mounted(files, **changes):
    facts = running(files)
    return dataclasses.replace(
        facts, active_configs=ActiveConfigs((facts.active_configs.configs[0]._replace(**changes),))
    )


def named(values=None):
    return with_mounted(deployed(NOTHING, values), env={PROFILE.advertised_address_env_var: "x"})


@pytest.mark.parametrize(
    "facts, values, has_name, timeout_ms",
    [
        (NOTHING, {}, True, NEVER),
        (NOTHING, REPLICATED, True, 30_000),
        (NOTHING, TIMEOUT, False, 60_000),
        (NOTHING, {"broker_ip": "own"}, False, NEVER),
        (running(implicit_files()), {}, False, 30_000),
        (running(implicit_files()), OTHER, False, 30_000),
        (running(implicit_files()), REPLICATED, False, 30_000),
        (running(implicit_files()), NO_TIMEOUT, True, NEVER),
        (with_mounted(implicit_files(), is_mutable=True), NO_TIMEOUT, False, NEVER),
        (named(), OTHER, True, NEVER),
        (named(), REPLICATED, True, NEVER),
        (named(), TIMEOUT, False, 60_000),
        (named(REPLICATED), OTHER, True, 30_000),
    ],
)
def test_address_and_node_timeout(facts, values, has_name, timeout_ms):
    files = deployed(facts, values)
    assert (bool(address_of(files)), uses(files)[defaults.NODE_TIMEOUT_KEY]) == (has_name, timeout_ms)


def test_an_upgrade_rejects_a_timeout_under_which_named_members_reset_shards():
    with pytest.raises(BadInput) as caught:
        template.build_config_maps(WHERE, deployed(NOTHING), TIMEOUT, "", (0, 4, 11))
    assert caught.value.reason == "config_invalid"
    assert template.build_config_maps(WHERE, deployed(NOTHING, REPLICATED), TIMEOUT, "", (0, 4, 11))


@pytest.mark.parametrize(
    "files, has_single_copies, is_warned",
    [
        (deployed(NOTHING), True, False),
        (deployed(NOTHING, REPLICATED), False, False),
        (deployed(NOTHING, REPLICATED), True, True),
        (implicit_files(), False, True),
        ({}, True, False),
    ],
)
def test_the_warning_about_restarts(files, has_single_copies, is_warned):
    warnings = node_address.list_unsafe_restart_warnings(
        PROFILE, MemberConfig("", files, image(11)), has_single_copies
    )
    assert [each.code for each in warnings] == ["restart_unsafe"] * is_warned


def kept_pvcs(recorded: t.Mapping[str, int]) -> DeployFacts:
    pvcs = {}
    for name in WHERE.pvcs:
        meta = {"name": name, "resourceVersion": "1", "annotations": {}}
        patch = preserved_settings.build_settings_annotation_patch({"metadata": meta}, dict(recorded)) or {
            "metadata": meta
        }
        notes = {
            **patch["metadata"]["annotations"],
            DATA_ANNOTATION_KEY: f'{{"image": "{image(6)}", "members": 3}}',
        }
        pvcs[name] = {"metadata": {**meta, "annotations": notes}, "spec": {"volumeName": "pv"}}
    return dataclasses.replace(NOTHING, pvcs=pvcs)


def test_deploy_on_kept_pvcs_uses_the_recorded_values_or_the_defaults_of_their_image() -> None:
    recorded = defaults.build_new_cluster_settings(PROFILE) | {
        ENGINE_PORT_KEY: 2000,
        TOPIC_PARTITIONS_KEY: 4,
        GROUPS: 2,
    }
    assert uses(deployed(kept_pvcs(recorded))) == recorded
    assert triple(uses(deployed(kept_pvcs({})))) == (1779, 2, 1)
    assert triple(uses(deployed(kept_pvcs({"junk": 1})))) == (1779, 2, 1)


@pytest.mark.parametrize(
    "facts, refused",
    [
        (NOTHING, True),
        (running(implicit_files()), True),
        (running(implicit_files({"meta_runtime": {"data_raft_group_num": 2}})), False),
        (kept_pvcs(defaults.build_new_cluster_settings(PROFILE)), True),
        (kept_pvcs({}), False),
    ],
    ids=["new", "running", "running with that number", "kept PVCs", "kept PVCs without a record"],
)
def test_two_raft_groups(facts: DeployFacts, refused: bool) -> None:
    params = options(values={"meta_runtime": {"data_raft_group_num": 2}})
    found = [each.reason for each in config_plan.check_raft_group_counts_unchanged(WHERE, params, facts)]
    assert found == ["raft_groups_changed"] * refused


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
def test_an_upgrade_writes_what_would_change(
    text: str, before: int, after: int, values: t.Any, expected: t.Any
) -> None:
    current = MemberConfig("", {"server.toml": text}, image(before))
    assert template.find_settings_to_preserve(WHERE, current, values, (0, 4, after)) == expected


def test_deploy_accepts_the_files_that_an_upgrade_wrote() -> None:
    made = template.build_config_maps(WHERE, implicit_files(), {}, "", (0, 4, 8), {TOPIC_REPLICAS_KEY: 2})
    assert deployed(running(made[-1]["data"], 8)) == made[-1]["data"]


def test_a_release_without_the_topic_keys_accepts_their_neutral_values() -> None:
    new = toml.parse(deployed(NOTHING)["server.toml"])
    del new["meta_runtime"]["meta_worker_threads"]
    assert config.find_unsupported_key(PROFILE, new, (0, 4, 4)) == ""
    assert TOPIC_REPLICAS_KEY in config.find_unsupported_key(
        PROFILE, config.merge_settings_into_config(new, {TOPIC_REPLICAS_KEY: 3}), (0, 4, 4)
    )


def member(port: int | None, mutable: bool = False) -> MemberConfig:
    files = {"other-name.toml": f"meta_addrs = {{}}\n[storage_runtime]\ntcp_port = {port}\n"} if port else {}
    return MemberConfig("", files, image(11), is_mutable=mutable)


@pytest.mark.parametrize(
    "in_use, open_now, expected",
    [
        (ActiveConfigs((member(1779),)), [1778], [1779]),
        (ActiveConfigs((member(2000), member(1779))), [1779], [1779, 2000]),
        (ActiveConfigs((member(2000),), all_pods_exist=False), [1779, 2000], [1779, 2000]),
        (ActiveConfigs((member(2000, mutable=True),)), [1779], [1779, 2000]),
        (ActiveConfigs((member(2000), member(None))), [1779], [1779, 2000]),
        (ActiveConfigs((member(None),)), [], [1778, 1779]),
    ],
    ids=["corrected", "rolling", "a pod is missing", "mutable", "a ConfigMap is missing", "unknown"],
)
def test_engine_ports(in_use: ActiveConfigs, open_now: list[int], expected: list[int]) -> None:
    assert preserved_settings.list_engine_ports(PROFILE, in_use, open_now) == expected
    assert preserved_settings.list_engine_ports(PROFILES["contract"], in_use, open_now) == []


@pytest.mark.parametrize(
    "wrong", [{ENGINE_PORT_KEY: 1228}, {ENGINE_PORT_KEY: 70000}, {ENGINE_PORT_KEY: 0}, {GROUPS: 0}]
)
def test_impossible_values_are_bad_input(wrong: dict[str, int]) -> None:
    with pytest.raises(BadInput) as raised:
        config.render_config_files(WHERE, defaults.to_toml_tables(wrong), "", None)
    assert raised.value.reason == "config_invalid"


def test_only_a_new_cluster_gets_short_request_queues_and_keeps_them():
    new, earlier = (
        deployed(NOTHING),
        config.render_config_files(WHERE, {}, "", None, generates_mqtt_password=True),
    )
    assert config.sets_queue_size(PROFILE, new) and not config.sets_queue_size(PROFILE, earlier)
    for files in (new, earlier):
        facts = running(files)
        mounted = facts.active_configs.configs[0]._replace(files={})
        deleted = dataclasses.replace(facts, config_map=None, active_configs=ActiveConfigs((mounted,)))
        assert deployed(facts) == deployed(deleted) == files
        changed = deployed(facts, {"runtime": {"channels_per_address": 8}})
        assert config.sets_queue_size(PROFILE, changed) == (files is new)


def test_only_a_new_cluster_without_its_own_mqtt_password_gets_a_generated_one():
    def is_generated(facts, values=None):
        return config.reads_mqtt_password_from_env(PROFILE, deployed(facts, values))

    assert is_generated(NOTHING) and is_generated(running(deployed(NOTHING)))
    assert not is_generated(NOTHING, {"mqtt_runtime": {"auth": {"default_password": "mine"}}})
    assert not is_generated(running(implicit_files()), {"runtime": {"server_worker_threads": 20}})
