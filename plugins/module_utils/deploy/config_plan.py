# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which configuration a deployment gives the members, from the options and what the cluster has. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..aliases import Object, Options
from ..errors import Refused
from ..k8s.option_validation import stringify_values
from ..server import defaults
from ..server.defaults import Settings
from ..server.profiles import PROFILES, Profile
from ..volumes import data_annotations
from . import config as deploy_config
from . import network, node_address, plan, preserved_settings, render
from .plan import DeployFacts
from .preserved_settings import MemberConfig
from .settings import ClusterSpec


def resolve_mounted_config(
    where: ClusterSpec, params: Options, facts: DeployFacts
) -> tuple[str, t.Mapping[str, str]]:
    """The ConfigMap that the members mount, and what is in it file by file."""
    if params["config"]:
        mounted = plan_config_maps(where, params, facts)[-1]
        return mounted["metadata"]["name"], mounted["data"]

    name = _resolve_config_map_name(where, params["statefulset"], facts)
    live = facts.config_map or {}
    is_new = (facts.statefulset is None and not facts.orphaned_pods) or facts.server_never_ran
    other = [each.name for each in PROFILES.values() if each.config_file in live.get("data", {})]
    if is_new and other and where.profile.name not in other:
        text = f"ConfigMap {where.config_map_name} has no {where.profile.config_file}: it is for profile {other[0]}"
        hint = f"run the role config with the profile {where.profile.name} first"
        raise Refused("config_missing", text, hint)
    return name, live.get("data", {})


def plan_config_maps(where: ClusterSpec, params: Options, facts: DeployFacts) -> list[Object]:
    """Return the ConfigMaps. Existing content stays if an older release rendered it from the same options."""
    config, profile = params["config"], where.profile
    version = render.parse_image_version(params["statefulset"])

    def render_files(settings: Settings, generation: int = deploy_config.LATEST_GENERATION) -> dict[str, str]:
        values, level = config["values"], config["log_level"]
        uses_names = _can_use_dns_names(
            profile, facts, settings | defaults.read_explicit_settings(profile, values)
        )
        return deploy_config.render_config_files(
            where, values, level, version, generation, settings, uses_names
        )

    new = defaults.build_new_cluster_settings(profile, config["values"])
    kept = next(iter(_list_current_settings(where, facts)), {})
    runs = (facts.statefulset or facts.orphaned_pods) and not facts.is_first_start_unfinished
    if runs and new:  # members whose configuration is unknown may rely on failover
        kept = {defaults.NODE_TIMEOUT_KEY: defaults.DEFAULT_NODE_TIMEOUT_MS} | kept
    acceptable = [render_files(new | kept)]
    # A login that is named is a change that is asked for, also of a set that had none of its own.
    if runs and not config["admin_secret"]:
        acceptable.append(render_files({}, deploy_config.FIRST_GENERATION))

    mounted = facts.active_configs.configs[:1]
    there = [*(each.files for each in mounted), (facts.config_map or {}).get("data", {})]
    if mounted and not any(there):  # both ConfigMaps were deleted; the copy's name is a hash of its content
        guesses = (render_files({}), render_files(new))
        there = [
            each
            for each in guesses
            if render.build_versioned_config_map_name(where, each) == mounted[0].config_map
        ]
        acceptable = there + acceptable

    desired = _build_member_config_from_files(params, facts, acceptable[0])
    for files in there if runs else ():
        same_settings = preserved_settings.has_same_settings(profile, files, desired)
        if same_settings and any(
            preserved_settings.has_same_content(profile, files, each) for each in acceptable
        ):
            return render.build_config_maps(where, files, config["versioned"])
    return render.build_config_maps(where, acceptable[0], config["versioned"])


def _can_use_dns_names(profile: Profile, facts: DeployFacts, settings: Settings) -> bool:
    """Return whether the members are to register their DNS names."""
    configs = () if facts.server_never_ran else facts.active_configs.configs
    unnamed = [each for each in configs if profile.advertised_address_env_var not in each.env]
    # A pod that mounts a mutable ConfigMap would not start on a file that needs a variable it does not have.
    if not settings or any(each.is_mutable for each in unnamed):
        return False
    return node_address.is_dns_name_safe(settings, is_replicated=not unnamed)


def _build_member_config_from_files(
    params: Options, facts: DeployFacts, files: t.Mapping[str, str]
) -> MemberConfig:
    """Describe a member that starts with these files, and with the image and variables that it is to have."""
    members = params["statefulset"]
    if members:
        env = stringify_values("statefulset.env", members["env"])
        return MemberConfig("", files, members["image"], env, not members["config_versioned"])
    return next(iter(facts.active_configs.configs), MemberConfig("", {}, ""))._replace(files=files)


def _list_current_settings(where: ClusterSpec, facts: DeployFacts) -> list[Settings]:
    """Return the settings that the cluster has, the pod template's first; empty for a new cluster."""
    profile = where.profile
    if facts.server_never_ran:
        return []
    if found := list(
        filter(
            None,
            (
                preserved_settings.get_effective_settings(profile, each)
                for each in facts.active_configs.configs
            ),
        )
    ):
        return found
    volumes = [each for each in facts.list_reusable_pvcs(where) if each["spec"].get("volumeName")]
    if not volumes:
        return []

    images = [
        each.image
        for each in (*facts.active_configs.configs, *map(data_annotations.read_data_annotation, volumes))
        if each
    ]
    image = next(iter(images), "")
    plain = MemberConfig(where.config_map_name, (facts.config_map or {}).get("data", {}), image)
    recorded = () if facts.active_configs.configs else volumes  # the record is only current after a destroy
    return [
        preserved_settings.get_effective_settings(profile, plain)
        or preserved_settings.read_settings_from_pvcs(profile, recorded, image)
    ]


def list_settings_refusals(where: ClusterSpec, params: Options, facts: DeployFacts) -> list[Refused]:
    """Return the reasons why the cluster cannot get the desired configuration."""
    if not params["config"] and not params["statefulset"]:
        return []
    settings = preserved_settings.get_effective_settings(
        where.profile, build_desired_member_config(where, params, facts)
    )
    return preserved_settings.check_raft_group_counts(_list_current_settings(where, facts), settings)


def build_desired_member_config(where: ClusterSpec, params: Options, facts: DeployFacts) -> MemberConfig:
    """Describe a member as these options configure it."""
    return _build_member_config_from_files(params, facts, resolve_mounted_config(where, params, facts)[1])


def list_required_engine_ports(where: ClusterSpec, params: Options, facts: DeployFacts) -> list[int]:
    """Return the engine ports in use now, and the port that members will use with these options."""
    if facts.server_never_ran:
        facts = replace(facts, active_configs=plan.NO_ACTIVE_CONFIGS)
    configs = facts.active_configs.configs
    if not plan.is_adopted(where, facts):
        configs += (build_desired_member_config(where, params, facts),)
    policy = next((each for each in facts.network_policies if each["metadata"]["name"] == where.name), None)
    open_now = network.list_open_engine_ports(policy, where.profile)
    return preserved_settings.list_engine_ports(
        where.profile, facts.active_configs._replace(configs=configs), open_now
    )


def _resolve_config_map_name(where: ClusterSpec, members: Options, facts: DeployFacts) -> str:
    """The ConfigMap that the pods mount when the configuration is not part of this call: the one that is
    there.
    """
    if not members["config_versioned"]:
        return where.config_map_name
    if facts.config_map is None:
        hint = "make it with the role config, before the role statefulset"
        raise Refused("config_missing", f"ConfigMap {where.config_map_name} does not exist", hint)
    return render.build_versioned_config_map_name(where, facts.config_map.get("data", {}))
