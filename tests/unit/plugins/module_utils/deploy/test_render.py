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
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput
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


TIMES = [
    ("tcp", (30, 10, 5, 1, 3), None),
    ("basic", (30, 10, 5, 1, 3), (60, 30, 10, 1, 3)),
    ("tuned", (45, 10, 5, 1, 3), (90, 30, 15, 1, 5)),
    ("update", (60, 10, 5, 1, 6), (90, 30, 15, 1, 5)),
]


def times(probe: dict[str, t.Any]) -> tuple[int, ...]:
    return tuple(probe[name] for name in render._PROBE_TIMING_FIELDS)


@pytest.mark.parametrize("preset, readiness, liveness", TIMES, ids=[c[0] for c in TIMES])
def test_presets(preset: str, readiness: tuple[int, ...], liveness: tuple[int, ...] | None) -> None:
    made = render.build_probes(PROFILES["contract"], preset, None)
    assert times(made["readinessProbe"]) == readiness
    assert ("livenessProbe" in made) == (liveness is not None)
    assert liveness is None or times(made["livenessProbe"]) == liveness
    asked = made["readinessProbe"]
    assert asked.get("tcpSocket") == ({"port": 1228} if preset == "tcp" else None)
    assert asked.get("httpGet") == (None if preset == "tcp" else {"path": "/health/ready", "port": 1227})


def test_fields_go_over_a_preset() -> None:
    made = render.build_probes(
        PROFILES["contract"], {"preset": "basic", "readiness": {"periodSeconds": 1}}, None
    )
    assert times(made["readinessProbe"]) == (30, 1, 5, 1, 3)


@pytest.mark.parametrize("profile", ["v0_1", "v0_4"])
def test_a_server_without_true_endpoints_is_probed_by_its_port_and_never_killed_for_it(profile: str) -> None:
    made = render.build_probes(PROFILES[profile], "tuned", (0, 4, 11))
    assert made["readinessProbe"]["tcpSocket"] == {"port": 1228} and "livenessProbe" not in made


@pytest.mark.parametrize("wish", ["fast", {"preset": "fast"}, {"readyness": {}}])
def test_an_unknown_preset_is_refused(wish: t.Any) -> None:
    with pytest.raises(BadInput) as told:
        render.build_probes(PROFILES["contract"], wish, None)
    assert told.value.reason == "probes_invalid"


@pytest.mark.parametrize("profile", sorted(PROFILES))
@pytest.mark.parametrize("preset", sorted(render.PROBE_PRESETS))
def test_no_other_probe_judges_a_member_that_does_not_listen_yet(profile: str, preset: str) -> None:
    startup = render.build_probes(PROFILES[profile], preset, None)["startupProbe"]
    assert (
        startup["tcpSocket"] == {"port": 1228}
        and startup["periodSeconds"] * startup["failureThreshold"] >= 3600
    )


READY: list[tuple[str, str, tuple[int, int, int] | None, str, dict[str, t.Any]]] = [
    (
        "the contract's server always has its path",
        "contract",
        None,
        "tuned",
        {"httpGet": {"path": "/health/ready", "port": 1227}},
    ),
    ("the last release without one", "v0_4", (0, 4, 11), "tuned", {"tcpSocket": {"port": 1228}}),
    (
        "the first release with one",
        "v0_4",
        (0, 4, 12),
        "tuned",
        {"httpGet": {"path": "/health/ready", "port": 58080}},
    ),
    ("a later one", "v0_4", (0, 5, 0), "update", {"httpGet": {"path": "/health/ready", "port": 58080}}),
    ("a release that nobody knows", "v0_4", None, "tuned", {"tcpSocket": {"port": 1228}}),
    ("the preset that asks the port alone", "v0_4", (0, 4, 12), "tcp", {"tcpSocket": {"port": 1228}}),
    ("a server that never had one", "v0_1", (0, 1, 28), "tuned", {"tcpSocket": {"port": 1228}}),
]


@pytest.mark.parametrize("profile, version, preset, asked", [c[1:] for c in READY], ids=[c[0] for c in READY])
def test_readiness_asks_what_the_release_answers(
    profile: str, version: tuple[int, int, int] | None, preset: str, asked: dict[str, t.Any]
) -> None:
    probe = render.build_probes(PROFILES[profile], preset, version)["readinessProbe"]
    assert {how: what for how, what in probe.items() if how in ("httpGet", "tcpSocket")} == asked


OLD, NEW = {"tcpSocket": {"port": 1228}}, {"httpGet": {"path": "/health/ready", "port": 58080}}
# As the API server keeps it.
LIVE_NEW = {"httpGet": {"path": "/health/ready", "port": 58080, "scheme": "HTTP"}}
FITS: list[tuple[str, str, dict[str, t.Any], tuple[int, int, int] | None, dict[str, t.Any]]] = [
    ("a release that has the path", "r/r:v0.4.11", OLD, (0, 4, 12), NEW),
    ("back to one that has not", "r/r:v0.4.12", LIVE_NEW, (0, 4, 11), OLD),
    (
        "the operator's own probe stays",
        "r/r:v0.4.11",
        {"tcpSocket": {"port": 9}},
        (0, 4, 12),
        {"tcpSocket": {"port": 9}},
    ),
    ("both have it", "r/r:v0.4.12", LIVE_NEW, (0, 4, 13), LIVE_NEW),
    ("nobody knows the new one", "r/r:v0.4.12", LIVE_NEW, None, OLD),
]


@pytest.mark.parametrize("image, how, version, then", [c[1:] for c in FITS], ids=[c[0] for c in FITS])
def test_a_new_image_has_the_probe_that_it_answers(
    image: str, how: dict[str, t.Any], version: tuple[int, int, int] | None, then: dict[str, t.Any]
) -> None:
    container = {"image": image, "readinessProbe": {**how, "periodSeconds": 7}}
    render.adapt_readiness_probe_to_version(PROFILES["v0_4"], container, version)
    assert container["readinessProbe"] == {**then, "periodSeconds": 7}


NOTES: list[tuple[str, str, dict[str, t.Any], dict[str, t.Any], str]] = [
    ("nothing to say", "v0_4", {}, {"image": "r/r:v0.4.12"}, ""),
    ("no version", "v0_4", {}, {"image": "r/r@sha256:" + "0" * 64}, "r/r@sha256:"),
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
