# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the members' configuration from the module options and the cluster's state. Does no I/O."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from functools import partial

from ...base.aliases import Object
from ...base.errors import Refused
from ...base.options import ModuleOptions, StatefulSetOptions
from ...cluster.volumes import data_annotations
from ...k8s.option_validation import stringify_values
from ...migrate import pvc_settings
from ...render import admin_credentials, network, node_address, preserved_settings, render
from ...render import config as deploy_config
from ...render.preserved_settings import ConfigFiles, MemberConfig
from ...render.settings import ClusterSpec
from ...server import defaults
from ...server.defaults import Settings
from ...server.profiles import PROFILES, Profile, Version
from ...server.shards import has_message_storage
from . import plan
from .plan import DeployFacts


def resolve_mounted_config(
    cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts
) -> tuple[str, Mapping[str, str]]:
    """Return the name of the ConfigMap that the members mount, and its files."""
    if params.config:
        mounted = build_desired_config_maps(cluster, params, facts)[-1]
        return mounted["metadata"]["name"], mounted["data"]

    name = _resolve_config_map_name(cluster, params.members, facts)
    config_map = facts.config_map or {}
    is_new = (facts.statefulset is None and not facts.orphaned_pods) or facts.server_never_ran
    matching_profiles = [
        profile.name for profile in PROFILES.values() if profile.config_file in config_map.get("data", {})
    ]
    if is_new and matching_profiles and cluster.profile.name not in matching_profiles:
        text = (
            f"ConfigMap {cluster.config_map_name} has no file {cluster.profile.config_file}, because it was"
            f" created for profile {matching_profiles[0]}."
        )
        hint = (
            "Set ``statefulset_image`` in the play's variables, where the config role can read it too, or set"
            f" ``config_profile: {cluster.profile.name}``. Then run the config role again before the"
            " statefulset role."
        )
        raise Refused("config_missing", text, hint)
    return name, config_map.get("data", {})


def build_desired_config_maps(
    cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts
) -> list[Object]:
    """Return the ConfigMaps that the deployment should write.

    The existing files are kept if they have the same effect as the options.
    """
    config, profile = params.config or {}, cluster.profile
    version = render.parse_image_version(params)

    has_password = _keeps_or_gets_default(
        profile, facts, version, lambda files: deploy_config.reads_mqtt_password_from_env(profile, files)
    )
    all_tuned_paths = tuple(deploy_config.TUNED_SETTINGS) if has_message_storage(profile) else ()
    tuned_paths = tuple(
        path
        for path in all_tuned_paths
        if _keeps_or_gets_default(profile, facts, version, partial(deploy_config.sets_key, profile, path))
    )

    def render_files(
        settings: Settings,
        with_password: bool = has_password,
        with_paths: Iterable[str] = tuned_paths,
    ) -> dict[str, str]:
        values, level = config["values"], config["log_level"]
        uses_dns_names = _can_use_dns_names(
            profile, facts, settings | defaults.read_settings_from_config(profile, values)
        )
        return deploy_config.render_config_files(
            cluster, values, level, version, settings, uses_dns_names, with_password, with_paths
        )

    new_cluster_settings = defaults.build_new_cluster_settings(profile, config["values"])
    preserved = next(iter(_list_current_settings(cluster, facts)), {})
    has_started = (facts.statefulset or facts.orphaned_pods) and not facts.is_first_start_unfinished
    if has_started and new_cluster_settings:  # members whose configuration is unknown may rely on failover
        preserved = {defaults.NODE_TIMEOUT_KEY: defaults.DEFAULT_NODE_TIMEOUT_MS} | preserved
    acceptable = [render_files(new_cluster_settings | preserved)]

    mounted = facts.active_configs.configs[:1]
    existing = [*(dict(candidate.files) for candidate in mounted), (facts.config_map or {}).get("data", {})]
    # If both ConfigMaps were deleted, recover the content from the hash in the name of the mounted copy.
    if mounted and not any(existing):
        guesses = (
            render_files({}),
            render_files(new_cluster_settings),
            *(
                render_files(new_cluster_settings, with_password=True, with_paths=all_tuned_paths[:count])
                for count in range(len(all_tuned_paths) + 1)
            ),
        )
        existing = [
            candidate
            for candidate in guesses
            if render.build_versioned_config_map_name(cluster, candidate) == mounted[0].config_map
        ]
        acceptable = existing + acceptable

    desired = _build_member_config_from_files(params, facts, acceptable[0])
    for files in existing if has_started else ():
        same_settings = preserved_settings.has_same_effective_settings(profile, files, desired)
        if same_settings and any(
            preserved_settings.is_same_config_apart_from_preserved_settings(profile, files, candidate)
            for candidate in acceptable
        ):
            return render.build_config_maps(cluster, files, config["versioned"])
    return render.build_config_maps(cluster, acceptable[0], config["versioned"])


def _keeps_or_gets_default(
    profile: Profile, facts: DeployFacts, version: Version | None, is_in: Callable[[ConfigFiles], bool]
) -> bool:
    """Return whether the members get a setting that only new clusters of RobustMQ 0.4.10 or later get.

    :param is_in: returns whether configuration files have the setting. Existing members keep what they have.
    """
    mounted = [config.files for config in facts.active_configs.configs[:1]]
    for files in (*mounted, (facts.config_map or {}).get("data", {})):
        if profile.config_file in files:
            return is_in(files)
    if mounted and not facts.server_never_ran:
        return False
    return version is None or version >= admin_credentials.MQTT_PASSWORD_MIN_VERSION


def _can_use_dns_names(profile: Profile, facts: DeployFacts, settings: Settings) -> bool:
    """Return whether the members should register their DNS names instead of their IP addresses."""
    configs = () if facts.server_never_ran else facts.active_configs.configs
    without_dns_name = [config for config in configs if profile.advertised_address_env_var not in config.env]
    # A pod that mounts a mutable ConfigMap would fail to start if the new file needed a variable that it
    # lacks.
    if not settings or any(config.is_mutable for config in without_dns_name):
        return False
    return node_address.can_safely_register_dns_names(settings, is_replicated=not without_dns_name)


def _build_member_config_from_files(
    params: ModuleOptions, facts: DeployFacts, files: Mapping[str, str]
) -> MemberConfig:
    """Return the MemberConfig for these files, with the desired image and environment variables."""
    sts_options = params.statefulset
    if sts_options:
        env = stringify_values("statefulset.env", sts_options["env"])
        return MemberConfig("", files, sts_options["image"] or "", env, not sts_options["config_versioned"])
    return next(iter(facts.active_configs.configs), MemberConfig("", {}, ""))._replace(files=files)


def _list_current_settings(cluster: ClusterSpec, facts: DeployFacts) -> list[Settings]:
    """Return the server settings in use: first the pod template's, then each pod's.

    If those are unknown, the settings come from the remaining ConfigMap or PVCs. The list is empty for a new
    cluster.
    """
    profile = cluster.profile
    if facts.server_never_ran:
        return []
    if active_settings := list(
        filter(
            None,
            (
                preserved_settings.get_effective_settings(profile, config)
                for config in facts.active_configs.configs
            ),
        )
    ):
        return active_settings
    bound_pvcs = [pvc for pvc in facts.list_reusable_pvcs(cluster) if pvc["spec"].get("volumeName")]
    if not bound_pvcs:
        return []

    images = [
        source.image
        for source in (*facts.active_configs.configs, *map(data_annotations.read_data_annotation, bound_pvcs))
        if source
    ]
    image = next(iter(images), "")
    unversioned_config = MemberConfig(
        cluster.config_map_name, (facts.config_map or {}).get("data", {}), image
    )
    # The settings that are recorded on the PVCs are only up to date after a destroy.
    pvcs_with_record = () if facts.active_configs.configs else bound_pvcs
    return [
        preserved_settings.get_effective_settings(profile, unversioned_config)
        or preserved_settings.read_settings_from_pvcs(profile, pvcs_with_record)
        or pvc_settings.infer_settings(profile, pvcs_with_record, image)
    ]


def check_raft_group_counts_unchanged(
    cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts
) -> list[Refused]:
    """Check that the desired configuration keeps the number of raft groups; return one error per change."""
    if not params.config and not params.statefulset:
        return []
    settings = preserved_settings.get_effective_settings(
        cluster.profile, build_desired_member_config(cluster, params, facts)
    )
    if current := _list_current_settings(cluster, facts):
        return preserved_settings.check_raft_group_counts_unchanged(current, settings)
    return [
        Refused(
            "raft_groups_changed",
            f"Cannot create a cluster with {path} = {settings[path]}: the value must not be more than 1."
            " With a higher value, RobustMQ writes the snapshots of several raft groups to the same file. A"
            " member that restarts then loads the wrong group's log position.",
            "Remove the key from ``pc_config``.",
        )
        for path in defaults.RAFT_GROUP_COUNT_KEYS
        if settings.get(path, 1) > 1
    ]


def build_desired_member_config(
    cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts
) -> MemberConfig:
    """Return the MemberConfig that results from the module options."""
    return _build_member_config_from_files(params, facts, resolve_mounted_config(cluster, params, facts)[1])


def list_required_engine_ports(cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts) -> list[int]:
    """Return the engine ports in use now, and the port that members will use with these options."""
    if facts.server_never_ran:
        facts = replace(facts, active_configs=plan.NO_ACTIVE_CONFIGS)
    configs = facts.active_configs.configs
    if not plan.must_keep_existing_pod_template(cluster, facts):
        configs += (build_desired_member_config(cluster, params, facts),)
    policy = next(
        (policy for policy in facts.network_policies if policy["metadata"]["name"] == cluster.name), None
    )
    open_ports = network.list_open_engine_ports(policy, cluster.profile)
    return preserved_settings.list_engine_ports(
        cluster.profile, facts.active_configs._replace(configs=configs), open_ports
    )


def _resolve_config_map_name(
    cluster: ClusterSpec, sts_options: StatefulSetOptions, facts: DeployFacts
) -> str:
    """Return the name of the existing ConfigMap that the pods should mount.

    This is used when the module is called without the ``config`` option, and so renders no ConfigMap.
    """
    if not sts_options["config_versioned"]:
        return cluster.config_map_name
    if facts.config_map is None:
        hint = "Run the config role, which creates the ConfigMap, before the statefulset role."
        raise Refused("config_missing", f"ConfigMap {cluster.config_map_name} does not exist.", hint)
    return render.build_versioned_config_map_name(cluster, facts.config_map.get("data", {}))
