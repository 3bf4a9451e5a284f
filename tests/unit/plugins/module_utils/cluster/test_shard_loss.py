# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which topics a replacement, a removal or a lost volume costs."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import shard_loss
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.shard_loss import (
    MessageLoss,
    ShardPlacement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    OffsetRange,
    Shard,
)

from tests.support.messages import mentions

from ..operations.scale.state_builders import build_healthy_member, build_silent_member, build_step_state


def build_topic_shard(topic: str, *in_sync: int, **overrides: t.Any) -> Shard:
    """Return a shard that the first of these nodes leads."""
    return Shard(f"{topic}-0", topic, 0, in_sync[0], in_sync, in_sync)._replace(**overrides)


def build_placement(only_shard: Shard, ends: Mapping[int, int] | None = None) -> ShardPlacement:
    """Return a placement of one shard.

    :param ends: the end offset by node id.
    """
    return ShardPlacement(
        [only_shard], {(node, only_shard): OffsetRange(0, end) for node, end in (ends or {}).items()}
    )


def mark_unread(placement: ShardPlacement) -> ShardPlacement:
    return placement._replace(unread={(2, REPLICATED_SHARD)})


REPLICATED_SHARD = build_topic_shard("a", 1, 2)
NO_LOSS = MessageLoss()
ONLY_COPY_LOST = MessageLoss((1,), only_copy_topics=("a",))
UNREPLICATED_SHARD = build_topic_shard("a", 1)
REPLACEMENTS: dict[str, tuple[ShardPlacement | None, bool, MessageLoss]] = {
    "only copy": (build_placement(UNREPLICATED_SHARD, {1: 3}), True, ONLY_COPY_LOST),
    "only copy, offsets unknown": (build_placement(UNREPLICATED_SHARD), True, ONLY_COPY_LOST),
    "only copy, empty": (build_placement(UNREPLICATED_SHARD, {1: 0}), True, NO_LOSS),
    "only copy, expired": (
        ShardPlacement([UNREPLICATED_SHARD], {(1, UNREPLICATED_SHARD): OffsetRange(9, 9)}),
        True,
        NO_LOSS,
    ),
    "unavailable": (
        build_placement(UNREPLICATED_SHARD._replace(in_sync_replicas=(), available=False)),
        True,
        ONLY_COPY_LOST,
    ),
    "on another node": (build_placement(build_topic_shard("a", 101)), True, NO_LOSS),
    "in-sync follower": (build_placement(build_topic_shard("a", 1, 2), {1: 3, 2: 3}), True, NO_LOSS),
    "follower on a broker": (build_placement(build_topic_shard("a", 1, 101), {1: 3}), True, NO_LOSS),
    "follower out of sync": (
        build_placement(build_topic_shard("a", 1, replicas=(1, 2))),
        True,
        ONLY_COPY_LOST,
    ),
    "follower in sync by name only": (
        build_placement(build_topic_shard("a", 1, 2), {1: 3, 2: 0}),
        True,
        ONLY_COPY_LOST,
    ),
    "follower unread": (mark_unread(build_placement(REPLICATED_SHARD, {1: 3})), True, ONLY_COPY_LOST),
    "leader and follower unread": (mark_unread(build_placement(REPLICATED_SHARD)), True, ONLY_COPY_LOST),
    "follower of an empty shard unread": (
        mark_unread(build_placement(REPLICATED_SHARD, {1: 0})),
        True,
        NO_LOSS,
    ),
    "leader returns at once": (
        build_placement(build_topic_shard("a", 1, 2)),
        False,
        MessageLoss((1,), truncated_topics=("a",)),
    ),
    "follower returns at once": (build_placement(build_topic_shard("a", 2, 1)), False, NO_LOSS),
    "no listing": (None, True, MessageLoss((1,), unknown=True)),
}


@pytest.mark.parametrize("case", REPLACEMENTS)
def test_message_loss_on_replacement_is_predicted_from_replicas_and_offsets(case: str) -> None:
    placement, hands_over, expected = REPLACEMENTS[case]
    assert shard_loss.predict_message_loss_on_replacement(placement, {1: 1}, hands_over) == expected


def test_replacing_two_members_predicts_message_loss_only_for_topics_with_no_replica_elsewhere() -> None:
    placement = ShardPlacement([build_topic_shard("a", 1, 2), build_topic_shard("b", 1, 3)])
    assert shard_loss.predict_message_loss_on_replacement(placement, {1: 0, 2: 1}, True) == MessageLoss(
        (0, 1), ("a",)
    )


REMOVALS: dict[str, tuple[ShardPlacement | None, MessageLoss]] = {
    "only copy, even if empty": (
        build_placement(build_topic_shard("a", 5), {5: 0}),
        MessageLoss((5,), ("a",)),
    ),
    "a copy stays": (build_placement(build_topic_shard("a", 5, 1)), NO_LOSS),
    "both copies leave and are moved": (build_placement(build_topic_shard("a", 5, 4)), NO_LOSS),
    "segment files are not moved": (
        build_placement(build_topic_shard("a", 5, 4, updates_in_sync_replicas=False)),
        MessageLoss((4, 5), ("a",)),
    ),
    "an only copy prevents the move": (
        ShardPlacement([build_topic_shard("a", 5, 4), build_topic_shard("b", 5)]),
        MessageLoss((4, 5), ("a", "b")),
    ),
    "no listing": (None, MessageLoss((4, 5), unknown=True)),
}


@pytest.mark.parametrize("case", REMOVALS)
def test_message_loss_on_removal_is_predicted_for_shards_with_no_remaining_copy(case: str) -> None:
    placement, expected = REMOVALS[case]
    assert shard_loss.predict_message_loss_on_removal(placement, {4: 4, 5: 5}) == expected


@pytest.mark.parametrize(
    "placement, pending",
    [
        (build_placement(build_topic_shard("a", 1, 2)), True),
        (build_placement(build_topic_shard("a", 1, 2), {2: 0}), False),
        (build_placement(build_topic_shard("a", 1)), False),
        (build_placement(build_topic_shard("a", 2, 1)), False),
        (build_placement(build_topic_shard("a", 2, 1, replicas=(1, 2))), True),
        (build_placement(build_topic_shard("a", 2, replicas=(1, 2))), False),
    ],
)
def test_shard_leadership_must_leave_a_member_being_emptied_only_if_another_replica_is_in_sync(
    placement: ShardPlacement, pending: bool
) -> None:
    assert bool(shard_loss.find_shards_needing_new_leader(placement, 1)) == pending


@pytest.mark.parametrize("confirmed, refused", [((), True), ((4,), True), ((3,), True), ((4, 5), False)])
def test_message_loss_confirmation_covers_only_the_pods_that_it_names(
    confirmed: tuple[int, ...], refused: bool
) -> None:
    reasons = shard_loss.check_message_loss_confirmed(
        MessageLoss((4, 5), ("orders",)), "pc", confirmed, "scale"
    )
    assert [reason.code for reason in reasons] == ["messages_at_risk"] * refused
    pods = "pc-3,pc-4,pc-5" if 3 in confirmed else "pc-4,pc-5"
    assert all(mentions(reason.message, "orders", f"pc_discard_messages={pods}") for reason in reasons)


def test_shard_list_is_requested_only_from_responding_members_that_have_all_raft_records() -> None:
    observation = build_step_state(
        5,
        leaders="333",
        member_overrides=[build_silent_member(2)],
        content_comparisons={4: RecordComparison(9, missing=1)},
    ).observation
    assert [
        m.ordinal for m in shard_loss.rank_members_for_listing_shards(observation, "metadata_0", excluded=[5])
    ] == [3, 1]


def test_member_that_bootstrapped_alone_is_asked_last_for_the_shard_listing() -> None:
    observation = build_step_state(
        leaders="222", member_overrides=[build_healthy_member(1, voters=1)]
    ).observation
    assert [m.ordinal for m in shard_loss.rank_members_for_listing_shards(observation, "metadata_0")] == [
        2,
        3,
        1,
    ]


def test_status_has_one_row_for_each_member_with_unreplicated_topics() -> None:
    placement = ShardPlacement(
        [
            build_topic_shard("a", 1),
            build_topic_shard("b", 1),
            build_topic_shard("c", 2, 3),
            build_topic_shard("d", 101),
        ]
    )
    rows = [
        shard_loss.build_unreplicated_topics_result(loss)
        for loss in shard_loss.find_unreplicated_topics(placement, build_step_state().observation)
    ]
    assert rows == [{"member": 1, "count": 2, "topics": ["a", "b"]}]


@pytest.mark.parametrize(
    "topic, end, is_lost", [("$retain-message", 5, True), ("$retain-message", 0, False), ("orders", 5, False)]
)
def test_removing_the_leader_of_the_retained_messages_topic_predicts_message_loss_despite_replicas(
    topic, end, is_lost
):
    placement = build_placement(build_topic_shard(topic, 1, 2, 3), dict.fromkeys((1, 2, 3), end))
    expected = MessageLoss((1,), (topic,)) if is_lost else MessageLoss()
    assert shard_loss.predict_message_loss_on_replacement(placement, {1: 1}, True) == expected
    assert shard_loss.predict_message_loss_on_removal(placement, {1: 1}) == expected
    assert not shard_loss.predict_message_loss_on_removal(placement, {3: 3})
