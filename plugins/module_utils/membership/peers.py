# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings the list of members in their configuration to another number, and restarts nobody for it. Pure.

A server reads that list when it starts; one that runs learns of others by raft. So the template changes
behind a partition, and the pods that run are counted as of its revision.
"""

from __future__ import annotations

import copy
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import members, names, views
from ..cluster.model import Reason
from ..deploy import config, render
from ..deploy.settings import ClusterSpec
from ..operation import steps
from ..operation.steps import Action, Patch, StepState


@dataclass(frozen=True)
class Configure(Patch):
    """Write these ConfigMaps, and then the template that names one of them."""

    config_maps: t.Sequence[Object]


def get_mounted_config_map(look: StepState) -> Object | None:
    """The ConfigMap that the template names."""
    return look.objects.get(("ConfigMap", look.sts.config_map))


def read_configured_peers(look: StepState) -> dict[str, str]:
    """Raft id -> address of the members that it lists."""
    return config.parse_peer_addresses(look.profile, get_mounted_config_map(look))


def build_peer_addresses(look: StepState, replicas: int) -> dict[str, str]:
    """Raft id -> address of so many members, named as the first one is; none where it is not by its pod."""
    first = look.sts.first_ordinal
    pod, dot, rest = read_configured_peers(look).get("1", "").partition(".")
    if pod != look.get_pod_name(first):
        return {}
    return {str(index + 1): f"{look.get_pod_name(first + index)}{dot}{rest}" for index in range(replicas)}


def hash_template_ignoring_config(look: StepState) -> str:
    """A digest of the pod template that is the same with any configuration."""
    return views.hash_pod_template(_build_template_with_config_map(look, ""))


def is_template_unchanged(look: StepState, stored: str) -> bool:
    """Check whether the pod template still matches a stored result of ``shape``."""
    return stored in (
        hash_template_ignoring_config(look),
        views.hash_pod_template_legacy(_build_template_with_config_map(look, "")),
    )


def build_partition_spec(look: StepState, partition: int) -> Object:
    """The set's field with this partition; nothing where its controller replaces no pod anyway."""
    rolls = look.sts.strategy == "RollingUpdate"
    return {"updateStrategy": {"rollingUpdate": {"partition": partition}}} if rolls else {}


def decide_peer_list_update(look: StepState, replicas: int) -> Action | None:
    """The next step; None once the next pod of any ordinal would know so many members."""
    sts, live = look.sts, get_mounted_config_map(look)
    wanted = build_peer_addresses(look, replicas)
    if live is None or not wanted:
        return steps.wait_or_stop(
            look, Reason("named_missing", f"ConfigMap {sts.config_map} lists no members")
        )
    if read_configured_peers(look) != wanted:
        return _build_config_update(
            look, config.replace_peer_addresses(look.profile, live["data"], wanted), replicas
        )

    for m in members.list_outdated_members(look.observation, sts) if sts.generation_observed else ():
        if pod := look.find_pod(m.ordinal):
            return steps.build_revision_label_patch(look, pod)

    if not sts.generation_observed or not members.can_update_in_any_order(sts):
        waits = Reason("set_not_observed", "the controller has not yet counted all pods as up to date")
        return steps.wait_or_stop(look, *steps.list_health_problems(look), waits)
    return None


def _build_config_update(look: StepState, data: t.Mapping[str, str], replicas: int) -> Configure:
    sts = look.sts
    where = ClusterSpec(look.namespace, sts.name, replicas, "", look.profile)
    made = render.build_config_maps(where, data, versioned=sts.config_map != where.config_map_name)

    template = _build_template_with_config_map(look, made[-1]["metadata"]["name"])
    spec = {"template": template, **build_partition_spec(look, max(replicas, sts.replicas))}
    of_updates = dict.fromkeys(
        (
            names.STAGED_ANNOTATION,
            names.FINISHED_ANNOTATION,
            names.PREVIOUS_REVISION_ANNOTATION,
            names.ROLLBACK_ANNOTATION,
        )
    )
    patch = {"metadata": {"annotations": of_updates}, "spec": spec}
    return Configure(f"the configuration lists {replicas} members", look.statefulset, patch, made)


def _build_template_with_config_map(look: StepState, config_map: str) -> Object:
    template: Object = copy.deepcopy(look.statefulset["spec"]["template"])
    views.find_config_volume(template)["configMap"]["name"] = config_map
    return template
