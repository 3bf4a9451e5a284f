# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for the state of a RobustMQ 0.4 cluster, healthy by default. Ordinals equal raft IDs."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Container, Iterable, Iterator, Mapping
from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.content import (
    WriteRate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
    remove_health_problems,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    HealthLimits,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Member
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import steps
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    Hold,
    Stability,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import (
    PV_KIND,
    PVC_KIND,
    ChangeVoters,
    StepOptions,
    StepState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import toml
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ...cluster.test_evaluation import (
    build_cluster_observation,
    build_observed_member,
    load_recorded_observation,
)

PROFILE = PROFILES["v0_4"]
SIZE = {"storage": "20Gi"}
HEALTHY_RAFT_VIEW = t.cast(dict[str, RaftGroupView], load_recorded_observation("whole").members[0].raft)[
    "metadata_0"
]


def build_raft_addresses(count: int) -> dict[int, str]:
    """Return the raft addresses of ``count`` members, by raft ID."""
    return {raft_id: f"pc-{raft_id}.headless:1228" for raft_id in range(1, count + 1)}


def build_group_view(
    ordinal: int, leader: int = 1, voters: int = 3, end: int = 5000, **overrides: t.Any
) -> RaftGroupView:
    """Return a member's view of one raft group. ``end`` is its last log index and its applied index."""
    state = "Leader" if ordinal == leader else "Follower" if ordinal <= voters else "Learner"
    peers = build_raft_addresses(voters)
    base_view = replace(
        HEALTHY_RAFT_VIEW, id=ordinal, state=state, leader=leader, voters=(frozenset(peers),), nodes=peers
    )
    return replace(replace(base_view, last_log=end, applied=end, quorum_ack_ms=1), **overrides)


def build_healthy_member(ordinal: int, leaders: str = "111", **view_overrides: t.Any) -> Member:
    """Return a healthy member. ``leaders`` has one digit for each raft group: the ID of its leader."""
    return build_observed_member(
        ordinal,
        {
            name: build_group_view(ordinal, int(leader), **view_overrides)
            for name, leader in zip(PROFILE.raft_groups, leaders, strict=True)
        },
    )


def build_owned_object(kind: str, name: str, uid: str = "", **fields: t.Any) -> Object:
    """Return a minimal Kubernetes object that the StatefulSet owns."""
    metadata = {
        "name": name,
        "namespace": "mq",
        "uid": uid,
        "resourceVersion": "1",
        "ownerReferences": [{"uid": "u"}],
    }
    return {"kind": kind, "metadata": metadata, **fields}


def build_member_objects(ordinal: int) -> list[Object]:
    """Return a member's pod, PVC and PersistentVolume."""
    claim_ref = {"namespace": "mq", "name": f"data-pc-{ordinal}", "uid": f"claim-{ordinal}"}
    return [
        build_owned_object("Pod", f"pc-{ordinal}", f"uid-{ordinal}", spec={"nodeName": "node"}),
        build_owned_object(
            PVC_KIND,
            f"data-pc-{ordinal}",
            f"claim-{ordinal}",
            spec={"volumeName": f"pv-{ordinal}"},
            status={"phase": "Bound"},
        ),
        build_owned_object(
            PV_KIND,
            f"pv-{ordinal}",
            spec={"claimRef": claim_ref, "persistentVolumeReclaimPolicy": "Retain", "capacity": SIZE},
        ),
    ]


def build_step_state(
    count: int = 3,
    *,
    leaders: str = "111",
    voters: int = 0,
    member_overrides: Iterable[Member] = (),
    sts_annotations: Mapping[str, str] | None = None,
    missing_objects: Container[str] = (),
    extra_objects: Iterable[Object] = (),
    stalled_seconds: float = 0.0,
    rate: float = 0.0,
    **observation_overrides: t.Any,
) -> StepState:
    """Return the StepState of a cluster with ``count`` members.

    :param leaders: one digit for each raft group: the ID of its leader.
    :param voters: the number of raft voters; 0 means that all members are voters.
    :param member_overrides: members that replace the healthy members with the same ordinals.
    :param sts_annotations: the StatefulSet's annotations.
    :param missing_objects: the names of Kubernetes objects to leave out.
    :param extra_objects: additional Kubernetes objects.
    :param stalled_seconds: the seconds since the operation last made progress.
    :param rate: the write rate, in raft entries per second.
    """
    healthy_members = {
        ordinal: build_healthy_member(ordinal, leaders, voters=voters or count)
        for ordinal in range(1, count + 1)
    }
    observed = build_cluster_observation(
        (healthy_members | {override.ordinal: override for override in member_overrides}).values()
    )
    assert observed.sts
    sts = replace(observed.sts, annotations=sts_annotations or {}, config_map="pc-config-0")
    observed = replace(
        observed,
        sts=sts,
        profile=PROFILE.name,
        snapshot_behavior=PROFILE.raft_snapshots,
        **observation_overrides,
    )
    health = remove_health_problems(
        evaluate_health(observed, HealthLimits()), ("scale_unfinished", "asleep", "member_fenced")
    )

    config = {
        PROFILE.config_file: toml.render(PROFILE.build_base_config("pc", build_raft_addresses(count or 3)))
    }
    all_objects = [
        build_owned_object("ConfigMap", sts.config_map, data=config),
        *(obj for ordinal in healthy_members for obj in build_member_objects(ordinal)),
        *extra_objects,
    ]
    objects_by_key = {
        (obj["kind"], obj["metadata"]["name"]): obj
        for obj in all_objects
        if obj["metadata"]["name"] not in missing_objects
    }
    template = {"spec": {"containers": [{"name": names.MEMBER_CONTAINER}]}}
    pvc_template = {"metadata": {"name": "data"}, "spec": {"resources": {"requests": SIZE}}}
    spec = {"replicas": count, "template": template, "volumeClaimTemplates": [pvc_template]}
    spec["ordinals"] = {"start": PROFILE.first_ordinal}

    unhealthy_ordinals = {reason.member for reason in health.reasons}
    stability = Stability(
        stall=StallTracker(stalled_seconds=stalled_seconds),
        healthy_seconds_by_ordinal=dict.fromkeys(healthy_members.keys() - unhealthy_ordinals, 9.0),
        write_rate=WriteRate(entries_per_second=(rate,)),
    )
    return StepState(
        observed,
        health,
        build_owned_object("StatefulSet", "pc", "u", spec=spec),
        objects_by_key,
        StepOptions(stable_seconds=5),
        stability,
    )


def describe(action: steps.Action) -> set[str]:
    """Return what an action does, without its progress line.

    The result contains the action's type, its reason code or the kind and name of its object, and
    ``key=value`` for every field that it writes.
    """
    facts = {type(action).__name__}
    if isinstance(action, (Wait, Hold)):
        return facts | {action.reasons[0].code}
    if isinstance(action, ChangeVoters):
        return facts | {f"leader={action.leader_ordinal}", action.call.path}

    fields = vars(action)
    if target := fields.get("target") or fields.get("desired"):
        facts |= {target["kind"], target["metadata"]["name"]}
    return facts | set(_flatten("", {key: fields.get(key, {}) for key in ("patch", "desired", "ordinal")}))


def _flatten(key: str, value: t.Any) -> Iterator[str]:
    """Yield ``key=value`` for every leaf, including those in the JSON of an annotation."""
    if isinstance(value, str) and value.startswith("{"):
        value = json.loads(value)
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from _flatten(name.removeprefix(names.KEY_PREFIX), inner)
    elif isinstance(value, list):
        for inner in value:
            yield from _flatten(key, inner)
    else:
        yield f"{key}={value}"


def build_silent_member(ordinal: int) -> Member:
    """Return a member that is not Ready and does not report its raft state."""
    return build_observed_member(ordinal, None, ready=False)
