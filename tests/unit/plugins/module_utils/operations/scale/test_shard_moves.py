# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member leaves raft only after its shards have moved, or after the user has accepted their loss."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.shard_loss import (
    ShardPlacement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold, Wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import (
    Action,
    ChangeVoters,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale import (
    decide as scale,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale import joins
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.scale.shard_moves import (
    ShardState,
    UnregisterStorageNode,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    Shard,
    build_unregister_node_request,
)

from ...cluster.test_shard_loss import build_topic_shard
from .state_builders import build_step_state
from .test_decide import LEAVING_ANNOTATION, build_retired_member_objects

CALLED = (UnregisterStorageNode("", 1, build_unregister_node_request(5), 5, stopped=False),)
CATCHING_UP = build_topic_shard("a", 5, replicas=(5, 2))
# The shard (None: no listing), whether confirmed, whether already called, seconds waited, the next action.
CASES: dict[str, tuple[Shard | None, bool, bool, float, type]] = {
    "no shard on the member": (build_topic_shard("a", 1, 2), False, False, 0, ChangeVoters),
    "a replicated shard is moved": (build_topic_shard("a", 5, 1), False, False, 0, UnregisterStorageNode),
    "the move is awaited": (build_topic_shard("a", 5, 1), False, True, 0, Wait),
    "the call is repeated": (build_topic_shard("a", 5, 1), False, True, 31, UnregisterStorageNode),
    "a member that is down stays listed": (
        build_topic_shard("a", 1, replicas=(1, 5)),
        False,
        True,
        0,
        ChangeVoters,
    ),
    "an only copy stops the run": (build_topic_shard("a", 5), False, False, 0, Hold),
    "a confirmed only copy is left in place": (build_topic_shard("a", 5), True, False, 0, ChangeVoters),
    "a new replica is awaited": (CATCHING_UP, False, False, 400, Wait),
    "a new replica is awaited even if confirmed": (CATCHING_UP, True, False, 0, Wait),
    "a confirmed run does not wait for ever": (CATCHING_UP, True, False, 400, ChangeVoters),
    "no listing stops the run": (None, False, False, 20, Hold),
    "no listing, confirmed": (None, True, False, 20, ChangeVoters),
}


@pytest.mark.parametrize("case", CASES)
def test_member_leaves_raft_only_after_its_shards_have_moved_or_their_loss_is_confirmed(case: str) -> None:
    listed_shard, confirmed, called, stalled_seconds, expected = CASES[case]
    state = ShardState(ShardPlacement([listed_shard]) if listed_shard else None, frozenset([5] * confirmed))
    observed = replace(
        build_step_state(5, sts_annotations=LEAVING_ANNOTATION, stalled_seconds=stalled_seconds),
        completed_writes=CALLED if called else (),
    )
    action = scale.decide_next_scaling_action(observed, joins.ScaleOptions(3), state)
    assert action.__class__ is expected
    if isinstance(action, (Wait, Hold)):
        assert action.reasons[0].code == "messages_at_risk"


def decide_after_stop(
    completed_writes: tuple[UnregisterStorageNode, ...], *shards: Shard, confirmed: bool = False
) -> Action:
    stopped = replace(
        build_step_state(
            4,
            sts_annotations=LEAVING_ANNOTATION,
            extra_objects=build_retired_member_objects(5),
            missing_objects=["pc-5"],
        ),
        completed_writes=completed_writes,
    )
    return scale.decide_next_scaling_action(
        stopped, joins.ScaleOptions(3), ShardState(ShardPlacement(shards), frozenset([5] * confirmed))
    )


@pytest.mark.parametrize("completed_writes", [CALLED, ()], ids=["the same run", "a later run, or no shards"])
def test_scale_in_unregisters_a_stopped_member_as_a_storage_node_once_per_run(
    completed_writes: tuple[UnregisterStorageNode, ...],
) -> None:
    call = decide_after_stop(completed_writes)
    assert (
        isinstance(call, UnregisterStorageNode) and call.stopped and call.call.body == b"\0\0\0\0\x02\x18\x05"
    )
    assert not isinstance(decide_after_stop((*completed_writes, call)), UnregisterStorageNode)


def test_a_stopped_member_with_an_only_copy_is_unregistered_only_if_the_loss_was_confirmed() -> None:
    assert not isinstance(decide_after_stop(CALLED, build_topic_shard("a", 5)), UnregisterStorageNode)
    assert isinstance(decide_after_stop((), build_topic_shard("a", 5), confirmed=True), UnregisterStorageNode)
