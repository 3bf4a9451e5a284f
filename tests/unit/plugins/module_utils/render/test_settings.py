# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An invalid option is rejected with its name, its value and a hint."""

from __future__ import annotations

import json
import pathlib
import typing as t
from collections.abc import Iterator, Mapping

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.compat import tomllib
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.option_validation import (
    validate_resources,
    validate_size,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.quantities import parse_quantity
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    config,
    settings,
    storage_class,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    config_keys as server_keys,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

DEFAULTS = {
    "namespace": "robustmq",
    "name": "placement-center",
    "replicas": 3,
    "cluster_domain": "cluster.local",
}


def parse_cluster(profile: str = "contract", **overrides: t.Any) -> settings.ClusterSpec:
    return settings.parse_cluster_spec(
        ModuleOptions.from_params({**DEFAULTS, **overrides}), PROFILES[profile]
    )


IMAGES = [
    ("a tag", "robustmq/placement-center:0.3.0", True),
    ("a tag after a port", "registry:5000/pc:v1", True),
    ("a digest", "pc@sha256:" + "a" * 64, True),
    ("a tag and a digest", "pc:1@sha256:" + "a" * 64, True),
    ("no tag", "robustmq/placement-center", False),
    ("only a port", "registry:5000/pc", False),
    ("the tag latest", "pc:latest", False),
    ("an empty tag", "pc:", False),
    ("a short digest", "pc@sha256:abc", False),
    ("no name", ":1", False),
    ("nothing", "", False),
]


@pytest.mark.parametrize("value, is_pinned", [c[1:] for c in IMAGES], ids=[c[0] for c in IMAGES])
def test_image_without_a_fixed_tag_or_digest_is_rejected(value: str, is_pinned: bool) -> None:
    if is_pinned:
        assert settings.validate_image(value) == value
        return
    with pytest.raises(BadInput) as caught:
        settings.validate_image(value)
    assert caught.value.reason == "image_unpinned" and repr(value) in str(caught.value) and caught.value.hint


INVALID_CLUSTER_OPTIONS = [
    ("upper case", {"name": "Placement"}, "name_invalid"),
    ("a dot", {"namespace": "a.b"}, "name_invalid"),
    ("too long for a revision label", {"name": "a" * 53}, "name_invalid"),
    ("a dash at the end", {"name": "pc-"}, "name_invalid"),
    ("even", {"replicas": 2}, "replicas_even"),
    ("none", {"replicas": 0}, "replicas_even"),
    ("negative", {"replicas": -1}, "replicas_even"),
]


@pytest.mark.parametrize(
    "change, reason", [c[1:] for c in INVALID_CLUSTER_OPTIONS], ids=[c[0] for c in INVALID_CLUSTER_OPTIONS]
)
def test_invalid_name_namespace_or_replica_count_is_rejected(change: dict[str, t.Any], reason: str) -> None:
    with pytest.raises(BadInput) as caught:
        parse_cluster(**change)
    assert caught.value.reason == reason and next(iter(change)) in str(caught.value)


PARAMETERS: list[tuple[str, str, dict[str, t.Any] | None, dict[str, str] | str]] = [
    ("the default is gp3", "ebs.csi.aws.com", None, {"type": "gp3", "iops": "3000", "throughput": "125"}),
    ("the same in-tree", "kubernetes.io/aws-ebs", None, {"type": "gp3", "iops": "3000", "throughput": "125"}),
    (
        "numbers become strings",
        "ebs.csi.aws.com",
        {"type": "gp3", "iops": 4000},
        {"type": "gp3", "iops": "4000"},
    ),
    (
        "a boolean becomes lowercase",
        "ebs.csi.aws.com",
        {"type": "gp3", "encrypted": True},
        {"type": "gp3", "encrypted": "true"},
    ),
    ("another driver's boolean", "example.com", {"thin": False}, {"thin": "false"}),
    (
        "a string that the driver reads as false",
        "ebs.csi.aws.com",
        {"encrypted": "True"},
        "true false",
    ),
    ("another driver has no defaults", "example.com", None, {}),
    ("another driver's parameters are not checked", "example.com", {"pool": "x"}, {"pool": "x"}),
    ("an unknown key", "ebs.csi.aws.com", {"iopz": "1"}, "iops"),
    ("an unknown type", "ebs.csi.aws.com", {"type": "gp9"}, "gp3"),
    ("throughput on io2", "ebs.csi.aws.com", {"type": "io2", "throughput": "125"}, "gp3"),
    ("too slow", "ebs.csi.aws.com", {"type": "gp3", "throughput": "1"}, "125"),
]


@pytest.mark.parametrize(
    "driver, given, expected", [c[1:] for c in PARAMETERS], ids=[c[0] for c in PARAMETERS]
)
def test_storage_class_parameters_are_normalized_or_rejected_with_a_hint(
    driver: str, given: dict[str, t.Any] | None, expected: dict[str, str] | str
) -> None:
    if isinstance(expected, dict):
        assert storage_class.parse_parameters(driver, given) == expected
        return
    with pytest.raises(BadInput) as caught:
        storage_class.parse_parameters(driver, given)
    assert caught.value.reason == "class_parameter" and mentions(caught.value.hint, *expected.split())


INVALID_CONFIGS: list[tuple[str, str, dict[str, t.Any], str]] = [
    ("a typo", "contract", {"netwrk": {}}, "config_unknown_key"),
    ("a typo inside", "contract", {"raft": {"heartbeat_ms": 5}}, "config_unknown_key"),
    ("another generation's key", "v0_1", {"raft": {"heartbeat_interval_ms": 5}}, "config_unknown_key"),
    ("another data path", "v0_4", {"data_path": "/x"}, "config_owned"),
    ("another port", "contract", {"network": {"grpc_port": 1229}}, "config_owned"),
    ("other peers", "v0_4", {"meta_addrs": {1: "127.0.0.1:1228"}}, "config_owned"),
    ("no meta role", "v0_4", {"roles": ["broker"]}, "config_owned"),
    ("a number in a list of strings", "v0_4", {"roles": ["meta", 1]}, "config_invalid"),
    ("a string for a list", "v0_4", {"roles": "meta"}, "config_invalid"),
    (
        "a string for a float",
        "v0_4",
        {"mqtt_runtime": {"system_monitor": {"os_cpu_high_watermark": "70"}}},
        "config_invalid",
    ),
    ("a string for a number", "contract", {"network": {"grpc_port": "1228"}}, "config_invalid"),
    ("a boolean for a number", "contract", {"network": {"grpc_port": True}}, "config_invalid"),
    ("a value for a table", "contract", {"network": 1}, "config_invalid"),
]


@pytest.mark.parametrize(
    "profile, overrides, reason", [c[1:] for c in INVALID_CONFIGS], ids=[c[0] for c in INVALID_CONFIGS]
)
def test_unknown_managed_or_mistyped_config_key_is_rejected(
    profile: str, overrides: dict[str, t.Any], reason: str
) -> None:
    with pytest.raises(BadInput) as caught:
        config.render_config_files(parse_cluster(profile), overrides, "", None)
    assert caught.value.reason == reason


RECORDED: dict[str, dict[str, str]] = json.loads(
    (pathlib.Path(__file__).parents[1] / "server_keys.json").read_text()
)
RELEASES = [f"v0.4.{patch}" for patch in range(4, 12)]
CREDENTIAL_KEYS = ("admin.username", "admin.password", "admin.jwt_secret")  # never allowed in a configuration
SAMPLE_VALUE_BY_TYPE = {
    "str": "word",
    "int": 1,
    "bool": True,
    "float": 1.5,
    "list of str": ["meta"],
    "table": {},
}


def get_recorded_key_types(release: str) -> dict[str, str]:
    """Return the type of each configuration key, as recorded from the server's source at this release."""
    release_index = [*RELEASES, "8bd49dc59"].index(release)
    rows = {
        key: (row["type"], RELEASES.index(row["first"]), row.get("last")) for key, row in RECORDED.items()
    }
    return {
        key: kind
        for key, (kind, first, last) in rows.items()
        if first <= release_index and (last is None or release_index <= RELEASES.index(last))
    }


def build_config(keys: Mapping[str, str]) -> dict[str, t.Any]:
    """Return a configuration with each of these keys, except managed keys and credentials."""
    root: dict[str, t.Any] = {}
    for path, kind in keys.items():
        if path in config._MANAGED_KEYS or path in CREDENTIAL_KEYS:
            continue
        *tables, name = path.split(".")
        parent = root
        for table in tables:
            parent = parent.setdefault(table, {})
        parent[name] = (
            2 if name.startswith("default_topic") else SAMPLE_VALUE_BY_TYPE[kind]
        )  # 1 is harmless in any release
    return root


@pytest.mark.parametrize("release", RELEASES)
def test_config_keys_of_a_release_are_accepted_and_keys_of_other_releases_are_rejected(release: str) -> None:
    version = (0, 4, int(release.rpartition(".")[2]))
    known = get_recorded_key_types(release)
    config.render_config_files(parse_cluster("v0_4"), build_config(known), "", version)
    config.render_config_files(
        parse_cluster("v0_4"), build_config({k: row["type"] for k, row in RECORDED.items()}), "", None
    )
    for key in RECORDED.keys() - known.keys() - set(CREDENTIAL_KEYS):
        with pytest.raises(BadInput) as caught:
            config.render_config_files(
                parse_cluster("v0_4"), build_config({key: RECORDED[key]["type"]}), "", version
            )
        assert caught.value.reason == "config_other_version" and f"0.4.{version[2]}" in str(caught.value)
        assert config.find_unsupported_key(
            PROFILES["v0_4"], build_config({key: RECORDED[key]["type"]}), version
        )


def test_known_config_keys_equal_the_keys_recorded_from_the_server_releases() -> None:
    def iter_key_paths(table: Mapping[str, t.Any], prefix: str = "") -> Iterator[str]:
        for name, entry in table.items():
            key = server_keys.to_config_key(entry)
            if not key.is_read_by_server:
                continue
            if isinstance(key.value_type, dict):
                yield from iter_key_paths(key.value_type, f"{prefix}{name}.")
            else:
                yield f"{prefix}{name}"

    assert set(iter_key_paths(server_keys.BROKER_SERVER_KEYS)) == set(RECORDED)


LOGGERS = [
    (
        "v0_4",
        "logger.toml",
        'targets = [{ path = "", level = "warn" }, { path = "broker_server::common", level = "error" }]',
    ),
    ("v0_1", "logger.toml", 'level = "warn"'),
    ("contract", "placement-center.toml", 'level = "warn"'),
]


@pytest.mark.parametrize("profile, name, line", LOGGERS)
def test_log_level_is_written_to_the_file_that_each_profile_reads(profile: str, name: str, line: str) -> None:
    data = config.render_config_files(parse_cluster(profile), {}, "warn", None)
    assert line in data[name]
    if PROFILES[profile].logger_config_file:
        log = tomllib.loads(data[PROFILES[profile].config_file])["log"]
        assert log["log_config"].startswith(PROFILES[profile].config_dir) and log["log_path"].startswith(
            PROFILES[profile].data_dir
        )
        assert "kind" in data[name] and "console" in data[name]


@pytest.mark.parametrize("profile", sorted(PROFILES))
def test_config_file_of_every_server_profile_has_only_valid_keys_and_lists_every_peer_address(
    profile: str,
) -> None:
    spec = parse_cluster(profile)
    server_profile = PROFILES[profile]
    text = config.render_config_files(spec, {}, "", None)[server_profile.config_file]
    config.validate_keys_and_types(
        "base",
        {
            **server_profile.build_base_config("c", spec.build_peer_addresses()),
            **server_profile.build_log_config_section(),
        },
        server_keys.KEYS_BY_PROFILE[profile],
        None,
    )
    for address in spec.build_peer_addresses().values():
        assert address in text
    # The value false is a placeholder, which an environment variable replaces.
    rendered = tomllib.loads(text.replace("= false", '= "text"'))
    config.validate_keys_and_types("file", rendered, server_keys.KEYS_BY_PROFILE[profile], None)


def test_config_overrides_are_merged_into_the_base_config() -> None:
    overrides = {"network": {"local_ip": "::"}, "raft": {"heartbeat_interval_ms": 100}}
    text = config.render_config_files(parse_cluster(), overrides, "", None)["placement-center.toml"]
    assert 'local_ip = "::"' in text and "grpc_port = 1228" in text and "heartbeat_interval_ms = 100" in text


QUANTITIES = [("20Gi", 20 * 2**30), ("500m", 0.5), ("1e3", 1000), ("1.5k", 1500), ("1", 1), ("0", 0)]


@pytest.mark.parametrize("text, value", QUANTITIES)
def test_kubernetes_quantity_string_is_parsed_to_its_exact_value(text: str, value: float) -> None:
    assert parse_quantity(text) == value


SIZES: list[tuple[t.Any, str]] = [
    (" 20Gi\n", ""),
    ("1e9", ""),
    ("20GB", "'20GB'"),
    ("20 GiB", "'20 GiB'"),
    (20, "1Mi"),
    ("512m", "1Mi"),
]


@pytest.mark.parametrize("size, problem", SIZES)
def test_size_with_a_missing_or_invalid_unit_is_rejected(size: t.Any, problem: str) -> None:
    resources = {"requests": {"cpu": "500m"}, "limits": {"memory": size}}
    if not problem:
        assert validate_size("size", size) == size.strip() and validate_resources("r", resources) == resources
        return
    for check in (lambda: validate_size("size", size), lambda: validate_resources("r", resources)):
        with pytest.raises(BadInput, match=problem) as caught:
            check()
        assert caught.value.reason == "size_invalid"
        assert ("1Mi" in str(caught.value)) == (problem == "1Mi")


@pytest.mark.parametrize("text", ["", "Gi", "1Zi", "-1", "1 Gi", "1e3Gi", "ten"])
def test_invalid_quantity_raises_value_error(text: str) -> None:
    with pytest.raises(ValueError):
        parse_quantity(text)
