# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""With no option set the objects are the contract's; what is added is in this table, and in the role's
README.
"""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.plan import export_object
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import config as deploy_config
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import (
    network,
    render,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..contract import ADDED, CONTRACT_CLASS, CONTRACT_SET, overlay

DEFAULTS = {name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()}
settings.apply_default_image(DEFAULTS)
STORAGE = {name: spec.get("default") for name, spec in settings.STORAGE_SPEC.items()}


def cluster(profile: str = "contract") -> settings.ClusterSpec:
    return settings.ClusterSpec("robustmq", "placement-center", 3, "cluster.local", PROFILES[profile])


def test_the_default_stateful_set_is_the_contract_and_the_listed_additions_and_not_one_field_more() -> None:
    made = render.build_statefulset(cluster(), DEFAULTS, "placement-center-config", {})
    assert made == overlay(CONTRACT_SET, ADDED)


def test_a_set_of_the_first_generation_is_what_the_first_release_made() -> None:
    made = render.build_statefulset(
        cluster(), DEFAULTS, "placement-center-config", {}, deploy_config.FIRST_GENERATION
    )
    first: t.Any = copy.deepcopy(ADDED)
    del first["spec"]["template"]["spec"]["containers"][0]["startupProbe"]
    assert made == overlay(CONTRACT_SET, first)


def test_the_default_class_is_the_contract() -> None:
    made = render.build_storage_class(STORAGE, "ebs.csi.aws.com")
    assert made == {**CONTRACT_CLASS, "volumeBindingMode": "WaitForFirstConsumer"}


@pytest.mark.parametrize("user, no_root", [(None, True), (7, True), (0, False)])
def test_members_start_as_the_user_that_was_named(user: int | None, no_root: bool) -> None:
    """A kubelet starts no container as root of which it is said that it is none."""
    made = render.build_statefulset(cluster(), {**DEFAULTS, "user": user}, "placement-center-config", {})
    security = made["spec"]["template"]["spec"]["securityContext"]
    assert (security["runAsUser"], security["runAsNonRoot"]) == (1000 if user is None else user, no_root)


NOTES: list[tuple[str, str, dict[str, t.Any], dict[str, t.Any], str]] = [
    ("nothing to say", "v0_4", {}, {"image": "r/r:v0.4.12"}, ""),
    ("no version", "v0_4", {}, {"image": "r/r@sha256:" + "0" * 64, "probes": "quick"}, "r/r@sha256:"),
    ("no version, but scripts as probes", "v0_4", {}, {"image": "r/r:edge"}, ""),
    ("no matter where nothing depends on it", "contract", {}, {"image": "r/r:edge"}, ""),
    (
        "a table that nobody reads",
        "v0_4",
        {"values": {"rocksdb": {}}},
        {"image": "r/r:v0.4.12"},
        "rocksdb",
    ),
    ("a log that is never written", "v0_1", {"log_level": "info"}, {"image": "r/r:0.1.28"}, "log_level"),
]


@pytest.mark.parametrize("profile, config, members, says", [c[1:] for c in NOTES], ids=[c[0] for c in NOTES])
def test_what_is_perhaps_not_meant_is_said(
    profile: str, config: dict[str, t.Any], members: dict[str, t.Any], says: str
) -> None:
    params = {"config": {"values": {}, "log_level": "", **config}, "statefulset": {**DEFAULTS, **members}}
    told = "; ".join(render.list_option_warnings(cluster(profile), params))
    assert says in told and bool(says) == bool(told)


ROOTS = [
    ("v0_4", {}, True),
    ("v0_1", {}, True),
    ("contract", {}, False),
    ("v0_4", {"log": {"log_path": "./logs"}}, False),
]


@pytest.mark.parametrize("profile, own, closed", ROOTS)
def test_the_root_is_closed_where_the_configuration_keeps_all_writing_on_the_volume(
    profile: str, own: dict[str, t.Any], closed: bool
) -> None:
    data = deploy_config.render_config_files(cluster(profile), own, "", None)
    made = render.build_container_security_context(PROFILES[profile], data, deploy_config.LATEST_GENERATION)
    assert made.get("readOnlyRootFilesystem", False) is closed
    assert "readOnlyRootFilesystem" not in render.build_container_security_context(
        PROFILES[profile], data, deploy_config.FIRST_GENERATION
    )


@pytest.mark.parametrize("profile", ["v0_1", "v0_4"])
def test_robustmq_gets_its_id_from_the_pods_index(profile: str) -> None:
    made = render.build_statefulset(cluster(profile), DEFAULTS, "c", {})
    env = made["spec"]["template"]["spec"]["containers"][0]["env"]
    assert made["spec"]["ordinals"] == {"start": 1}
    assert env[0]["valueFrom"]["fieldRef"]["fieldPath"] == "metadata.labels['apps.kubernetes.io/pod-index']"


def test_the_copy_of_a_configuration_is_named_by_its_content() -> None:
    plain, fixed = render.build_config_maps(cluster(), {"f": "a = 1\n"}, True)
    assert plain["data"] == fixed["data"] and fixed["immutable"] is True and "immutable" not in plain
    assert fixed["metadata"]["name"] == render.build_versioned_config_map_name(cluster(), plain["data"])
    assert (
        render.build_config_maps(cluster(), {"f": "a = 2\n"}, True)[1]["metadata"]["name"]
        != fixed["metadata"]["name"]
    )
    assert [m["metadata"]["name"] for m in render.build_config_maps(cluster(), {"f": "a = 1\n"}, False)] == [
        "placement-center-config"
    ]


def test_peers_find_a_member_that_is_not_ready_and_clients_do_not() -> None:
    headless, client = network.build_services(cluster())
    assert headless["spec"]["clusterIP"] == "None" and headless["spec"]["publishNotReadyAddresses"] is True
    assert client["spec"].get("publishNotReadyAddresses") is None


STOPS = [
    ("the contract's server needs none", "contract", {}, 60, None),
    ("v0_1 does not heed SIGTERM", "v0_1", {}, 30, {"exec": {"command": ["/bin/sh", "-c", "kill -INT 1"]}}),
    ("v0_4 has a watchdog", "v0_4", {}, 30, None),
    (
        "the operator's own",
        "contract",
        {"grace_period": 0, "pre_stop": {"sleep": {"seconds": 3}}},
        0,
        {"sleep": {"seconds": 3}},
    ),
    ("none, by the operator's wish", "v0_1", {"pre_stop": {}}, 30, None),
]


@pytest.mark.parametrize("profile, own, grace, handler", [c[1:] for c in STOPS], ids=[c[0] for c in STOPS])
def test_how_a_member_stops(
    profile: str, own: dict[str, t.Any], grace: int, handler: dict[str, t.Any] | None
) -> None:
    spec = render.build_statefulset(cluster(profile), {**DEFAULTS, **own}, "c", {})["spec"]["template"][
        "spec"
    ]
    assert spec["terminationGracePeriodSeconds"] == grace
    assert spec["containers"][0].get("lifecycle") == (None if handler is None else {"preStop": handler})


STRINGS = [("env", "A"), ("annotations", "a"), ("node_selector", "a")]


@pytest.mark.parametrize("option, key", STRINGS)
def test_a_truth_value_is_written_as_kubernetes_readers_compare_it(option: str, key: str) -> None:
    wish = {**DEFAULTS, option: {key: True}}
    template = render.build_statefulset(cluster(), wish, "c", {})["spec"]["template"]
    places = {
        "env": template["spec"]["containers"][0].get("env"),
        "annotations": template["metadata"].get("annotations"),
        "node_selector": template["spec"].get("nodeSelector"),
    }
    assert places[option] in ([{"name": key, "value": "true"}], {key: "true"})


def test_a_set_of_the_first_generation_keeps_the_text_that_it_has() -> None:
    wish = {**DEFAULTS, "env": {"A": True}}
    made = render.build_statefulset(cluster(), wish, "c", {}, deploy_config.FIRST_GENERATION)
    assert made["spec"]["template"]["spec"]["containers"][0]["env"] == [{"name": "A", "value": "True"}]


@pytest.mark.parametrize(
    "own, threads", [({}, "16"), ({"TZ": "UTC"}, "16"), ({"TOKIO_WORKER_THREADS": 4}, "4")]
)
def test_a_server_has_the_threads_without_which_it_hangs_unless_told_otherwise(
    own: dict[str, t.Any], threads: str
) -> None:
    """RobustMQ v0.1.28 in a container of one processor."""
    made = render.build_statefulset(cluster("v0_1"), {**DEFAULTS, "env": own}, "c", {})
    env = [
        (each["name"], each.get("value")) for each in made["spec"]["template"]["spec"]["containers"][0]["env"]
    ]
    assert (
        env.count(("TOKIO_WORKER_THREADS", threads))
        == 1
        == [n for n, _v in env].count("TOKIO_WORKER_THREADS")
    )


def test_a_backup_keeps_what_a_deployment_makes_as_it_is() -> None:
    """So that a deployment after a restore changes nothing."""
    where, data = cluster(), {"a": "b"}
    made = [
        render.build_statefulset(where, DEFAULTS, "c", data),
        *render.build_config_maps(where, data, versioned=True),
        *network.build_services(where),
        render.build_pdb(where),
        network.build_network_policy(where, [], [], ["10.0.0.1/32"]),
    ]
    assert [export_object(each, each["kind"], each["apiVersion"]) for each in made] == made
