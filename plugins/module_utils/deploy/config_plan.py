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
from . import kept_settings, manifests, network, node_address, plan
from .kept_settings import MemberConfig
from .plan import Facts
from .settings import Cluster


def mounted_config(where: Cluster, params: Options, facts: Facts) -> tuple[str, t.Mapping[str, str]]:
    """The ConfigMap that the members mount, and what is in it file by file."""
    if params["config"]:
        mounted = config_maps(where, params, facts)[-1]
        return mounted["metadata"]["name"], mounted["data"]

    name = _config_name(where, params["statefulset"], facts)
    live = facts.config_map or {}
    is_new = (facts.stateful_set is None and not facts.orphans) or facts.never_ran
    other = [each.name for each in PROFILES.values() if each.config_file in live.get("data", {})]
    if is_new and other and where.profile.name not in other:
        text = (
            f"ConfigMap {where.config_map} has no {where.profile.config_file}: it is for profile {other[0]}"
        )
        hint = f"run the role config with the profile {where.profile.name} first"
        raise Refused("config_missing", text, hint)
    return name, live.get("data", {})


def config_maps(where: Cluster, params: Options, facts: Facts) -> list[Object]:
    """Return the ConfigMaps. Existing content stays if an older release rendered it from the same options."""
    config, profile = params["config"], where.profile
    version = manifests.version_of(params["statefulset"])

    def render(settings: Settings, generation: int = deploy_config.NEWEST) -> dict[str, str]:
        values, level = config["values"], config["log_level"]
        uses_names = _can_use_names(
            profile, facts, settings | defaults.read_explicit_settings(profile, values)
        )
        return deploy_config.config_data(where, values, level, version, generation, settings, uses_names)

    new = defaults.build_new_cluster_settings(profile, config["values"])
    kept = next(iter(_current_settings(where, facts)), {})
    runs = (facts.stateful_set or facts.orphans) and not facts.founding
    if runs and new:  # members whose configuration is unknown may rely on failover
        kept = {defaults.NODE_TIMEOUT_KEY: defaults.DEFAULT_NODE_TIMEOUT_MS} | kept
    acceptable = [render(new | kept)]
    # A login that is named is a change that is asked for, also of a set that had none of its own.
    if runs and not config["admin_secret"]:
        acceptable.append(render({}, deploy_config.FIRST))

    mounted = facts.in_use.configs[:1]
    there = [*(each.files for each in mounted), (facts.config_map or {}).get("data", {})]
    if mounted and not any(there):  # both ConfigMaps were deleted; the copy's name is a hash of its content
        guesses = (render({}), render(new))
        there = [each for each in guesses if manifests.config_copy(where, each) == mounted[0].config_map]
        acceptable = there + acceptable

    desired = _desired_config(params, facts, acceptable[0])
    for files in there if runs else ():
        same_settings = kept_settings.has_same_settings(profile, files, desired)
        if same_settings and any(kept_settings.has_same_content(profile, files, each) for each in acceptable):
            return manifests.config_maps(where, files, config["versioned"])
    return manifests.config_maps(where, acceptable[0], config["versioned"])


def _can_use_names(profile: Profile, facts: Facts, settings: Settings) -> bool:
    """Return whether the members are to register their DNS names."""
    configs = () if facts.never_ran else facts.in_use.configs
    unnamed = [each for each in configs if profile.advertised_address_env_var not in each.env]
    # A pod that mounts a mutable ConfigMap would not start on a file that needs a variable it does not have.
    if not settings or any(each.mutable for each in unnamed):
        return False
    return node_address.is_name_safe(settings, is_replicated=not unnamed)


def _desired_config(params: Options, facts: Facts, files: t.Mapping[str, str]) -> MemberConfig:
    """Describe a member that starts with these files, and with the image and variables that it is to have."""
    members = params["statefulset"]
    if members:
        env = stringify_values("statefulset.env", members["env"])
        return MemberConfig("", files, members["image"], env, not members["config_versioned"])
    return next(iter(facts.in_use.configs), MemberConfig("", {}, ""))._replace(files=files)


def _current_settings(where: Cluster, facts: Facts) -> list[Settings]:
    """Return the settings that the cluster has, the pod template's first; empty for a new cluster."""
    profile = where.profile
    if facts.never_ran:
        return []
    if found := list(
        filter(None, (kept_settings.settings_of(profile, each) for each in facts.in_use.configs))
    ):
        return found
    volumes = [each for each in facts.met(where) if each["spec"].get("volumeName")]
    if not volumes:
        return []

    images = [
        each.image
        for each in (*facts.in_use.configs, *map(data_annotations.read_data_annotation, volumes))
        if each
    ]
    image = next(iter(images), "")
    plain = MemberConfig(where.config_map, (facts.config_map or {}).get("data", {}), image)
    recorded = () if facts.in_use.configs else volumes  # the record is only current after a destroy
    return [
        kept_settings.settings_of(profile, plain)
        or kept_settings.settings_on_volumes(profile, recorded, image)
    ]


def settings_refusals(where: Cluster, params: Options, facts: Facts) -> list[Refused]:
    """Return the reasons why the cluster cannot get the desired configuration."""
    if not params["config"] and not params["statefulset"]:
        return []
    settings = kept_settings.settings_of(where.profile, member_config(where, params, facts))
    return kept_settings.raft_group_refusals(_current_settings(where, facts), settings)


def member_config(where: Cluster, params: Options, facts: Facts) -> MemberConfig:
    """Describe a member as these options configure it."""
    return _desired_config(params, facts, mounted_config(where, params, facts)[1])


def engine_ports(where: Cluster, params: Options, facts: Facts) -> list[int]:
    """Return the engine ports in use now, and the port that members will use with these options."""
    if facts.never_ran:
        facts = replace(facts, in_use=plan.NO_CONFIGS)
    configs = facts.in_use.configs
    if not plan.is_adopted(where, facts):
        configs += (member_config(where, params, facts),)
    policy = next((each for each in facts.policies if each["metadata"]["name"] == where.name), None)
    open_now = network.open_engine_ports(policy, where.profile)
    return kept_settings.engine_ports(where.profile, facts.in_use._replace(configs=configs), open_now)


def _config_name(where: Cluster, members: Options, facts: Facts) -> str:
    """The ConfigMap that the pods mount when the configuration is not part of this call: the one that is
    there.
    """
    if not members["config_versioned"]:
        return where.config_map
    if facts.config_map is None:
        hint = "make it with the role config, before the role statefulset"
        raise Refused("config_missing", f"ConfigMap {where.config_map} does not exist", hint)
    return manifests.config_copy(where, facts.config_map.get("data", {}))
