# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The server's configuration: what the profile asks for, with the operator's own on top. Pure."""

from __future__ import annotations

import difflib
import typing as t

from ..aliases import Object, Options
from ..cluster.names import is_revision_config_copy
from ..errors import BadInput
from ..k8s.pod_references import KindAndName, find_config_references
from ..server import config_keys as server_keys
from ..server import defaults, toml
from ..server.config_keys import FREE_FORM_TABLE, KEYS_BY_PROFILE, STRING_LIST
from ..server.defaults import Settings
from ..server.profiles import LOG_LEVELS, Profile, Version
from . import admin_credentials, node_address
from .settings import ClusterSpec

DEFAULT_MQTT_PASSWORD = "robustmq"  # the password of the first user, in the server's template and by default


# Generations of what this collection renders. A cluster keeps the generation that it has until a change of it
# is asked for.
FIRST_GENERATION, LATEST_GENERATION = 1, 2

IMMUTABLE_COPY_KINDS = ("ConfigMap", "Secret")  # kinds of the immutable copies that a pod template names


def render_config_files(
    where: ClusterSpec,
    own: Options,
    level: str,
    version: Version | None,
    generation: int = LATEST_GENERATION,
    settings: Settings | None = None,
    uses_dns_names: bool | None = None,
) -> dict[str, str]:
    """The files of the configuration by name: the server's TOML, and where it needs one its logger's.

    :param own: the operator's keys, laid over the base. :param level: of the log; empty means the server's
        usual one.
    :param version: of the server, whose keys are known; None where nobody knows.
    :param settings: written explicitly unless ``own`` has them; None means those of a new cluster.
    :param uses_names: members register their DNS names; None means wherever the settings make that safe.
    :raises BadInput: a key is unknown to the profile or the version, or is the collection's own.
    """
    profile = where.profile
    base = profile.build_base_config(where.name, where.build_peer_addresses())
    if generation > FIRST_GENERATION:
        base |= {**profile.build_log_config(), **profile.build_admin_config()}
        settings = defaults.build_new_cluster_settings(profile, own) if settings is None else settings
        base = merge_settings(base, settings)
        if uses_dns_names is None:
            uses_dns_names = bool(settings) and node_address.is_dns_name_safe(
                settings | defaults.read_explicit_settings(profile, own)
            )
        if uses_dns_names:
            base[profile.advertised_address_key] = node_address.ADDRESS_PLACEHOLDER
    if level and "level" in KEYS_BY_PROFILE[profile.name]["log"]:
        base = _deep_merge(base, {"log": {"level": level}})

    files = {profile.config_file: render_config_with_overrides(where, base, own, version)}
    if generation > FIRST_GENERATION:
        files |= render_logger_config(profile, level)
    return files


def merge_settings(config: dict[str, t.Any], settings: Settings) -> dict[str, t.Any]:
    """Return the configuration with these settings written explicitly."""
    return _deep_merge(config, defaults.to_toml_tables(settings))


def render_logger_config(profile: Profile, level: str) -> dict[str, str]:
    """The logger's file by its name; nothing where the server needs none."""
    tables = profile.build_logger_file_config(validate_log_level(level) or "info")
    return {profile.logger_config_file: toml.render(tables)} if tables else {}


def validate_log_level(level: str) -> str:
    """A level of the server's log.

    :raises BadInput: it is none.
    """
    if level and level not in LOG_LEVELS:
        raise BadInput(
            "config.log_level",
            level,
            "is no level of a log",
            f"one of {', '.join(LOG_LEVELS)}",
            "log_level_invalid",
        )
    return level


def render_config_with_overrides(
    where: ClusterSpec, base: dict[str, t.Any], own: Options, version: Version | None
) -> str:
    """The text of ``base`` with the operator's keys over it, known to the profile, and read back.

    An unknown key would be ignored by the server without a word, so it is refused here.
    """
    _reject_admin_credentials("config.values", own, where.profile)
    _validate_keys_and_types("config.values", own, KEYS_BY_PROFILE[where.profile.name], version)
    _reject_managed_key_overrides(own, base)
    _check_settings(where.profile, own)

    merged = _deep_merge(base, own)
    _reject_default_mqtt_password(merged, where.profile)
    _check_node_timeout(merged, where.profile)

    text = toml.render(merged)
    if toml.parse(text) != merged:
        raise BadInput(
            "config.values",
            dict(own),
            "does not survive TOML",
            "use strings, numbers, booleans, lists and tables",
            "config_invalid",
        )
    return text


def _check_settings(profile: Profile, own: Options) -> None:
    """:raises BadInput: a count is below one, or the engine port is not a free port."""
    for path, value in defaults.read_explicit_settings(profile, own).items():
        if path == defaults.ENGINE_PORT_KEY and (
            value > 65535 or value in (profile.grpc_port, profile.http_port)
        ):
            problem, hint = "is not a free port", "use a port up to 65535 other than the gRPC and HTTP ports"
        elif value < 1:
            problem, hint = "is below 1", "use a number from 1"
        else:
            continue
        raise BadInput(f"config.values.{path}", value, problem, hint, "config_invalid")


def _check_node_timeout(merged: Options, profile: Profile) -> None:
    """:raises BadInput: members would keep their DNS names with settings under which they reset shards."""
    settings = defaults.read_explicit_settings(profile, merged)
    if node_address.has_address_placeholder(profile, merged) and not node_address.is_dns_name_safe(settings):
        raise BadInput(
            f"config.values.{defaults.NODE_TIMEOUT_KEY}",
            settings.get(defaults.NODE_TIMEOUT_KEY),
            "would let a member with one replica per topic lose its messages after a restart",
            "make this change with the playbook ``deploy``, which also changes the members' addresses",
            "config_invalid",
        )


def _reject_admin_credentials(path: str, own: Options, profile: Profile) -> None:
    """The administrator's login comes from a Secret: whoever may read ConfigMaps would have it from here. Its
    value is not told.
    """
    given = own.get("admin")
    for key in profile.admin_credential_env_vars:
        if isinstance(given, t.Mapping) and key in given:
            hint = (
                "put it into a Secret with the keys username, password and jwt_secret, and name that:"
                " admin_secret (pc_admin_secret)"
            )
            raise BadInput(
                f"{path}.admin.{key}",
                "...",
                "is a secret, and this would be in a ConfigMap",
                hint,
                "admin_secret_in_config",
            )


def _reject_default_mqtt_password(merged: Options, profile: Profile) -> None:
    """A broker makes its first MQTT user of this table, and everybody knows what the server's own template
    has there.
    """
    if not profile.admin_credential_env_vars or "broker" not in (merged.get("roles") or ()):
        return
    runtime = merged.get("mqtt_runtime") or {}
    login = runtime.get("auth") or runtime  # before v0.4.10 it stood in the table itself
    if login.get("default_password", DEFAULT_MQTT_PASSWORD) == DEFAULT_MQTT_PASSWORD:
        raise BadInput(
            "config.values.mqtt_runtime.auth.default_password",
            "...",
            "is the one of the server's own template, which everybody knows",
            "give mqtt_runtime.auth a default_user and a default_password of your own (pc_config)",
            "mqtt_published",
        )


def has_logs_on_data_volume(profile: Profile, data: t.Mapping[str, str]) -> bool:
    """Does the configuration name our logger's file, and a folder of logs on the volume? Then the server
    writes nowhere else.
    """
    try:
        log = toml.parse(data.get(profile.config_file, "")).get("log", {})
    except ValueError:
        return False
    ours = profile.build_log_config().get("log", {})
    return (
        bool(ours)
        and log.get("log_config") == ours["log_config"]
        and str(log.get("log_path", "")).startswith(f"{profile.data_dir}/")
    )


def find_unsupported_key(profile: Profile, config: Options, version: Version | None) -> str:
    """The first key of a configuration that this version does not have and another one has; empty where there
    is none. A setting is ignored if the version uses the same value without the key.
    """
    explicit = defaults.read_explicit_settings(profile, config)
    implied = defaults.resolve_effective_settings(profile, defaults.omit_settings(config, explicit), version)
    redundant = [path for path, value in explicit.items() if implied[path] == value]
    return next(
        _iter_unsupported_keys(
            "", defaults.omit_settings(config, redundant), KEYS_BY_PROFILE[profile.name], version
        ),
        "",
    )


def list_ignored_tables(profile: Profile, config: Options) -> list[str]:
    """The tables of a configuration that no release of the server looks at."""
    keys = KEYS_BY_PROFILE[profile.name]
    return sorted(
        name
        for name in config
        if name in keys and not server_keys.to_config_key(keys[name]).is_read_by_server
    )


def _iter_unsupported_keys(
    path: str, config: Options, keys: t.Mapping[str, t.Any], version: Version | None
) -> t.Iterator[str]:
    for name, value in config.items():
        if name not in keys:
            continue
        key = server_keys.to_config_key(keys[name])
        if not key.is_supported_by(version):
            yield f"{path}{name} ({key.describe_supported_versions()})"
        elif isinstance(key.value_type, t.Mapping) and isinstance(value, t.Mapping):
            yield from _iter_unsupported_keys(f"{path}{name}.", value, key.value_type, version)


# Where members listen, meet and keep their data is the collection's: another value would be lost from the
# volume, the probes or the peers.
_MANAGED_KEYS = (
    "data_path",
    "grpc_port",
    "http_port",
    "meta_addrs",
    "node.nodes",
    "network.grpc_port",
    "rocksdb.data_path",
)


MANAGED_KEY_HINT = "leave it away: the collection derives it from the cluster's name, size and profile"
# A member's own: one value for all of them would make them one.
_PER_MEMBER_KEYS = ("broker_id", "node.node_id")


def validate_user_env(profile: Profile, given: t.Iterable[str]) -> None:
    """:raises BadInput: a variable of the operator would show a login, take the place of what members need,
    or give all of them one id.
    """
    admin_credentials.reject_credentials_in_env(profile, given)
    if profile.node_id_env_var is None:
        return
    owned = {profile.node_id_env_var: ""}
    for path in _MANAGED_KEYS:
        owned[profile.build_env_var_name(path)] = path
    for name in given:
        if name in owned:
            text = "is the member's own, and stands in its pod" if not owned[name] else "would override it"
            raise BadInput(f"env.{name}", "...", text, MANAGED_KEY_HINT, "config_owned")


def _reject_managed_key_overrides(own: Options, base: Options) -> None:
    for path in (*_MANAGED_KEYS, *_PER_MEMBER_KEYS):
        wanted, given = _get_by_dotted_path(base, path), _get_by_dotted_path(own, path)
        if isinstance(given, t.Mapping):  # YAML's raft ids are numbers, TOML's keys are words
            given = {str(key): value for key, value in given.items()}
        known = wanted is not None or path in _PER_MEMBER_KEYS
        if known and given is not None and given != wanted:
            raise BadInput(
                f"config.values.{path}",
                given,
                f"differs from {wanted!r}, which the members need" if wanted else "is each member's own",
                MANAGED_KEY_HINT,
                "config_owned",
            )
    if "meta" in base.get("roles", ()) and "meta" not in own.get("roles", ["meta"]):
        raise BadInput(
            "config.values.roles",
            own["roles"],
            "lacks meta: such a server is no member",
            'add "meta"',
            "config_owned",
        )


def _get_by_dotted_path(config: Options, path: str) -> t.Any:
    found: t.Any = config
    for name in path.split("."):
        found = found.get(name) if isinstance(found, t.Mapping) else None
    return found


def _validate_keys_and_types(
    path: str, given: Options, keys: t.Mapping[str, t.Any], version: Version | None
) -> None:
    for name, value in given.items():
        at = f"{path}.{name}"
        if name not in keys:
            raise BadInput(
                at,
                value,
                "is no key of this server's configuration",
                suggest_closest_name(str(name), keys),
                "config_unknown_key",
            )
        key = server_keys.to_config_key(keys[name])
        if version is not None and not key.is_supported_by(version):
            hint = "leave it away, or name an image of such a release"
            raise BadInput(
                at,
                value,
                f"is no key of {server_keys.format_version(version)}: it is one {key.describe_supported_versions()}",
                hint,
                "config_other_version",
            )
        if isinstance(key.value_type, t.Mapping):
            if not isinstance(value, t.Mapping):
                raise BadInput(
                    at,
                    value,
                    "must be a table",
                    f"give it keys: {', '.join(sorted(key.value_type))}",
                    "config_invalid",
                )
            _validate_keys_and_types(at, value, key.value_type, version)
        elif wanted := _describe_type_mismatch(value, key.value_type):
            raise BadInput(
                at, value, f"must be {wanted}", "write the value without quotes, or with", "config_invalid"
            )


def _describe_type_mismatch(value: object, kind: t.Any) -> str:
    """What a value must be and is not; empty where it is."""
    if kind is FREE_FORM_TABLE:
        return "" if isinstance(value, t.Mapping) else "a table"
    if kind is STRING_LIST:
        fits = isinstance(value, list) and all(isinstance(word, str) for word in value)
        return "" if fits else "a list of strings"

    is_bool = isinstance(value, bool)  # which Python takes for a number
    if kind is float:
        fits = isinstance(value, (int, float)) and not is_bool
        return "" if fits else "of type float"

    fits = isinstance(value, kind) and not (kind is int and is_bool)
    return "" if fits else f"of type {kind.__name__}"


def _deep_merge(base: dict[str, t.Any], own: Options) -> dict[str, t.Any]:
    merged = dict(base)
    for name, value in own.items():
        key = str(name)
        under = merged.get(key)
        merged[key] = (
            _deep_merge(under, value) if isinstance(under, dict) and isinstance(value, t.Mapping) else value
        )
    return merged


def suggest_closest_name(word: str, known: t.Iterable[str]) -> str:
    """The word that was perhaps meant, else all that there are."""
    close = difflib.get_close_matches(word, list(known), n=1)
    return f"did you mean {close[0]}?" if close else f"known: {', '.join(sorted(known))}"


def list_unreferenced_copies(
    there: t.Iterable[Object], cluster: str, templates: t.Iterable[Object], current: t.Container[KindAndName]
) -> list[Object]:
    """The immutable copies of configuration and login that go: no template names them, and they are not of
    what holds now.

    :param templates: of every revision, of the set, and of what is about to be staged.
    """
    kept = {each for template in templates for each in find_config_references(template)}
    return [
        each
        for each in there
        if is_revision_config_copy(each, cluster)
        and (each["kind"], each["metadata"]["name"]) not in kept
        and (each["kind"], each["metadata"]["name"]) not in current
    ]


def parse_peer_addresses(profile: Profile, config_map: Object | None) -> dict[str, str]:
    """Raft id -> address of the members that a configuration lists; none where it cannot be read."""
    text = ((config_map or {}).get("data") or {}).get(profile.config_file, "")
    try:
        found = _get_by_dotted_path(toml.parse(text), ".".join(profile.peers_config_key))
    except ValueError:
        return {}
    return {key: str(address) for key, address in found.items()} if isinstance(found, dict) else {}


def replace_peer_addresses(
    profile: Profile, data: t.Mapping[str, str], listed: t.Mapping[str, str]
) -> dict[str, str]:
    """The files of a configuration that lists members, with these in their place."""
    config = toml.parse(data[profile.config_file])
    table = _get_by_dotted_path(config, ".".join(profile.peers_config_key))
    table.clear()
    table.update(listed)
    return {**data, profile.config_file: toml.render(config)}
