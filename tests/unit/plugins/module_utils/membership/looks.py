# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks at a cluster of RobustMQ 0.4 that is well but for what a test says; ordinals are raft ids."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.content import WriteRate
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
    without_reasons,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Member
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import HealthLimits
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import steps
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    Hold,
    Stability,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.steps import (
    PV_KIND,
    PVC_KIND,
    Ask,
    StepOptions,
    StepState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import toml
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..cluster.test_verdict import member, observation, recorded

PROFILE = PROFILES["v0_4"]
WHOLE = t.cast(dict[str, RaftGroupView], recorded("whole").members[0].raft)["metadata_0"]


def addresses(count: int) -> dict[int, str]:
    return {i: f"pc-{i}.headless:1228" for i in range(1, count + 1)}


def view(i: int, leader: int = 1, voters: int = 3, end: int = 5000, **more: t.Any) -> RaftGroupView:
    state = "Leader" if i == leader else "Follower" if i <= voters else "Learner"
    known = addresses(voters)
    said = replace(WHOLE, id=i, state=state, leader=leader, voters=(frozenset(known),), nodes=known)
    return replace(replace(said, last_log=end, applied=end, quorum_ack_ms=1), **more)


def well(i: int, leaders: str = "111", **more: t.Any) -> Member:
    """:param leaders: of each group."""
    return member(
        i, {name: view(i, int(led), **more) for name, led in zip(PROFILE.raft_groups, leaders, strict=True)}
    )


def thing(kind: str, name: str, uid: str = "", **parts: t.Any) -> Object:
    meta = {
        "name": name,
        "namespace": "mq",
        "uid": uid,
        "resourceVersion": "1",
        "ownerReferences": [{"uid": "u"}],
    }
    return {"kind": kind, "metadata": meta, **parts}


def objects(i: int) -> list[Object]:
    """A member's pod, claim and volume."""
    reference = {"namespace": "mq", "name": f"data-pc-{i}", "uid": f"claim-{i}"}
    return [
        thing("Pod", f"pc-{i}", f"uid-{i}", spec={"nodeName": "node"}),
        thing(
            PVC_KIND, f"data-pc-{i}", f"claim-{i}", spec={"volumeName": f"pv-{i}"}, status={"phase": "Bound"}
        ),
        thing(PV_KIND, f"pv-{i}", spec={"claimRef": reference, "persistentVolumeReclaimPolicy": "Retain"}),
    ]


def look(
    count: int = 3,
    *,
    leaders: str = "111",
    voters: int = 0,
    instead: t.Iterable[Member] = (),
    noted: t.Mapping[str, str] | None = None,
    gone: t.Container[str] = (),
    more: t.Iterable[Object] = (),
    waited: float = 0.0,
    rate: float = 0.0,
    **seen_too: t.Any,
) -> StepState:
    """:param gone: names of objects. :param rate: entries a second."""
    every = {i: well(i, leaders, voters=voters or count) for i in range(1, count + 1)}
    seen = observation((every | {m.ordinal: m for m in instead}).values())
    assert seen.sts
    sts = replace(seen.sts, annotations=noted or {}, config_map="pc-config-0")
    seen = replace(seen, sts=sts, profile=PROFILE.name, snapshot_behavior=PROFILE.raft_snapshots, **seen_too)
    verdict = without_reasons(
        evaluate_health(seen, HealthLimits()), ("scale_unfinished", "asleep", "member_fenced")
    )

    config = {PROFILE.config_file: toml.render(PROFILE.build_base_config("pc", addresses(count or 3)))}
    there = [thing("ConfigMap", sts.config_map, data=config), *(o for i in every for o in objects(i)), *more]
    named = {(o["kind"], o["metadata"]["name"]): o for o in there if o["metadata"]["name"] not in gone}
    template = {"spec": {"containers": [{"name": names.MEMBER_CONTAINER}]}}
    spec = {"replicas": count, "template": template, "volumeClaimTemplates": [{"metadata": {"name": "data"}}]}
    spec["ordinals"] = {"start": PROFILE.first_ordinal}

    ill = {reason.member for reason in verdict.reasons}
    roll = Stability(
        stall=StallTracker(stalled_seconds=waited),
        healthy_seconds_by_ordinal=dict.fromkeys(every.keys() - ill, 9.0),
        write_rate=WriteRate(entries_per_second=(rate,)),
    )
    return StepState(
        seen, verdict, thing("StatefulSet", "pc", "u", spec=spec), named, StepOptions(stable_seconds=5), roll
    )


def describe(action: steps.Action) -> set[str]:
    """Return what an action does, without its progress line.

    The set holds the action's type, its reason code or the kind and name of its object, and ``key=value``
    for every field that it writes.
    """
    facts = {type(action).__name__}
    if isinstance(action, (Wait, Hold)):
        return facts | {action.reasons[0].code}
    if isinstance(action, Ask):
        return facts | {f"leader={action.leader_ordinal}", action.call.path}

    fields = vars(action)
    if target := fields.get("target") or fields.get("desired"):
        facts |= {target["kind"], target["metadata"]["name"]}
    return facts | set(_flatten("", {key: fields.get(key, {}) for key in ("patch", "desired", "ordinal")}))


def _flatten(key: str, value: t.Any) -> t.Iterator[str]:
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


def silent(i: int) -> Member:
    return member(i, None, ready=False)
