# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rendering of the Kubernetes objects.

With default options, the objects equal the contract plus the additions in ``ADDED``.
"""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.plan import (
    export_object,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import config as deploy_config
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    network,
    render,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..contract import ADDED, CONTRACT_CLASS, CONTRACT_SET, overlay

DEFAULTS = {name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()}
DEFAULTS["image"] = settings.choose_default_image(PROFILES["contract"])
STORAGE = {name: spec.get("default") for name, spec in settings.STORAGE_SPEC.items()}


def build_cluster_spec(profile: str = "contract") -> settings.ClusterSpec:
    return settings.ClusterSpec("robustmq", "placement-center", 3, "cluster.local", PROFILES[profile])


def test_default_statefulset_equals_the_specified_manifest_plus_a_fixed_list_of_additions() -> None:
    statefulset = render.build_statefulset(build_cluster_spec(), DEFAULTS, "placement-center-config", {})
    assert statefulset == overlay(CONTRACT_SET, ADDED)


def test_default_storage_class_equals_the_specified_manifest_plus_wait_for_first_consumer() -> None:
    storage_class = render.build_storage_class(STORAGE, "ebs.csi.aws.com")
    assert storage_class == {**CONTRACT_CLASS, "volumeBindingMode": "WaitForFirstConsumer"}


@pytest.mark.parametrize("user, is_non_root", [(None, True), (7, True), (0, False)])
def test_members_run_as_the_configured_user_and_non_root_unless_the_uid_is_zero(
    user: int | None, is_non_root: bool
) -> None:
    """The kubelet does not start a container as root if ``runAsNonRoot`` is true."""
    statefulset = render.build_statefulset(
        build_cluster_spec(), {**DEFAULTS, "user": user}, "placement-center-config", {}
    )
    security = statefulset["spec"]["template"]["spec"]["securityContext"]
    assert (security["runAsUser"], security["runAsNonRoot"]) == (1000 if user is None else user, is_non_root)


WARNING_CASES: list[tuple[str, str, dict[str, t.Any], dict[str, t.Any], str]] = [
    ("no warning", "v0_4", {}, {"image": "r/r:v0.4.12"}, ""),
    ("no version", "v0_4", {}, {"image": "r/r@sha256:" + "0" * 64, "probes": "quick"}, "r/r@sha256:"),
    ("no version, but the agent's probes", "v0_4", {}, {"image": "r/r:edge"}, ""),
    ("no version, but the profile needs none", "contract", {}, {"image": "r/r:edge"}, ""),
    (
        "a table that the server ignores",
        "v0_4",
        {"values": {"rocksdb": {}}},
        {"image": "r/r:v0.4.12"},
        "rocksdb",
    ),
    ("a log that is never written", "v0_1", {"log_level": "info"}, {"image": "r/r:0.1.28"}, "log_level"),
]


@pytest.mark.parametrize(
    "profile, config, statefulset_options, expected",
    [c[1:] for c in WARNING_CASES],
    ids=[c[0] for c in WARNING_CASES],
)
def test_deploy_warns_about_config_options_that_the_server_ignores_and_an_image_without_a_version(
    profile: str, config: dict[str, t.Any], statefulset_options: dict[str, t.Any], expected: str
) -> None:
    params = {
        "config": {"values": {}, "log_level": "", **config},
        "statefulset": {**DEFAULTS, **statefulset_options},
    }
    warnings = "; ".join(
        render.list_option_warnings(build_cluster_spec(profile), ModuleOptions.from_params(params))
    )
    assert expected in warnings and bool(expected) == bool(warnings)


READ_ONLY_ROOT_CASES = [
    ("v0_4", {}, True),
    ("v0_1", {}, True),
    ("contract", {}, False),
    ("v0_4", {"log": {"log_path": "./logs"}}, False),
]


@pytest.mark.parametrize("profile, overrides, is_read_only", READ_ONLY_ROOT_CASES)
def test_root_filesystem_is_read_only_when_the_config_writes_only_to_the_volume(
    profile: str, overrides: dict[str, t.Any], is_read_only: bool
) -> None:
    data = deploy_config.render_config_files(build_cluster_spec(profile), overrides, "", None)
    statefulset = render.build_statefulset(build_cluster_spec(profile), DEFAULTS, "c", data)
    context = PROFILES[profile].find_template_container(statefulset)["securityContext"]
    assert context.get("readOnlyRootFilesystem", False) is is_read_only


@pytest.mark.parametrize("profile", ["v0_1", "v0_4"])
def test_statefulset_passes_the_pod_index_starting_at_one_to_robustmq_as_its_node_id(profile: str) -> None:
    statefulset = render.build_statefulset(build_cluster_spec(profile), DEFAULTS, "c", {})
    env = statefulset["spec"]["template"]["spec"]["containers"][0]["env"]
    assert statefulset["spec"]["ordinals"] == {"start": 1}
    (node_id,) = (each for each in env if each["name"] == PROFILES[profile].node_id_env_var)
    assert node_id["valueFrom"]["fieldRef"]["fieldPath"] == "metadata.labels['apps.kubernetes.io/pod-index']"


def test_versioned_config_map_is_immutable_and_named_after_its_content() -> None:
    plain, versioned_copy = render.build_config_maps(build_cluster_spec(), {"f": "a = 1\n"}, True)
    assert (
        plain["data"] == versioned_copy["data"]
        and versioned_copy["immutable"] is True
        and "immutable" not in plain
    )
    assert versioned_copy["metadata"]["name"] == render.build_versioned_config_map_name(
        build_cluster_spec(), plain["data"]
    )
    assert (
        render.build_config_maps(build_cluster_spec(), {"f": "a = 2\n"}, True)[1]["metadata"]["name"]
        != versioned_copy["metadata"]["name"]
    )
    assert [
        m["metadata"]["name"] for m in render.build_config_maps(build_cluster_spec(), {"f": "a = 1\n"}, False)
    ] == ["placement-center-config"]


def test_only_the_headless_service_publishes_members_that_are_not_ready() -> None:
    headless, client = network.build_services(build_cluster_spec())
    assert headless["spec"]["clusterIP"] == "None" and headless["spec"]["publishNotReadyAddresses"] is True
    assert client["spec"].get("publishNotReadyAddresses") is None


SHUTDOWN_CASES = [
    ("the contract profile needs no hook", "contract", {}, 60, None),
    ("v0_1 ignores SIGTERM", "v0_1", {}, 30, {"exec": {"command": ["/bin/sh", "-c", "kill -INT 1"]}}),
    ("v0_4 has a watchdog", "v0_4", {}, 30, None),
    (
        "set by the user",
        "contract",
        {"grace_period": 0, "pre_stop": {"sleep": {"seconds": 3}}},
        0,
        {"sleep": {"seconds": 3}},
    ),
    ("hook disabled by the user", "v0_1", {"pre_stop": {}}, 30, None),
]


@pytest.mark.parametrize(
    "profile, overrides, grace_seconds, handler",
    [c[1:] for c in SHUTDOWN_CASES],
    ids=[c[0] for c in SHUTDOWN_CASES],
)
def test_grace_period_and_pre_stop_hook_come_from_the_profile_or_the_options(
    profile: str, overrides: dict[str, t.Any], grace_seconds: int, handler: dict[str, t.Any] | None
) -> None:
    spec = render.build_statefulset(build_cluster_spec(profile), {**DEFAULTS, **overrides}, "c", {})["spec"][
        "template"
    ]["spec"]
    assert spec["terminationGracePeriodSeconds"] == grace_seconds
    assert spec["containers"][0].get("lifecycle") == (None if handler is None else {"preStop": handler})


STRING_MAP_OPTIONS = [("env", "A"), ("annotations", "a"), ("node_selector", "a")]


@pytest.mark.parametrize("option, key", STRING_MAP_OPTIONS)
def test_boolean_option_values_are_rendered_as_lowercase_strings(option: str, key: str) -> None:
    options = {**DEFAULTS, option: {key: True}}
    template = render.build_statefulset(build_cluster_spec(), options, "c", {})["spec"]["template"]
    places = {
        "env": template["spec"]["containers"][0].get("env"),
        "annotations": template["metadata"].get("annotations"),
        "node_selector": template["spec"].get("nodeSelector"),
    }
    assert places[option] in ([{"name": key, "value": "true"}], {key: "true"})


@pytest.mark.parametrize(
    "overrides, threads", [({}, "16"), ({"TZ": "UTC"}, "16"), ({"TOKIO_WORKER_THREADS": 4}, "4")]
)
def test_v0_1_server_gets_16_worker_threads_unless_the_user_overrides_the_count(
    overrides: dict[str, t.Any], threads: str
) -> None:
    """Without these threads, RobustMQ v0.1.28 hangs in a container with one CPU."""
    statefulset = render.build_statefulset(
        build_cluster_spec("v0_1"), {**DEFAULTS, "env": overrides}, "c", {}
    )
    env = [
        (each["name"], each.get("value"))
        for each in statefulset["spec"]["template"]["spec"]["containers"][0]["env"]
    ]
    assert (
        env.count(("TOKIO_WORKER_THREADS", threads))
        == 1
        == [n for n, _v in env].count("TOKIO_WORKER_THREADS")
    )


def test_backup_exports_the_deployed_objects_unchanged() -> None:
    """Otherwise a deployment after a restore would change the objects."""
    spec, data = build_cluster_spec(), {"a": "b"}
    objects = [
        render.build_statefulset(spec, DEFAULTS, "c", data),
        *render.build_config_maps(spec, data, versioned=True),
        *network.build_services(spec),
        render.build_pdb(spec),
        network.build_network_policy(spec, [], [], ["10.0.0.1/32"]),
    ]
    assert [export_object(each, each["kind"], each["apiVersion"]) for each in objects] == objects
