# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replaced member stays stopped until other replicas lead its shards."""

from __future__ import annotations

from dataclasses import replace
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Pvc
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.shard_loss import (
    MessageLoss,
    ShardPlacement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import (
    parse_discard_messages_option,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold, Wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import (
    act,
    message_shards,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.decide import (
    decide_next_replacement_action,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    DeleteMemberPvc,
    SaveReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_HELD,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison

from ...cluster.test_shard_loss import build_topic_shard
from ..scale import state_builders
from .test_decide import (
    GUARDED_PVC,
    OLD_PVC,
    OTHER_VOTERS,
    REPLACE_OPTIONS,
    TERMINATING_PVC,
    build_member,
    build_record,
    build_stalled_history,
    build_state,
    get_reason_code,
    observe_cluster,
)

MEMBER_LEADS_SHARD = ShardPlacement([build_topic_shard("a", 2, 3)])  # the member with ordinal 1 has node id 2


@pytest.mark.parametrize(
    "placement, seconds, confirmed, expected",
    [
        (MEMBER_LEADS_SHARD, 0, False, Wait),
        (MEMBER_LEADS_SHARD, 0, True, Wait),
        (MEMBER_LEADS_SHARD, 55, False, Hold),
        (MEMBER_LEADS_SHARD, 55, True, SaveReplacementRecord),
        (None, 0, True, Wait),
        (None, 55, False, Hold),
        (None, 55, True, SaveReplacementRecord),
        (ShardPlacement([build_topic_shard("a", 3, replicas=(2, 3))]), 0, False, SaveReplacementRecord),
        (ShardPlacement([build_topic_shard("a", 2)]), 0, False, SaveReplacementRecord),
    ],
)
def test_replacement_waits_for_the_shard_handover_and_continues_without_it_only_if_confirmed(
    placement: ShardPlacement | None, seconds: int, confirmed: bool, expected: type
) -> None:
    stopped = observe_cluster(
        pod=None, pvc=TERMINATING_PVC, record=build_record(PHASE_HELD), voters=OTHER_VOTERS
    )
    state = build_state(stopped, history=build_stalled_history(seconds), shard_placement=placement)
    action = decide_next_replacement_action(state, replace(REPLACE_OPTIONS, discard_messages=confirmed))
    assert action.__class__ is expected
    assert get_reason_code(action) == ("" if expected is SaveReplacementRecord else "messages_at_risk")


def test_pvc_is_not_deleted_if_a_message_arrives_after_the_replacement_started() -> None:
    kube = mock.Mock()
    replacement = act.ReplacementExecutor(kube, mock.Mock(), mock.Mock(), REPLACE_OPTIONS)
    with (
        mock.patch.object(act, "find_message_loss", return_value=MessageLoss((1,), ("new",))),
        pytest.raises(Refused) as raised,
    ):
        replacement.apply(
            DeleteMemberPvc(OLD_PVC), build_state(observe_cluster(record=build_record(PHASE_HELD)))
        )
    assert raised.value.reason == "messages_at_risk" and not kube.mock_calls


def test_replacement_copies_no_volume_while_the_stopped_member_still_leads_a_message_shard() -> None:
    stopped = observe_cluster(
        pod=None, pvc=TERMINATING_PVC, record=replace(build_record(PHASE_HELD), by_copy=True)
    )
    assert (
        get_reason_code(
            decide_next_replacement_action(
                build_state(stopped, shard_placement=MEMBER_LEADS_SHARD), REPLACE_OPTIONS
            )
        )
        == "messages_at_risk"
    )


@pytest.mark.parametrize(
    "pvc, expected",
    [
        (OLD_PVC, True),
        (TERMINATING_PVC, True),
        (GUARDED_PVC, True),
        (replace(OLD_PVC, terminating=True), False),
        (None, False),
    ],
)
def test_replacement_can_keep_a_member_stopped_only_if_its_pvc_is_undeleted_or_has_our_finalizer(
    pvc: Pvc | None, expected: bool
) -> None:
    assert message_shards.can_keep_member_stopped(build_member(1, None, pvc=pvc)) == expected


def test_message_loss_error_says_that_repair_loses_messages_only_for_a_member_with_missing_records() -> None:
    observation = state_builders.build_step_state(
        content_comparisons={1: RecordComparison(9, missing=1)}
    ).observation
    for m in observation.members[:2]:
        (reason,) = message_shards.check_message_loss(
            MessageLoss((m.ordinal,), ("a",)), m, observation, REPLACE_OPTIONS
        )
        assert (message_shards.NO_REPAIR_MESSAGE in reason.message) == (m.ordinal == 1)


def test_discard_messages_option_is_parsed_from_pod_names_to_ordinals() -> None:
    ctx = ModuleContext(
        ModuleOptions.from_params({"name": "pc", "discard_messages": ["pc-4", " pc-5", ""]}), False
    )
    assert parse_discard_messages_option(ctx) == {4, 5}


@pytest.mark.parametrize("value", ["true", "pc", "1", "other-1", "pc-01", "pc--1"])
def test_discard_messages_option_rejects_anything_but_pod_names_of_the_cluster(value: str) -> None:
    with pytest.raises(BadInput) as raised:
        parse_discard_messages_option(
            ModuleContext(ModuleOptions.from_params({"name": "pc", "discard_messages": [value]}), False)
        )
    assert raised.value.reason == "not_confirmed"
