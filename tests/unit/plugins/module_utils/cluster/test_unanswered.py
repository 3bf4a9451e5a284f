# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No answer is never a good answer: whatever nobody has told of a member, the cluster is not healthy."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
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

from .test_evaluation import LIMITS, member, observation, view

Loss = t.Callable[[Member, str], Member]  # a member without an answer; the name is a raft group's
NOBODY_ASKED = ProbeResult(None)


@st.composite
def whole(draw: st.DrawFn) -> Observation:
    """A healthy cluster of any size and generation, whoever leads which group."""
    profile = PROFILES[draw(st.sampled_from(sorted(PROFILES)))]
    ids = range(1, draw(st.sampled_from((1, 3, 5))) + 1)
    voters = (frozenset(ids),)
    groups = [*profile.raft_groups, *draw(st.sets(st.sampled_from(("offset_1", "data_1"))))]
    log = {name: (draw(st.integers(1, 9)), draw(st.integers(1, 10**9))) for name in groups}
    leader = draw(st.sampled_from(ids))  # one for all: led apart is a concern only

    def said(i: int, name: str) -> RaftGroupView:
        term, last = log[name]
        return view(i, leader, term=term, last_log=last, applied=last, voters=voters)

    found = observation(member(i, {name: said(i, name) for name in groups}) for i in ids)
    healthy = ProbeResult(True)
    asked = {
        "ready": healthy if profile.ready_path else NOBODY_ASKED,
        "alive": healthy if profile.alive_path else NOBODY_ASKED,
    }
    members = tuple(dataclasses.replace(m, **asked) for m in found.members)
    return dataclasses.replace(found, members=members, profile=profile.name)


def without(**fields: t.Any) -> Loss:
    """It lacks what these fields of it had."""
    return lambda m, group: dataclasses.replace(m, **fields)


def without_group(m: Member, group: str) -> Member:
    """It does not tell of one group."""
    return dataclasses.replace(m, raft={name: v for name, v in (m.raft or {}).items() if name != group})


def without_fact(field: str, nothing: object = None) -> Loss:
    """It leaves a field of one group away."""

    def lose(m: Member, group: str) -> Member:
        said = dict(m.raft or {})
        if group in said:
            said[group] = dataclasses.replace(said[group], **{field: nothing})
        return dataclasses.replace(m, raft=said)

    return lose


def unmeasured(m: Member, group: str) -> Member:
    """Nobody knows what room its volume has."""
    return m if m.pvc is None else dataclasses.replace(m, pvc=dataclasses.replace(m.pvc, usage=None))


LOSSES: list[Loss] = [
    without(raft=None),
    without(raft={}),
    without(pod=None),
    without(pvc=None),
    unmeasured,
    without_group,
    *(without_fact(field) for field in ("id", "state", "term", "leader", "applied")),
    without_fact("voters", ()),
    without_fact("running", False),
]


@given(whole(), st.data())
def test_without_any_answer_of_any_members_nobody_is_healthy(seen: Observation, data: st.DataObject) -> None:
    verdict = evaluate_health(seen, LIMITS)
    assert verdict.healthy, verdict.reasons

    profile = PROFILES[seen.profile]
    own = [without(**{name: NOBODY_ASKED}) for name in ("ready", "alive") if getattr(profile, f"{name}_path")]
    lose = data.draw(st.sampled_from([*LOSSES, *own]))
    group = data.draw(st.sampled_from(profile.raft_groups))
    silent = data.draw(st.sets(st.sampled_from([m.id for m in seen.members]), min_size=1))
    members = tuple(lose(m, group) if m.id in silent else m for m in seen.members)
    left = evaluate_health(dataclasses.replace(seen, members=members), LIMITS)
    assert not left.healthy and left.reasons


@given(whole(), st.data())
def test_a_group_of_which_nobody_tells_is_a_reason(seen: Observation, data: st.DataObject) -> None:
    group = data.draw(st.sampled_from(PROFILES[seen.profile].raft_groups))
    members = tuple(without_group(m, group) for m in seen.members)
    reasons = evaluate_health(dataclasses.replace(seen, members=members), LIMITS).reasons
    nothing_else = len(PROFILES[seen.profile].raft_groups) == 1 and not members[0].raft
    assert any(r.code == "no_answer" if nothing_else else r.group == group for r in reasons)
