# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Health evaluation of the recorded replies of three real v0.1.28 processes.

The recorded states were provoked on purpose.
"""

from __future__ import annotations

import dataclasses
import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import raft_membership
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.raft_membership import (
    JOIN_AWAITING_ADMISSION,
    JOIN_STALLED,
    build_raft_membership,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import metrics
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from .test_evaluation import LIMITS, RECORDINGS_DIR, build_cluster_observation, build_observed_member

PROFILE = PROFILES["v0_1"]


def load_v0_1_observation(name: str) -> Observation:
    """Load a recorded state. Its only raft group has no name. Ordinals start at 1, as raft ids do."""
    replies = json.loads((RECORDINGS_DIR / f"v0.1.28-{name}.json").read_text())

    def parse_member(i: str) -> Member:
        content = replies[i].get("content")
        raft = (
            {str(PROFILE.single_raft_group_name): metrics.parse_raft_group_metrics(content)}
            if content
            else None
        )
        return build_observed_member(int(i), raft, ready=raft is not None)

    return build_cluster_observation(parse_member(i) for i in sorted(replies))


# Recording, required reason codes, whether writes are possible, answering members that are safe to restart.
STATES: list[tuple[str, set[str], bool, set[int]]] = [
    ("whole", set(), True, {1, 2, 3}),
    ("one-alone", {"no_leader"}, False, set()),
    ("emptied-voter", {"member_empty", "lag_unknown"}, True, {3}),
    ("emptied-voter-filled", set(), True, {1, 2, 3}),
    ("cut-off-follower", {"leaders_differ"}, True, {2}),
    ("cut-off-follower-back", set(), True, {1, 2, 3}),
    ("deposed-leader", {"leader_deposed", "term_behind", "leaders_differ"}, True, {3}),
    ("leader-dead", {"no_leader"}, False, set()),
    ("leader-away-new-leader", {"port_closed"}, True, set()),
    ("left", {"voter_missing", "leaders_differ", "membership_differs"}, True, {2}),
    ("empty-outside", {"member_empty", "voter_missing", "leaders_differ"}, True, {2}),
    ("learner", {"not_voter", "voter_missing"}, True, {2}),
    ("joined", set(), True, {1, 2, 3}),
]


@pytest.mark.parametrize(
    "name, expected_codes, writable, safe_to_restart", STATES, ids=[row[0] for row in STATES]
)
def test_replies_captured_from_v0_1_clusters_fail_health_only_with_faults_and_never_as_split_brain(
    name: str, expected_codes: set[str], writable: bool, safe_to_restart: set[int]
) -> None:
    state = load_v0_1_observation(name)
    health = evaluation.evaluate_health(state, LIMITS)
    codes = {r.code for r in health.reasons}
    assert expected_codes <= codes and health.healthy is not bool(expected_codes), health.reasons
    assert "split_brain" not in codes and "two_of_one_id" not in codes
    assert [g.writes_possible for g in health.groups] == [writable]
    answering = {m.ordinal for m in state.members if m.raft}
    assert {r.ordinal for r in health.restart_safety if r.is_safe} & answering == safe_to_restart


def test_every_file_of_replies_captured_from_robustmq_v0_1_has_a_health_evaluation_test_case() -> None:
    assert {f"v0.1.28-{row[0]}.json" for row in STATES} == {
        path.name for path in RECORDINGS_DIR.glob("v0.1.28-*.json")
    }


JOIN_CASES = [
    ("empty-outside", JOIN_AWAITING_ADMISSION, "pc-2:1228"),
    ("learner", JOIN_STALLED, "pc-2:1228"),
    ("joined", "", "pc-2:1228"),
]


@pytest.mark.parametrize("name, join_state, address", JOIN_CASES, ids=[row[0] for row in JOIN_CASES])
def test_new_v0_1_member_counts_as_awaiting_admission_if_empty_and_as_stalled_if_still_a_learner(
    name: str, join_state: str, address: str
) -> None:
    state = load_v0_1_observation(name)
    membership = build_raft_membership(state.members[1], state, evaluation.evaluate_health(state, LIMITS))
    assert raft_membership.classify_stalled_join(membership, LIMITS, needs_admission=True) == join_state
    assert raft_membership.find_raft_address(membership, state) == address


def test_raft_address_for_a_joining_member_ignores_the_address_in_that_members_own_metrics() -> None:
    state = load_v0_1_observation("empty-outside")
    own_views = t.cast(dict[str, t.Any], state.members[1].raft)
    raft = {
        name: dataclasses.replace(view, nodes={**view.nodes, 2: "elsewhere:1"})
        for name, view in own_views.items()
    }
    state = dataclasses.replace(
        state, members=(state.members[0], dataclasses.replace(state.members[1], raft=raft), state.members[2])
    )
    membership = build_raft_membership(state.members[1], state, evaluation.evaluate_health(state, LIMITS))
    assert raft_membership.find_raft_address(membership, state) == "pc-2:1228"


def test_v0_1_raft_voter_whose_volume_was_emptied_does_not_count_as_a_serving_member() -> None:
    state = load_v0_1_observation("emptied-voter")
    health = evaluation.evaluate_health(state, LIMITS)
    assert [build_raft_membership(m, state, health).is_serving for m in state.members] == [True, True, False]
