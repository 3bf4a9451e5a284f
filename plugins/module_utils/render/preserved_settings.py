# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine the members' effective settings, and those that a cluster must preserve. Does no I/O."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Iterable, Mapping, Sequence

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.untrusted import try_parse_record
from ..cluster.names import SETTINGS_ANNOTATION
from ..k8s.objects import get_annotations
from ..records.annotations import PreservedSettings
from ..server import defaults, toml, versions
from ..server.defaults import (
    ENGINE_PORT_KEY,
    NODE_TIMEOUT_KEY,
    RAFT_GROUP_COUNT_KEYS,
    TOPIC_REPLICAS_KEY,
    Settings,
)
from ..server.profiles import Profile

ConfigFiles = Mapping[str, str]  # the data of a ConfigMap


class MemberConfig(t.NamedTuple):
    """The inputs that determine the settings of a pod or pod template: ConfigMap, image and environment."""

    config_map: str
    files: ConfigFiles  # empty if the ConfigMap is missing
    image: str
    env: Mapping[str, str] = {}
    is_mutable: bool = False  # the ConfigMap may have changed since the member started


class ActiveConfigs(t.NamedTuple):
    """The server configurations in use: first the pod template's, then each pod's."""

    configs: tuple[MemberConfig, ...] = ()
    all_pods_exist: bool = True  # a missing pod can come back on an older revision


def build_member_config(
    profile: Profile, pod_spec: Object, name: str, config_map: Object | None
) -> MemberConfig:
    """Return the MemberConfig of a pod that mounts the ConfigMap ``name``.

    :param config_map: that ConfigMap; None if it is missing.
    """
    server = profile.find_container(pod_spec)
    env = {env_var["name"]: env_var["value"] for env_var in server.get("env") or () if "value" in env_var}
    obj = config_map or {}
    return MemberConfig(name, obj.get("data") or {}, server["image"], env, not obj.get("immutable"))


def parse_config(profile: Profile, files: ConfigFiles) -> dict[str, t.Any]:
    """Return the server's configuration; empty if it is missing or is not TOML.

    An adopted cluster can use another file name, so any file that lists the members is accepted.
    """
    for name in sorted(files, key=lambda file_name: file_name != profile.config_file):
        try:
            config = toml.parse(files[name])
        except ValueError:
            continue
        if name == profile.config_file or profile.peers_config_key[0] in config:
            return config
    return {}


def get_effective_settings(profile: Profile, member: MemberConfig) -> Settings:
    """Return the settings that a member uses; empty if its configuration is unknown."""
    config = parse_config(profile, member.files)
    return (
        defaults.resolve_effective_settings(
            profile, config, versions.parse_image_version(member.image), member.env
        )
        if config
        else {}
    )


def read_settings_from_pvcs(profile: Profile, pvcs: Sequence[Object]) -> Settings:
    """Return the server settings that ``destroy`` has recorded on a cluster's PVCs; empty if none."""
    default_settings = defaults.build_new_cluster_settings(profile)
    for pvc in pvcs:
        recorded = try_parse_record(PreservedSettings, get_annotations(pvc).get(SETTINGS_ANNOTATION)) or {}
        if TOPIC_REPLICAS_KEY in recorded and recorded.keys() <= default_settings.keys():
            return {NODE_TIMEOUT_KEY: defaults.DEFAULT_NODE_TIMEOUT_MS, **recorded}
    return {}


def build_settings_annotation_patch(pvc: Object, settings: Settings) -> Object | None:
    """Return the merge patch that records the settings on a PVC; None if there is nothing to write."""
    text = json.dumps(settings, sort_keys=True)
    meta = pvc["metadata"]
    if not settings or (meta.get("annotations") or {}).get(SETTINGS_ANNOTATION) == text:
        return None
    return {
        "metadata": {"resourceVersion": meta["resourceVersion"], "annotations": {SETTINGS_ANNOTATION: text}}
    }


def is_same_config_apart_from_preserved_settings(
    profile: Profile, existing: ConfigFiles, desired: ConfigFiles
) -> bool:
    """Return whether two sets of rendered configuration files are equivalent.

    Key order is ignored. So are the settings that a cluster keeps from its first deployment, such as the raft
    group counts.
    """
    config = parse_config(profile, existing)
    if not config or {**desired, profile.config_file: toml.render(config)} != existing:
        return False
    paths = defaults.build_new_cluster_settings(profile)
    return defaults.omit_settings(config, paths) == defaults.omit_settings(
        parse_config(profile, desired), paths
    )


def has_same_effective_settings(profile: Profile, existing: ConfigFiles, desired: MemberConfig) -> bool:
    """Return whether a member would use the desired settings if it started with the existing files."""
    return get_effective_settings(profile, desired._replace(files=existing)) == get_effective_settings(
        profile, desired
    )


def check_raft_group_counts_unchanged(current: Iterable[Settings], desired: Settings) -> list[Refused]:
    """Return an error for each setting that would change the number of raft groups.

    A member that already has data never creates more groups, but it would route writes by the new number
    immediately. A number that some member already uses is accepted.
    """
    current_settings = list(current)
    refusals = []
    for path in RAFT_GROUP_COUNT_KEYS:
        counts = [settings[path] for settings in current_settings if path in settings]
        if counts and path in desired and desired[path] not in counts:
            text = (
                f"Cannot change {path} from {counts[0]} to {desired[path]}: the server creates its raft"
                " groups only at the first start of a cluster."
            )
            refusals.append(Refused("raft_groups_changed", text))
    return refusals


def list_engine_ports(profile: Profile, active: ActiveConfigs, open_ports: Iterable[int]) -> list[int]:
    """Return the ports on which a member's storage engine listens, or will listen after a restart.

    :param open_ports: the storage engine ports that the NetworkPolicy opens now. They are included if the
        port of any member is not known for certain.
    """
    if profile.engine_port is None:
        return []
    member_ports = [get_effective_settings(profile, config).get(ENGINE_PORT_KEY) for config in active.configs]
    ports = {port for port in member_ports if port}
    if (
        None in member_ports
        or not active.all_pods_exist
        or any(config.is_mutable for config in active.configs)
    ):
        ports |= set(open_ports)
    return sorted(ports or {defaults.ENGINE_PORT_WITHOUT_TABLE, profile.engine_port})
