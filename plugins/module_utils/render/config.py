# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render and validate the server configuration: profile defaults plus the user's values. Does no I/O."""

from __future__ import annotations

import difflib
import typing as t
from collections.abc import Container, Iterable, Iterator, Mapping

from ..base.aliases import Object, Options
from ..base.errors import BadInput
from ..cluster.model import Reason
from ..cluster.names import is_per_revision_secret_or_config_map
from ..k8s.pod_references import KindAndName, find_configmap_and_secret_references
from ..server import config_keys as server_keys
from ..server import defaults, toml
from ..server.config_keys import FREE_FORM_TABLE, KEYS_BY_PROFILE, STRING_LIST
from ..server.defaults import Settings
from ..server.mqtt_records import PUBLISHED_LOGIN
from ..server.profiles import LOG_LEVELS, Profile, Version
from . import admin_credentials, node_address
from .network import list_http_ports
from .preserved_settings import parse_config
from .settings import ClusterSpec

MQTT_PLACEHOLDER = {"auth": {"default_password": False}}  # an environment variable has the password
QUEUE_SIZE_PATH, TIMER_QUEUES_PATH = "broker_network.queue_size", "delay_task.delay_task_queue_num"
# Only a new cluster gets these, in the order in which releases have added them.
TUNED_SETTINGS = {
    QUEUE_SIZE_PATH: 256,  # the server allocates 128 request queues, by default with 5,000 entries each
    # A returning device with a last will can crash one of the queues. If that queue has another session's
    # timer, raft stops at that session's next change. The default is 8 queues, and 4,096 take 50 MiB.
    TIMER_QUEUES_PATH: 4096,
}
IMMUTABLE_COPY_KINDS = ("ConfigMap", "Secret")  # pod templates reference immutable copies of these


def render_config_files(
    cluster: ClusterSpec,
    overrides: Options,
    level: str,
    version: Version | None,
    settings: Settings | None = None,
    uses_dns_names: bool | None = None,
    generates_mqtt_password: bool = False,
    tuned_paths: Iterable[str] = (),
) -> dict[str, str]:
    """Render the server's configuration files, and return their content by file name.

    They are the main TOML file and, if the server needs one, a logger configuration file.

    :param overrides: the user's values, which are merged over the base configuration.
    :param level: the log level; empty for the server's default.
    :param version: the server version, which determines the valid keys; None if it is unknown.
    :param settings: numeric settings, such as raft group counts, to write unless ``overrides`` sets them.
        None selects the values for a new cluster.
    :param uses_dns_names: whether members register their DNS names instead of their IP addresses. With None,
        they use DNS names if the settings make that safe.
    :param generates_mqtt_password: take the first MQTT password from the environment.
    :param tuned_paths: the keys of ``TUNED_SETTINGS`` to write.
    :raises BadInput: a key is unknown to the profile or the version, or the collection manages it.
    """
    profile = cluster.profile
    base = profile.build_base_config(cluster.name, cluster.build_peer_addresses())
    base |= {**profile.build_log_config_section(), **profile.build_admin_config_section()}
    settings = defaults.build_new_cluster_settings(profile, overrides) if settings is None else settings
    base = merge_settings_into_config(base, settings)
    if uses_dns_names is None:
        uses_dns_names = bool(settings) and node_address.can_safely_register_dns_names(
            settings | defaults.read_settings_from_config(profile, overrides)
        )
    if uses_dns_names:
        base[profile.advertised_address_key] = node_address.ADDRESS_PLACEHOLDER
    if generates_mqtt_password and profile.admin_credential_env_vars:
        base["mqtt_runtime"] = MQTT_PLACEHOLDER
    base = merge_settings_into_config(base, {path: TUNED_SETTINGS[path] for path in tuned_paths})
    if level and "level" in KEYS_BY_PROFILE[profile.name]["log"]:
        base = deep_merge(base, {"log": {"level": level}})

    text = render_config_with_overrides(cluster, base, overrides, version)
    return {profile.config_file: text, **render_logger_config(profile, level)}


def reads_mqtt_password_from_env(profile: Profile, files: Mapping[str, str]) -> bool:
    """Return whether the configuration has a placeholder for the generated MQTT password."""
    return get_by_dotted_path(parse_config(profile, files), admin_credentials.MQTT_PASSWORD_PATH) is False


def sets_key(profile: Profile, path: str, files: Mapping[str, str]) -> bool:
    """Return whether the configuration sets a key such as ``table.key``."""
    return get_by_dotted_path(parse_config(profile, files), path) is not None


def check_timer_queues(profile: Profile, files: Mapping[str, str]) -> list[Reason]:
    """Return a warning if the members have RobustMQ's default number of timer queues."""
    if profile.config_file not in files or sets_key(profile, TIMER_QUEUES_PATH, files):
        return []
    text = "The members have only 8 timer queues, so one returning device with a last will can stop raft."
    hint = (
        f"Add ``delay_task: {{delay_task_queue_num: {TUNED_SETTINGS[TIMER_QUEUES_PATH]}}}`` to ``pc_config``,"
        " and run ``deploy`` with the cluster's usual variables. That restarts the members one at a time."
    )
    return [Reason("undersized", text, hint=hint)]


def merge_settings_into_config(config: dict[str, t.Any], settings: Settings) -> dict[str, t.Any]:
    """Return a copy of the configuration in which each setting is written to its TOML table."""
    return deep_merge(config, defaults.to_toml_tables(settings))


def render_logger_config(profile: Profile, level: str) -> dict[str, str]:
    """Return ``{file name: content}`` for the logger configuration; empty if the server needs none."""
    tables = profile.build_logger_file_config(validate_log_level(level) or "info")
    return {profile.logger_config_file: toml.render(tables)} if tables else {}


def validate_log_level(level: str) -> str:
    """Return the log level unchanged if it is valid or empty.

    :raises BadInput: the server has no such log level.
    """
    if level and level not in LOG_LEVELS:
        raise BadInput(
            "config.log_level",
            level,
            "it is not a valid log level.",
            f"Use one of these log levels: {', '.join(LOG_LEVELS)}.",
            "log_level_invalid",
        )
    return level


def render_config_with_overrides(
    cluster: ClusterSpec, base: dict[str, t.Any], overrides: Options, version: Version | None
) -> str:
    """Validate the user's values, merge them over ``base``, and return the result as TOML.

    Unknown keys are rejected, because the server would silently ignore them. The text is parsed again to
    verify that no value changed.
    """
    _reject_admin_credentials("config.values", overrides, cluster.profile)
    validate_keys_and_types("config.values", overrides, KEYS_BY_PROFILE[cluster.profile.name], version)
    _reject_managed_key_overrides(overrides, base)
    _validate_numeric_settings(cluster.profile, overrides)

    merged = deep_merge(base, overrides)
    _reject_default_mqtt_password(merged, cluster.profile)
    _reject_unsafe_node_timeout(merged, cluster.profile)

    text = toml.render(merged)
    if toml.parse(text) != merged:
        raise BadInput(
            "config.values",
            dict(overrides),
            "it contains a value that TOML cannot represent.",
            "Use only strings, numbers, booleans, lists and dictionaries.",
            "config_invalid",
        )
    return text


def _validate_numeric_settings(profile: Profile, overrides: Options) -> None:
    """Raise BadInput if a count is below 1, or if the engine port is out of range or already in use."""
    for path, value in defaults.read_settings_from_config(profile, overrides).items():
        if path == defaults.ENGINE_PORT_KEY and (
            value > 65535 or value in (profile.grpc_port, *list_http_ports(profile))
        ):
            problem, hint = (
                "it is out of range, or the pod already uses that port.",
                "Use a port up to 65535 other than the gRPC port, the HTTP port and the agent's port.",
            )
        elif value < 1:
            problem, hint = "it is less than 1.", "Use a number that is 1 or more."
        else:
            continue
        raise BadInput(f"config.values.{path}", value, problem, hint, "config_invalid")


def _reject_unsafe_node_timeout(merged: Options, profile: Profile) -> None:
    """Raise BadInput if the node timeout could make a restarted member lose its messages.

    That can happen if members register DNS names, nodes can time out, and topics have only one replica.
    """
    settings = defaults.read_settings_from_config(profile, merged)
    if node_address.is_configured_for_dns_names(
        profile, merged
    ) and not node_address.can_safely_register_dns_names(settings):
        raise BadInput(
            f"config.values.{defaults.NODE_TIMEOUT_KEY}",
            settings.get(defaults.NODE_TIMEOUT_KEY),
            "with this timeout a member could lose its messages after a restart, because topics have only one"
            " replica.",
            "Change the heartbeat timeout with the ``deploy`` playbook instead. A member that registers its"
            " DNS name can lose its MQTT messages when its heartbeat times out. To prevent that, the"
            " playbook also makes the members register IP addresses instead.",
            "config_invalid",
        )


def _reject_admin_credentials(path: str, overrides: Options, profile: Profile) -> None:
    """Raise BadInput if the user's values contain administrator credentials. The error omits the value.

    The credentials must come from a Secret. In the configuration, anyone who may read ConfigMaps could see
    them.
    """
    admin_table = overrides.get("admin")
    for key in profile.admin_credential_env_vars:
        if isinstance(admin_table, Mapping) and key in admin_table:
            hint = (
                "Put the credentials into a Secret with the keys username, password and jwt_secret. Set"
                " ``pc_admin_secret`` (module option ``admin_secret``) to that Secret's name."
            )
            raise BadInput(
                f"{path}.admin.{key}",
                "...",
                "it is an administrator credential and would be readable in a ConfigMap.",
                hint,
                "admin_secret_in_config",
            )


def _reject_default_mqtt_password(merged: Options, profile: Profile) -> None:
    """Raise BadInput if a broker would create its first MQTT user with the public default password."""
    if not profile.admin_credential_env_vars or "broker" not in (merged.get("roles") or ()):
        return
    runtime = merged.get("mqtt_runtime") or {}
    auth = runtime.get("auth") or runtime  # before v0.4.10 the keys were directly in mqtt_runtime
    if auth.get("default_password", PUBLISHED_LOGIN.password) == PUBLISHED_LOGIN.password:
        raise BadInput(
            "config.values.mqtt_runtime.auth.default_password",
            "...",
            "it is unset or equal to the server's default password, which is publicly known.",
            "In ``pc_config``, set your own default_user and default_password under mqtt_runtime.auth.",
            "mqtt_published",
        )


def has_logs_on_data_volume(profile: Profile, files: Mapping[str, str]) -> bool:
    """Return whether the configuration uses this collection's logger file and logs to the data volume.

    If so, the server writes nothing outside that volume.
    """
    try:
        log = toml.parse(files.get(profile.config_file, "")).get("log", {})
    except ValueError:
        return False
    managed_log = profile.build_log_config_section().get("log", {})
    return (
        bool(managed_log)
        and log.get("log_config") == managed_log["log_config"]
        and str(log.get("log_path", "")).startswith(f"{profile.data_dir}/")
    )


def find_unsupported_key(profile: Profile, config: Options, version: Version | None) -> str:
    """Return the first configuration key that this server version does not support; empty if none.

    The result has the form ``key (versions that support it)``. A key is not reported if its value equals the
    value that this version uses anyway.
    """
    if config.get("mqtt_runtime") == MQTT_PLACEHOLDER:  # this matters only at a cluster's first start
        config = {name: value for name, value in config.items() if name != "mqtt_runtime"}
    explicit = defaults.read_settings_from_config(profile, config)
    implied = defaults.resolve_effective_settings(profile, defaults.omit_settings(config, explicit), version)
    redundant = [path for path, value in explicit.items() if implied[path] == value]
    return next(
        _iter_unsupported_keys(
            "", defaults.omit_settings(config, redundant), KEYS_BY_PROFILE[profile.name], version
        ),
        "",
    )


def list_ignored_toml_tables(profile: Profile, config: Options) -> list[str]:
    """Return the names of the TOML tables in the configuration that no server version reads."""
    keys = KEYS_BY_PROFILE[profile.name]
    return sorted(
        name
        for name in config
        if name in keys and not server_keys.to_config_key(keys[name]).is_read_by_server
    )


def _iter_unsupported_keys(
    path: str, config: Options, keys: Mapping[str, t.Any], version: Version | None
) -> Iterator[str]:
    for name, value in config.items():
        if name not in keys:
            continue
        key = server_keys.to_config_key(keys[name])
        if not key.is_supported_by(version):
            yield f"{path}{name} ({key.describe_supported_versions()})"
        elif isinstance(key.value_type, Mapping) and isinstance(value, Mapping):
            yield from _iter_unsupported_keys(f"{path}{name}.", value, key.value_type, version)


# The collection manages the ports, the peers and the data path. Other values would not match the probes, the
# other members or the volume mount.
_MANAGED_KEYS = (
    "data_path",
    "grpc_port",
    "http_port",
    "meta_addrs",
    "node.nodes",
    "network.grpc_port",
    "rocksdb.data_path",
)


MANAGED_KEY_HINT = "Remove the setting. The collection derives it from the cluster's name, size and profile."
# These keys differ per member. One shared value would give all members the same identity.
_PER_MEMBER_KEYS = ("broker_id", "node.node_id")


def validate_user_env(profile: Profile, env_names: Iterable[str]) -> None:
    """Validate the names of the user's environment variables.

    :raises BadInput: a variable would expose a credential, override a setting that the collection manages, or
        give all members the same id.
    """
    admin_credentials.reject_credentials_in_env(profile, env_names)
    if profile.node_id_env_var is None:
        return
    managed_vars = {profile.node_id_env_var: ""}
    for path in _MANAGED_KEYS:
        managed_vars[profile.build_env_var_name(path)] = path
    for name in env_names:
        if name in managed_vars:
            problem = (
                "it sets the raft id, which must differ for each member."
                if not managed_vars[name]
                else "it would override a setting that the collection manages."
            )
            raise BadInput(f"env.{name}", "...", problem, MANAGED_KEY_HINT, "config_owned")


def _reject_managed_key_overrides(overrides: Options, base: Options) -> None:
    for path in (*_MANAGED_KEYS, *_PER_MEMBER_KEYS):
        required, override = get_by_dotted_path(base, path), get_by_dotted_path(overrides, path)
        if isinstance(override, Mapping):  # raft ids are numbers in YAML, but TOML keys are strings
            override = {str(key): value for key, value in override.items()}
        is_managed = required is not None or path in _PER_MEMBER_KEYS
        if is_managed and override is not None and override != required:
            raise BadInput(
                f"config.values.{path}",
                override,
                f"the collection manages this key, and its value must be {required!r}."
                if required
                else "each member needs its own value for this key, so one value cannot be set for all.",
                MANAGED_KEY_HINT,
                "config_owned",
            )
    if "meta" in base.get("roles", ()) and "meta" not in overrides.get("roles", ["meta"]):
        raise BadInput(
            "config.values.roles",
            overrides["roles"],
            "a server without the meta role is not a member of the cluster.",
            'Add "meta" to the list of roles in the server\'s configuration.',
            "config_owned",
        )


def get_by_dotted_path(config: Options, path: str) -> t.Any:
    """Return the value of a key such as ``table.key``, or None if it is not set."""
    value: t.Any = config
    for name in path.split("."):
        value = value.get(name) if isinstance(value, Mapping) else None
    return value


def validate_keys_and_types(
    path: str, values: Options, keys: Mapping[str, t.Any], version: Version | None
) -> None:
    """Raise BadInput for a key that the server does not have, or for a value of the wrong type."""
    for name, value in values.items():
        key_path = f"{path}.{name}"
        if name not in keys:
            raise BadInput(
                key_path,
                value,
                "the server's configuration has no such key.",
                suggest_closest_name(str(name), keys),
                "config_unknown_key",
            )
        key = server_keys.to_config_key(keys[name])
        if version is not None and not key.is_supported_by(version):
            hint = "Remove the key, or set ``pc_image`` to a server version that supports it."
            raise BadInput(
                key_path,
                value,
                f"server version {server_keys.format_version(version)} does not have this key (supported:"
                f" {key.describe_supported_versions()}).",
                hint,
                "config_other_version",
            )
        if isinstance(key.value_type, Mapping):
            if not isinstance(value, Mapping):
                raise BadInput(
                    key_path,
                    value,
                    "it must be a dictionary.",
                    f"Use a dictionary with any of these keys: {', '.join(sorted(key.value_type))}.",
                    "config_invalid",
                )
            validate_keys_and_types(key_path, value, key.value_type, version)
        elif expected_type := _describe_type_mismatch(value, key.value_type):
            raise BadInput(
                key_path,
                value,
                f"it must be {expected_type}.",
                "Check the quoting. Do not quote numbers and booleans. Do quote a string that looks like a"
                " number or a boolean.",
                "config_invalid",
            )


def _describe_type_mismatch(value: object, value_type: t.Any) -> str:
    """Return a description of the expected type if the value has another type; empty if it matches."""
    if value_type is FREE_FORM_TABLE:
        return "" if isinstance(value, Mapping) else "a dictionary"
    if value_type is STRING_LIST:
        fits = isinstance(value, list) and all(isinstance(item, str) for item in value)
        return "" if fits else "a list of strings"

    is_bool = isinstance(value, bool)  # bool is a subclass of int
    if value_type is float:
        fits = isinstance(value, (int, float)) and not is_bool
        return "" if fits else "of type float"

    fits = isinstance(value, value_type) and not (value_type is int and is_bool)
    return "" if fits else f"of type {value_type.__name__}"


def deep_merge(base: dict[str, t.Any], overrides: Options) -> dict[str, t.Any]:
    """Return the base tables with the overrides applied."""
    merged = dict(base)
    for name, value in overrides.items():
        key = str(name)
        existing = merged.get(key)
        merged[key] = (
            deep_merge(existing, value)
            if isinstance(existing, dict) and isinstance(value, Mapping)
            else value
        )
    return merged


def suggest_closest_name(name: str, known_names: Iterable[str]) -> str:
    """Return a hint that suggests the most similar known name, or lists all names if none is similar."""
    matches = difflib.get_close_matches(name, list(known_names), n=1)
    return f"Did you mean {matches[0]}?" if matches else f"Use one of: {', '.join(sorted(known_names))}."


def list_unreferenced_config_copies(
    objects: Iterable[Object],
    cluster_name: str,
    templates: Iterable[Object],
    current: Container[KindAndName],
) -> list[Object]:
    """Return the immutable ConfigMap and Secret copies that can be deleted.

    :param templates: the pod templates of the StatefulSet, of all its revisions, and of a pending update.
    :param current: kind and name of the copies of the current configuration, which are always kept.
    """
    referenced = {ref for template in templates for ref in find_configmap_and_secret_references(template)}
    return [
        obj
        for obj in objects
        if is_per_revision_secret_or_config_map(obj, cluster_name)
        and (obj["kind"], obj["metadata"]["name"]) not in referenced
        and (obj["kind"], obj["metadata"]["name"]) not in current
    ]


def parse_peer_addresses(profile: Profile, config_map: Object | None) -> dict[str, str]:
    """Return the members' addresses in a ConfigMap by raft id; empty if they cannot be parsed."""
    text = ((config_map or {}).get("data") or {}).get(profile.config_file, "")
    try:
        peers = get_by_dotted_path(toml.parse(text), ".".join(profile.peers_config_key))
    except ValueError:
        return {}
    return {key: str(address) for key, address in peers.items()} if isinstance(peers, dict) else {}


def replace_peer_addresses(
    profile: Profile, files: Mapping[str, str], addresses: Mapping[str, str]
) -> dict[str, str]:
    """Return the configuration files with their existing peer list replaced by ``addresses``."""
    config = toml.parse(files[profile.config_file])
    table = get_by_dotted_path(config, ".".join(profile.peers_config_key))
    table.clear()
    table.update(addresses)
    return {**files, profile.config_file: toml.render(config)}
