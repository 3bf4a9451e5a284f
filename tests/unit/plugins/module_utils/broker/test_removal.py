# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice for a broker that cannot be unregistered."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker import members, removal
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import RegisteredBroker

from tests.support.messages import mentions


def test_broker_removal_is_rejected_when_the_broker_is_a_raft_member():
    spec = ClusterSpec("mq", "pc", 3, "", PROFILES["v0_4"])
    with pytest.raises(Refused) as caught:
        removal._check_stopped(members.Members(spec, {}, mqtt=None), RegisteredBroker(2, "pc-1"))
    assert mentions(str(caught.value), "broker-2")
    assert mentions(caught.value.hint, "pc_discard_messages")
