# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a cluster keeps its messages on the managed broker, and switches a running cluster."""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster.broker.broker_names import CONFIG_FILE
from ...cluster.broker.managed_broker import find_managed_broker
from ...render.changes import ObjectChange
from ...render.preserved_settings import parse_config
from ...render.settings import ClusterSpec
from ...server import defaults, engine_role
from ...server.calls import KeyValueClient
from ...server.command import list_duties
from ...server.duties import ENGINE_ROLE
from ...server.profiles import Profile
from ..context import ModuleContext


def has_duty(profile: Profile, members: Object) -> bool:
    """Return whether the members' StatefulSet has the duty that keeps new topics off them."""
    return ENGINE_ROLE in list_duties(profile.find_template_container(members))


def is_wanted(profile: Profile, members: Object, broker_config: str) -> bool:
    """Return whether new topics belong on the broker alone. One node cannot store several replicas."""
    config = parse_config(profile, {profile.config_file: broker_config})
    replicas = defaults.read_settings_from_config(profile, config).get(defaults.TOPIC_REPLICAS_KEY, 1)
    return has_duty(profile, members) and replicas == 1


def read_broker_config(ctx: ModuleContext, name: str) -> str:
    """Return the configuration file of the broker with this name."""
    return str((ctx.kube.get("ConfigMap", name, ctx.namespace) or {}).get("data", {}).get(CONFIG_FILE, ""))


def prepare_switch(ctx: ModuleContext, cluster: ClusterSpec, change: ObjectChange) -> None:
    """If this change gives the members that duty, let each of them act as soon as it has restarted."""
    profile = cluster.profile
    if not change.current or has_duty(profile, change.current) or not has_duty(profile, change.desired):
        return
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker and is_wanted(profile, change.desired, read_broker_config(ctx, broker.name)):
        pods = [f"{cluster.name}-{ordinal}" for ordinal in cluster.ordinals]
        KeyValueClient(ctx.kube, ctx.namespace, profile).write(
            pods, engine_role.build_key_request(profile, True)
        )
