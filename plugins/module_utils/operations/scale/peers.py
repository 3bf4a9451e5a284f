# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Update the peer list in the server configuration without restarting any member. Pure.

A server reads the peer list only when it starts; a running server learns about new members through raft.
The pod template is therefore changed while the partition blocks a rollout, and the running pods are then
labelled with the new revision.
"""

from __future__ import annotations

import copy
from collections.abc import Sequence
from dataclasses import dataclass

from ...base.aliases import Object
from ...cluster import members, names, views
from ...cluster.model import Reason
from ...engine import steps
from ...engine.steps import Action, Patch, StepState
from ...render import config, render
from ...render.settings import ClusterSpec


@dataclass(frozen=True)
class ApplyPeerConfig(Patch):
    """The action that applies these ConfigMaps and then patches the pod template to mount one of them."""

    config_maps: Sequence[Object]


def get_mounted_config_map(state: StepState) -> Object | None:
    """Return the ConfigMap with the server configuration that the pod template mounts, or None if missing."""
    return state.objects.get(("ConfigMap", state.sts.config_map))


def read_configured_peers(state: StepState) -> dict[str, str]:
    """Return the peer addresses in the mounted server configuration, by raft ID."""
    return config.parse_peer_addresses(state.profile, get_mounted_config_map(state))


def build_peer_addresses(state: StepState, replicas: int) -> dict[str, str]:
    """Return the raft address of each member, by raft ID, for a cluster of ``replicas`` members.

    The addresses are derived from the first member's configured address. The result is empty if that address
    does not start with the member's pod name.
    """
    first_ordinal = state.sts.first_ordinal
    hostname, dot, domain_and_port = read_configured_peers(state).get("1", "").partition(".")
    if hostname != state.get_pod_name(first_ordinal):
        return {}
    return {
        str(index + 1): f"{state.get_pod_name(first_ordinal + index)}{dot}{domain_and_port}"
        for index in range(replicas)
    }


def hash_template_ignoring_config(state: StepState) -> str:
    """Return a hash of the pod template that does not depend on which server ConfigMap it mounts."""
    return views.hash_pod_template(_build_template_with_config_map(state, ""))


def is_template_unchanged(state: StepState, stored_hash: str) -> bool:
    """Return whether the pod template still matches an earlier ``hash_template_ignoring_config`` result."""
    return stored_hash in (
        hash_template_ignoring_config(state),
        views.hash_pod_template_legacy(_build_template_with_config_map(state, "")),
    )


def build_partition_spec(state: StepState, partition: int) -> Object:
    """Return the StatefulSet ``spec`` fields that set the partition; empty if the strategy is OnDelete."""
    uses_rolling_update = state.sts.strategy == "RollingUpdate"
    return {"updateStrategy": {"rollingUpdate": {"partition": partition}}} if uses_rolling_update else {}


def choose_action_to_update_peer_list(state: StepState, replicas: int) -> Action | None:
    """Return the next action that updates the list of members in the server configuration.

    Return None once every newly created pod would get the updated list.
    """
    sts = state.sts
    if not build_peer_addresses(state, replicas):
        message = f"ConfigMap {sts.config_map} is missing or does not list the members by their pod names."
        return steps.decide_wait_or_stop(state, Reason("named_missing", message))
    if config_update := plan_peer_list_update(state, replicas):
        return config_update

    for member in members.list_outdated_members(state.observation, sts) if sts.generation_observed else ():
        if pod := state.find_pod(member.ordinal):
            return steps.build_revision_label_patch(state, pod)

    if not sts.generation_observed or not members.can_update_in_any_order(sts):
        reason = Reason(
            "set_not_observed", f"The status of StatefulSet {sts.name} does not show all pods as updated yet."
        )
        return steps.decide_wait_or_stop(state, *steps.list_health_problems(state), reason)
    return None


def plan_peer_list_update(state: StepState, replicas: int) -> ApplyPeerConfig | None:
    """Return the action that makes the server configuration list ``replicas`` members.

    Return None if the configuration already lists them, or if their addresses cannot be derived.
    """
    sts, config_map = state.sts, get_mounted_config_map(state)
    desired_peers = build_peer_addresses(state, replicas)
    if config_map is None or desired_peers in ({}, read_configured_peers(state)):
        return None

    config_data = config.replace_peer_addresses(state.profile, config_map["data"], desired_peers)
    cluster = ClusterSpec(state.namespace, sts.name, replicas, "", state.profile)
    config_maps = render.build_config_maps(
        cluster, config_data, versioned=sts.config_map != cluster.config_map_name
    )

    template = _build_template_with_config_map(state, config_maps[-1]["metadata"]["name"])
    spec = {"template": template, **build_partition_spec(state, max(replicas, sts.replicas))}
    cleared_upgrade_annotations = dict.fromkeys(
        (
            names.STAGED_ANNOTATION,
            names.FINISHED_ANNOTATION,
            names.PREVIOUS_REVISION_ANNOTATION,
            names.ROLLBACK_ANNOTATION,
        )
    )
    patch = {"metadata": {"annotations": cleared_upgrade_annotations}, "spec": spec}
    return ApplyPeerConfig(
        f"updating the server configuration to list {replicas} members", state.statefulset, patch, config_maps
    )


def _build_template_with_config_map(state: StepState, config_map_name: str) -> Object:
    template: Object = copy.deepcopy(state.statefulset["spec"]["template"])
    views.find_config_volume(template)["configMap"]["name"] = config_map_name
    return template
