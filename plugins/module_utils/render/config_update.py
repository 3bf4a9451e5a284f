# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Merges an upgrade's settings into the configuration that the members have. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ..base import errors
from ..base.aliases import Object, Options
from ..server import defaults, toml, versions
from ..server.config_keys import KEYS_BY_PROFILE
from ..server.defaults import Settings
from ..server.profiles import Version
from . import config, render
from .preserved_settings import MemberConfig
from .settings import ClusterSpec


def has_config_values(
    spec: ClusterSpec, data: Mapping[str, str], overrides: Options, log_level: str, version: Version | None
) -> bool:
    """Return whether a ConfigMap's data already has the requested settings and log level.

    :raises BadInput: the profile or the version does not support a key, or ``data`` contains invalid TOML.
    """
    current = parse_server_config(spec, data)
    if toml.parse(config.render_config_with_overrides(spec, current, overrides, version)) != current:
        return False
    if not log_level:
        return True
    if "level" in KEYS_BY_PROFILE[spec.profile.name]["log"]:  # ``overrides`` take precedence
        return "level" in overrides.get("log", {}) or current.get("log", {}).get("level") == log_level
    return config.render_logger_config(spec.profile, log_level).items() <= data.items()


def build_config_maps(
    spec: ClusterSpec,
    data: Mapping[str, str],
    overrides: Options,
    log_level: str,
    version: Version | None,
    preserved_settings: Settings | None = None,
) -> list[Object]:
    """Return the cluster's main ConfigMap and its immutable copy, with ``overrides`` applied.

    :param data: the data of the ConfigMap that the members mount now.
    :param log_level: the new log level. An empty string keeps the current level.
    :param version: the server version that will read the configuration, or None if it is unknown.
    :param preserved_settings: settings to write explicitly, so that they keep their current values.
    :raises BadInput: the profile or the version does not support a key, or ``data`` contains invalid TOML.
    """
    profile = spec.profile
    current = parse_server_config(spec, data)

    # Every configuration change also adds the profile's log settings. Existing values take precedence.
    log_table = {**profile.build_log_config_section().get("log", {}), **current.get("log", {})}
    if log_level and "level" in KEYS_BY_PROFILE[profile.name]["log"]:
        log_table["level"] = log_level
    if log_table:
        current = {**current, "log": log_table}
    config_text = config.render_config_with_overrides(
        spec, config.merge_settings_into_config(current, preserved_settings or {}), overrides, version
    )

    logger_files = config.render_logger_config(profile, log_level)
    if not log_level:  # keep the logger files that already exist
        logger_files = {name: data.get(name, default_text) for name, default_text in logger_files.items()}
    return render.build_config_maps(spec, {**data, profile.config_file: config_text, **logger_files}, True)


def find_settings_to_preserve(
    spec: ClusterSpec, current: MemberConfig, overrides: Options, version: Version | None
) -> Settings:
    """Return the server settings whose defaults would change unintentionally, with their current values.

    A default can change with the server version, or when ``overrides`` adds a TOML table. Settings that
    ``overrides`` names are left out.
    """
    profile = spec.profile
    if profile.config_file not in current.files:
        return {}
    parsed = parse_server_config(spec, current.files)
    before = defaults.resolve_effective_settings(profile, parsed, versions.parse_image_version(current.image))
    after = defaults.resolve_effective_settings(profile, {**dict.fromkeys(overrides), **parsed}, version)
    overridden = defaults.read_settings_from_config(profile, overrides)
    return {path: value for path, value in before.items() if after[path] != value and path not in overridden}


def parse_server_config(spec: ClusterSpec, data: Mapping[str, str]) -> dict[str, t.Any]:
    """Return the parsed server configuration from a ConfigMap's data.

    :raises BadInput: the configuration file is not valid TOML.
    """
    try:
        return toml.parse(data.get(spec.profile.config_file, ""))
    except ValueError as exc:
        hint = f"Correct the configuration file in ConfigMap {spec.config_map_name} first."
        raise errors.BadInput(
            "config",
            spec.config_map_name,
            f"this ConfigMap does not contain valid TOML: {errors.end_sentence(str(exc))}",
            hint,
            "config_invalid",
        ) from exc
