# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replaced member stays stopped until other replicas lead its shards."""

from __future__ import annotations

from dataclasses import replace
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Pvc
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import PHASE_HELD
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.shard_loss import (
    MessageLoss,
    ShardPlacement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.seed_options import (
    parse_discard_messages_option,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Hold, Wait
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import act, message_shards
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.decide import (
    decide_next_replacement_action,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import (
    DeleteMemberPvc,
    SaveReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import RecordComparison

from ..cluster.test_shard_loss import shard
from ..membership import looks
from .test_decide import GOAL, GOING, GUARDED, OLD, TWO, code, look, member, note, seen, waited

LEADS = ShardPlacement([shard("a", 2, 3)])  # the member with ordinal 1 has node id 2


@pytest.mark.parametrize(
    "placement, seconds, confirmed, expected",
    [
        (LEADS, 0, False, Wait),
        (LEADS, 0, True, Wait),
        (LEADS, 55, False, Hold),
        (LEADS, 55, True, SaveReplacementRecord),
        (None, 0, True, Wait),
        (None, 55, False, Hold),
        (None, 55, True, SaveReplacementRecord),
        (ShardPlacement([shard("a", 3, replicas=(2, 3))]), 0, False, SaveReplacementRecord),
        (ShardPlacement([shard("a", 2)]), 0, False, SaveReplacementRecord),
    ],
)
def test_handover(placement: ShardPlacement | None, seconds: int, confirmed: bool, expected: type) -> None:
    stopped = seen(pod=None, claim=GOING, note=note(PHASE_HELD), voters=TWO)
    state = look(stopped, memory=waited(seconds), shard_placement=placement)
    action = decide_next_replacement_action(state, replace(GOAL, discard_messages=confirmed))
    assert action.__class__ is expected
    assert code(action) == ("" if expected is SaveReplacementRecord else "messages_at_risk")


def test_a_message_that_arrives_after_the_start_keeps_the_pvc() -> None:
    kube = mock.Mock()
    replacement = act.VolumeReplacement(kube, mock.Mock(), mock.Mock(), GOAL)
    with (
        mock.patch.object(act, "find_message_loss", return_value=MessageLoss((1,), ("new",))),
        pytest.raises(Refused) as raised,
    ):
        replacement.act(DeleteMemberPvc(OLD), look(seen(note=note(PHASE_HELD))))
    assert raised.value.reason == "messages_at_risk" and not kube.mock_calls


def test_no_copy_is_made_before_the_handover() -> None:
    stopped = seen(pod=None, claim=GOING, note=note(PHASE_HELD)._replace(by_copy=True))
    assert (
        code(decide_next_replacement_action(look(stopped, shard_placement=LEADS), GOAL)) == "messages_at_risk"
    )


@pytest.mark.parametrize(
    "claim, expected",
    [(OLD, True), (GOING, True), (GUARDED, True), (replace(OLD, terminating=True), False), (None, False)],
)
def test_only_our_finalizers_keep_a_member_stopped(claim: Pvc | None, expected: bool) -> None:
    assert message_shards.can_keep_member_stopped(member(1, None, claim=claim)) == expected


def test_the_refusal_says_when_an_intact_volume_cannot_be_repaired() -> None:
    observation = looks.look(content_comparisons={1: RecordComparison(9, missing=1)}).observation
    for m in observation.members[:2]:
        (reason,) = message_shards.check_message_loss(MessageLoss((m.ordinal,), ("a",)), m, observation, GOAL)
        assert (message_shards.NO_REPAIR_MESSAGE in reason.message) == (m.ordinal == 1)


def test_the_confirmation_is_a_list_of_pod_names() -> None:
    job = ModuleContext({"name": "pc", "discard_messages": ["pc-4", " pc-5", ""]}, False)
    assert parse_discard_messages_option(job) == {4, 5}


@pytest.mark.parametrize("typed", ["true", "pc", "1", "other-1", "pc-01", "pc--1"])
def test_anything_else_confirms_nothing(typed: str) -> None:
    with pytest.raises(BadInput) as raised:
        parse_discard_messages_option(ModuleContext({"name": "pc", "discard_messages": [typed]}, False))
    assert raised.value.reason == "not_confirmed"
