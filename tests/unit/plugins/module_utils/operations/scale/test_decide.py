# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scaling adds or removes one member at a time, and no member with unverified data becomes a voter."""

from __future__ import annotations

import dataclasses
import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import StepState
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale import (
    decide as scale,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale import joins, peers
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale.shard_moves import (
    UnregisterStorageNode,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records import state_annotations
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    build_unregister_node_request,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import are_distinct

from .state_builders import (
    PROFILE,
    build_healthy_member,
    build_member_objects,
    build_silent_member,
    build_step_state,
    describe,
)


def build_scaling_annotation(**fields: t.Any) -> dict[str, str]:
    return {
        names.SCALING_ANNOTATION: state_annotations.serialize_record_for_annotation(
            state_annotations.ScalingRecord(
                0, peers.hash_template_ignoring_config(build_step_state()), **fields
            )
        )
    }


def build_retired_member_objects(ordinal: int) -> list[Object]:
    pod, pvc, volume = build_member_objects(ordinal)
    volume["metadata"]["annotations"] = {
        names.LEFT_RAFT_ANNOTATION: f"pc-{ordinal}",
        names.RETIRED_VOLUME_ANNOTATION: f"claim-{ordinal}",
    }
    return [pod, pvc, volume]


JOINING_ANNOTATION, LEAVING_ANNOTATION = (
    build_scaling_annotation(joining=4, seed="pv-4"),
    build_scaling_annotation(leaving=5),
)
JOIN_UNDONE = "Patch StatefulSet joining=-1 leaving=4 seed="
UNREGISTERED = UnregisterStorageNode("", 1, build_unregister_node_request(5), 5, stopped=True)
CASES: dict[str, tuple[StepState, int, str]] = {
    "scaling starts by writing the annotation": (
        build_step_state(),
        5,
        "Patch StatefulSet joining=-1 leaving=-1 partition=5",
    ),
    "scaling waits for an unhealthy member": (
        build_step_state(member_overrides=[build_silent_member(2)]),
        5,
        "Wait pod_not_ready",
    ),
    "an unhealthy member that is to leave does not block": (
        build_step_state(5, member_overrides=[build_silent_member(5)]),
        3,
        "Patch StatefulSet joining=-1 leaving=-1 partition=5",
    ),
    "the configuration is applied before a member is added": (
        build_step_state(sts_annotations=build_scaling_annotation()),
        5,
        "ApplyPeerConfig StatefulSet partition=5",
    ),
    "the volume is cloned before the PVC is created": (
        build_step_state(sts_annotations=build_scaling_annotation(joining=4)),
        5,
        "CloneVolumeForNewMember",
    ),
    "no member starts without a leader": (
        build_step_state(
            sts_annotations=JOINING_ANNOTATION,
            extra_objects=build_member_objects(4),
            member_overrides=[build_silent_member(1)],
        ),
        5,
        "Wait no_leader",
    ),
    "a member on the cloned volume becomes a voter": (
        build_step_state(4, voters=3, sts_annotations=JOINING_ANNOTATION),
        5,
        f"ChangeVoters leader=1 {PROFILE.join_cluster_path}",
    ),
    "a join is undone if the member lags beyond the log": (
        build_step_state(
            4,
            voters=3,
            sts_annotations=JOINING_ANNOTATION,
            member_overrides=[build_healthy_member(4, end=3000)],
        ),
        5,
        JOIN_UNDONE,
    ),
    "a join waits while leaders are on different members": (
        build_step_state(4, voters=3, leaders="112", sts_annotations=JOINING_ANNOTATION),
        5,
        "Wait join_blocked",
    ),
    "a member with other data never becomes a voter": (
        build_step_state(
            4, voters=3, sts_annotations=build_scaling_annotation(joining=4), stalled_seconds=99
        ),
        5,
        "Hold volume_left",
    ),
    "a join is undone on a retired volume": (
        build_step_state(
            4, voters=3, sts_annotations=JOINING_ANNOTATION, extra_objects=build_retired_member_objects(4)
        ),
        5,
        JOIN_UNDONE,
    ),
    "a voter with missing records stops the run": (
        build_step_state(
            4,
            sts_annotations=JOINING_ANNOTATION,
            content_comparisons={4: RecordComparison(9, missing=1)},
            stalled_seconds=99,
        ),
        5,
        "Hold content_missing",
    ),
    "a joining member above the replica count leaves again": (
        build_step_state(4, sts_annotations=JOINING_ANNOTATION),
        3,
        JOIN_UNDONE,
    ),
    "a member leaves raft before the StatefulSet shrinks": (
        build_step_state(5, sts_annotations=LEAVING_ANNOTATION),
        3,
        f"ChangeVoters leader=1 {PROFILE.leave_cluster_path}",
    ),
    "a leader does not leave": (
        build_step_state(5, leaders="555", sts_annotations=LEAVING_ANNOTATION),
        3,
        "Wait member_leads",
    ),
    "a member that quorum needs does not leave": (
        build_step_state(
            5,
            sts_annotations=LEAVING_ANNOTATION,
            member_overrides=[build_silent_member(2), build_silent_member(3)],
        ),
        3,
        "Wait would_break_quorum",
    ),
    "a member with surplus records does not leave": (
        build_step_state(
            5, sts_annotations=LEAVING_ANNOTATION, content_comparisons={5: RecordComparison(9, surplus=1)}
        ),
        3,
        "Wait content_surplus",
    ),
    "the volume is marked before the StatefulSet shrinks": (
        build_step_state(5, voters=4, sts_annotations=LEAVING_ANNOTATION),
        3,
        "Patch pv-5 left=pc-5 given-up=claim-5 persistentVolumeReclaimPolicy=Retain",
    ),
    "the PVC is deleted last": (
        replace(
            build_step_state(
                4,
                sts_annotations=LEAVING_ANNOTATION,
                extra_objects=build_retired_member_objects(5),
                missing_objects=["pc-5"],
            ),
            completed_writes=(UNREGISTERED,),
        ),
        3,
        "Delete PersistentVolumeClaim data-pc-5",
    ),
    "the second of two voters stays": (
        build_step_state(2, sts_annotations=build_scaling_annotation(leaving=2)),
        3,
        "Patch StatefulSet joining=2 leaving=-1",
    ),
    "a voter that was scaled in externally is restored": (
        build_step_state(
            voters=4, sts_annotations=build_scaling_annotation(), extra_objects=build_member_objects(4)
        ),
        5,
        "Patch StatefulSet replicas=4",
    ),
    "an annotation cannot remove a member from the middle": (
        build_step_state(5, sts_annotations=build_scaling_annotation(leaving=2)),
        3,
        "Hold scaled_back",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_each_state_of_a_scale_out_or_scale_in_leads_to_its_next_step_a_wait_or_a_stop(case: str) -> None:
    state, replicas, expected = CASES[case]
    assert describe(
        scale.decide_next_scaling_action(state, joins.ScaleOptions(replicas, use_seed=True))
    ) >= set(expected.split())


def test_scale_out_that_undoes_a_failed_join_logs_a_different_line_for_each_kind_of_failure() -> None:
    cases = [(state, replicas) for state, replicas, expected in CASES.values() if expected == JOIN_UNDONE]
    assert are_distinct(
        *(
            scale.decide_next_scaling_action(state, joins.ScaleOptions(size, use_seed=True)).description
            for state, size in cases
        )
    )


def test_scale_out_configuration_lists_every_future_member() -> None:
    action = scale.decide_next_scaling_action(
        build_step_state(sts_annotations=build_scaling_annotation()), joins.ScaleOptions(5, use_seed=True)
    )
    config = action.config_maps[-1]["data"][PROFILE.config_file]
    assert [f"pc-{ordinal}." in config for ordinal in range(1, 7)] == [True] * 5 + [False]


@pytest.mark.parametrize(
    "state, replicas, code",
    [
        (build_step_state(), 1, "replicas_too_few"),
        (build_step_state(extra_objects=build_member_objects(5)), 5, "volume_left"),
        (build_step_state(rate=80), 5, "log_window"),
        (build_step_state(leaders="121"), 5, "join_blocked"),
        (build_step_state(5, leaders="444"), 3, "member_leads"),
        (build_step_state(missing_objects=["pc-config-0"]), 5, "peers_unknown"),
        (build_step_state(voters=5), 3, "voter_unexpected"),
    ],
)
def test_each_obstacle_to_scaling_fails_the_preconditions_with_only_its_own_reason_code(
    state: StepState, replicas: int, code: str
) -> None:
    assert {
        reason.code
        for reason in scale.check_preconditions(state, joins.ScaleOptions(replicas, use_seed=True))
    } == {code}


@given(
    st.sampled_from([each.name for each in dataclasses.fields(state_annotations.ScalingRecord)]),
    st.none() | st.booleans() | st.lists(st.integers()) | st.just(10**9),
)
def test_scaling_rejects_an_annotation_with_a_value_of_the_wrong_type(field: str, value: object) -> None:
    text = json.dumps({**json.loads(LEAVING_ANNOTATION[names.SCALING_ANNOTATION]), field: value})
    with pytest.raises(
        Refused, check=lambda error: error.reason == "note_damaged", match=names.SCALING_ANNOTATION
    ):
        scale.decide_next_scaling_action(
            build_step_state(sts_annotations={names.SCALING_ANNOTATION: text}), joins.ScaleOptions(3)
        )


@pytest.mark.parametrize(
    "running, voters, can_write", [(3, 5, True), (2, 5, False), (5, 5, False), (2, 3, False)]
)
def test_leader_with_a_stale_quorum_ack_counts_as_writable_only_with_over_3_voters_and_a_minority_down(
    running, voters, can_write
):
    leader = build_healthy_member(1, voters=voters, quorum_ack_ms=20000)
    assert build_step_state(running, voters=voters, member_overrides=[leader]).can_accept_writes == can_write


@pytest.mark.parametrize(("replay_seconds", "codes"), [(0, []), (150, ["log_window"])])
def test_slow_log_replay_of_a_clone_lowers_the_write_rate_limit_for_scaling_out(replay_seconds, codes):
    options = joins.ScaleOptions(5, use_seed=True, replay_seconds=replay_seconds)
    assert [reason.code for reason in scale.check_preconditions(build_step_state(rate=10), options)] == codes
