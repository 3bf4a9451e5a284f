# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A record of a later release is reported as newer, and not as damaged."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.journal import (
    JournalSigner,
)

from ..contract import CONTRACT_SET

NEWER = '{"version": 2, "unknown": true}'


def test_restore_journal_of_a_later_release_is_rejected_as_format_newer():
    with pytest.raises(Refused) as caught:
        JournalSigner("ns", "pc").read_and_verify_journal({"data": {"journal.json": NEWER}})
    assert caught.value.reason == "format_newer"


@pytest.mark.parametrize("key", ["asleep", "scaling", "fenced", "replacing", "claims"])
def test_state_annotation_of_a_later_release_is_rejected_as_format_newer(key):
    metadata = {"name": "pc", "annotations": {names.KEY_PREFIX + key: NEWER}}
    with pytest.raises(Refused) as caught:
        names.choose_profile({**CONTRACT_SET, "metadata": metadata}, "auto")
    assert caught.value.reason == "format_newer"
