# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster is not healthy while any fact about a member is unknown."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Callable

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import (
    ProbeResult,
    RaftGroupView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from hypothesis import given
from hypothesis import strategies as st

from .test_evaluation import LIMITS, build_cluster_observation, build_observed_member, build_raft_group_view

FactRemoval = Callable[[Member, str], Member]  # removes a fact from a member; the string names a raft group
NOT_PROBED = ProbeResult(None)


@st.composite
def healthy_observations(draw: st.DrawFn) -> Observation:
    """Generate a healthy cluster of any size and profile, with any member as the leader."""
    profile = PROFILES[draw(st.sampled_from(sorted(PROFILES)))]
    ids = range(1, draw(st.sampled_from((1, 3, 5))) + 1)
    voters = (frozenset(ids),)
    groups = [*profile.raft_groups, *draw(st.sets(st.sampled_from(("offset_1", "data_1"))))]
    log = {name: (draw(st.integers(1, 9)), draw(st.integers(1, 10**9))) for name in groups}
    leader = draw(st.sampled_from(ids))  # leads all groups; split leaders are only a warning

    def build_group_view(i: int, name: str) -> RaftGroupView:
        term, last = log[name]
        return build_raft_group_view(i, leader, term=term, last_log=last, applied=last, voters=voters)

    state = build_cluster_observation(
        build_observed_member(i, {name: build_group_view(i, name) for name in groups}) for i in ids
    )
    healthy = ProbeResult(True)
    probes = {
        "ready": healthy if profile.ready_path else NOT_PROBED,
        "alive": healthy if profile.alive_path else NOT_PROBED,
    }
    members = tuple(dataclasses.replace(m, **probes) for m in state.members)
    return dataclasses.replace(state, members=members, profile=profile.name)


def without_fields(**fields: t.Any) -> FactRemoval:
    """Return a function that overwrites these fields of a member."""
    return lambda m, group: dataclasses.replace(m, **fields)


def without_group(m: Member, group: str) -> Member:
    """Return the member without its view of one raft group."""
    return dataclasses.replace(m, raft={name: v for name, v in (m.raft or {}).items() if name != group})


def without_fact(field: str, empty_value: object = None) -> FactRemoval:
    """Return a function that clears one field in a member's view of a raft group."""

    def remove_fact(m: Member, group: str) -> Member:
        views = dict(m.raft or {})
        if group in views:
            views[group] = dataclasses.replace(views[group], **{field: empty_value})
        return dataclasses.replace(m, raft=views)

    return remove_fact


def without_volume_usage(m: Member, group: str) -> Member:
    """Return the member with unknown volume usage."""
    return m if m.pvc is None else dataclasses.replace(m, pvc=dataclasses.replace(m.pvc, usage=None))


FACT_REMOVALS: list[FactRemoval] = [
    without_fields(raft=None),
    without_fields(raft={}),
    without_fields(pod=None),
    without_fields(pvc=None),
    without_volume_usage,
    without_group,
    *(without_fact(field) for field in ("id", "state", "term", "leader", "applied")),
    without_fact("voters", ()),
    without_fact("running", False),
]


@given(healthy_observations(), st.data())
def test_health_check_fails_if_any_required_observation_of_any_member_is_missing(
    observation: Observation, data: st.DataObject
) -> None:
    health = evaluate_health(observation, LIMITS)
    assert health.healthy, health.reasons

    profile = PROFILES[observation.profile]
    probe_removals = [
        without_fields(**{name: NOT_PROBED})
        for name in ("ready", "alive")
        if getattr(profile, f"{name}_path")
    ]
    remove_fact = data.draw(st.sampled_from([*FACT_REMOVALS, *probe_removals]))
    group = data.draw(st.sampled_from(profile.raft_groups))
    affected_ids = data.draw(st.sets(st.sampled_from([m.id for m in observation.members]), min_size=1))
    members = tuple(remove_fact(m, group) if m.id in affected_ids else m for m in observation.members)
    health_after = evaluate_health(dataclasses.replace(observation, members=members), LIMITS)
    assert not health_after.healthy and health_after.reasons


@given(healthy_observations(), st.data())
def test_raft_group_that_no_member_reports_fails_health(
    observation: Observation, data: st.DataObject
) -> None:
    group = data.draw(st.sampled_from(PROFILES[observation.profile].raft_groups))
    members = tuple(without_group(m, group) for m in observation.members)
    reasons = evaluate_health(dataclasses.replace(observation, members=members), LIMITS).reasons
    has_no_other_group = len(PROFILES[observation.profile].raft_groups) == 1 and not members[0].raft
    assert any(r.code == "no_answer" if has_no_other_group else r.group == group for r in reasons)
