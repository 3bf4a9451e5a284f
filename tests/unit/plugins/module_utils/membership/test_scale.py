# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One member is on its way at a time, and nobody votes with data that is not known."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership import (
    joins,
    peers,
    scale,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.membership.shard_moves import (
    UnregisterStorageNode,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import state_annotations
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.steps import StepState
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    build_unregister_node_request,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.messages import are_distinct

from ..membership.looks import PROFILE, describe, look, objects, silent, well


def noted(**fields: t.Any) -> dict[str, str]:
    return {
        names.SCALING_ANNOTATION: state_annotations.serialize_record_for_annotation(
            state_annotations.ScalingRecord(0, peers.hash_template_ignoring_config(look()), **fields)
        )
    }


def marked(i: int) -> list[Object]:
    pod, claim, volume = objects(i)
    volume["metadata"]["annotations"] = {
        names.LEFT_RAFT_ANNOTATION: f"pc-{i}",
        names.RETIRED_VOLUME_ANNOTATION: f"claim-{i}",
    }
    return [pod, claim, volume]


SEEDED, LEAVES = noted(joining=4, seed="pv-4"), noted(leaving=5)
JOIN_UNDONE = "Patch StatefulSet joining=-1 leaving=4 seed="
UNREGISTERED = UnregisterStorageNode("", 1, build_unregister_node_request(5), 5, stopped=True)
NEXT: dict[str, tuple[StepState, int, str]] = {
    "it begins with a note": (look(), 5, "Patch StatefulSet joining=-1 leaving=-1 partition=5"),
    "not while one is ill": (look(instead=[silent(2)]), 5, "Wait pod_not_ready"),
    "but for one that is to leave": (
        look(5, instead=[silent(5)]),
        3,
        "Patch StatefulSet joining=-1 leaving=-1 partition=5",
    ),
    "the configuration comes before a member": (
        look(noted=noted()),
        5,
        "ApplyPeerConfig StatefulSet partition=5",
    ),
    "a copy before its claim": (look(noted=noted(joining=4)), 5, "CloneVolumeForNewMember"),
    "nobody starts without a leader": (
        look(noted=SEEDED, more=objects(4), instead=[silent(1)]),
        5,
        "Wait no_leader",
    ),
    "one on our copy is made a voter": (
        look(4, voters=3, noted=SEEDED),
        5,
        f"ChangeVoters leader=1 {PROFILE.join_cluster_path}",
    ),
    "unless the log has passed it": (
        look(4, voters=3, noted=SEEDED, instead=[well(4, end=3000)]),
        5,
        JOIN_UNDONE,
    ),
    "or leaders are apart": (look(4, voters=3, leaders="112", noted=SEEDED), 5, "Wait join_blocked"),
    "one with other data never is": (
        look(4, voters=3, noted=noted(joining=4), waited=99),
        5,
        "Hold volume_left",
    ),
    "nor one on a marked volume": (look(4, voters=3, noted=SEEDED, more=marked(4)), 5, JOIN_UNDONE),
    "a voter that lacks records does not count": (
        look(4, noted=SEEDED, content_comparisons={4: RecordComparison(9, missing=1)}, waited=99),
        5,
        "Hold content_missing",
    ),
    "who is not wanted leaves again": (look(4, noted=SEEDED), 3, JOIN_UNDONE),
    "raft is left before the set": (
        look(5, noted=LEAVES),
        3,
        f"ChangeVoters leader=1 {PROFILE.leave_cluster_path}",
    ),
    "not by its leader": (look(5, leaders="555", noted=LEAVES), 3, "Wait member_leads"),
    "nor by one that is needed": (
        look(5, noted=LEAVES, instead=[silent(2), silent(3)]),
        3,
        "Wait would_break_quorum",
    ),
    "nor by one that alone has something": (
        look(5, noted=LEAVES, content_comparisons={5: RecordComparison(9, surplus=1)}),
        3,
        "Wait content_surplus",
    ),
    "the volume is marked before the set shrinks": (
        look(5, voters=4, noted=LEAVES),
        3,
        "Patch pv-5 left=pc-5 given-up=claim-5 persistentVolumeReclaimPolicy=Retain",
    ),
    "the claim goes last": (
        replace(look(4, noted=LEAVES, more=marked(5), gone=["pc-5"]), completed_writes=(UNREGISTERED,)),
        3,
        "Delete PersistentVolumeClaim data-pc-5",
    ),
    "the second of two voters stays": (
        look(2, noted=noted(leaving=2)),
        3,
        "Patch StatefulSet joining=2 leaving=-1",
    ),
    "a voter that was scaled away comes back": (
        look(voters=4, noted=noted(), more=objects(4)),
        5,
        "Patch StatefulSet replicas=4",
    ),
    "a note takes nobody from the middle": (look(5, noted=noted(leaving=2)), 3, "Hold scaled_back"),
}


@pytest.mark.parametrize("case", NEXT)
def test_the_next_action(case: str) -> None:
    seen, replicas, facts = NEXT[case]
    assert describe(
        scale.decide_next_scaling_action(seen, joins.ScaleOptions(replicas, use_seed=True))
    ) >= set(facts.split())


def test_each_cause_of_an_undone_join_has_its_own_progress_line() -> None:
    cases = [(seen, replicas) for seen, replicas, facts in NEXT.values() if facts == JOIN_UNDONE]
    assert are_distinct(
        *(
            scale.decide_next_scaling_action(seen, joins.ScaleOptions(size, use_seed=True)).description
            for seen, size in cases
        )
    )


def test_the_new_configuration_lists_every_future_member() -> None:
    action = scale.decide_next_scaling_action(look(noted=noted()), joins.ScaleOptions(5, use_seed=True))
    config = action.config_maps[-1]["data"][PROFILE.config_file]
    assert [f"pc-{ordinal}." in config for ordinal in range(1, 7)] == [True] * 5 + [False]


@pytest.mark.parametrize(
    "seen, replicas, code",
    [
        (look(), 1, "replicas_too_few"),
        (look(more=objects(5)), 5, "volume_left"),
        (look(rate=80), 5, "log_window"),
        (look(leaders="121"), 5, "join_blocked"),
        (look(5, leaders="444"), 3, "member_leads"),
        (look(gone=["pc-config-0"]), 5, "peers_unknown"),
        (look(voters=5), 3, "voter_unexpected"),
    ],
)
def test_what_is_refused(seen: StepState, replicas: int, code: str) -> None:
    assert {
        reason.code for reason in scale.check_preconditions(seen, joins.ScaleOptions(replicas, use_seed=True))
    } == {code}


@given(
    st.sampled_from(state_annotations.ScalingRecord._fields),
    st.none() | st.booleans() | st.lists(st.integers()) | st.just(10**9),
)
def test_a_note_with_a_value_of_another_kind_is_not_followed(field: str, value: object) -> None:
    text = json.dumps({**json.loads(LEAVES[names.SCALING_ANNOTATION]), field: value})
    with pytest.raises(
        Refused, check=lambda error: error.reason == "note_damaged", match=names.SCALING_ANNOTATION
    ):
        scale.decide_next_scaling_action(look(noted={names.SCALING_ANNOTATION: text}), joins.ScaleOptions(3))


@pytest.mark.parametrize(
    "running, voters, can_write", [(3, 5, True), (2, 5, False), (5, 5, False), (2, 3, False)]
)
def test_a_frozen_acknowledgement_time_is_ignored_only_while_one_of_many_voters_is_down(
    running, voters, can_write
):
    leader = well(1, voters=voters, quorum_ack_ms=20000)
    assert look(running, voters=voters, instead=[leader]).can_accept_writes == can_write


@pytest.mark.parametrize(("replay_seconds", "codes"), [(0, []), (150, ["log_window"])])
def test_the_replay_of_an_aged_clone_lowers_the_write_rate_limit(replay_seconds, codes):
    options = joins.ScaleOptions(5, use_seed=True, replay_seconds=replay_seconds)
    assert [reason.code for reason in scale.check_preconditions(look(rate=10), options)] == codes
