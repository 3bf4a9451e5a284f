# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the members' pods return after a power loss. ``tests/real`` measures what the real server loses."""

import pytest

from tests.integration.log_hold.support import assert_members_complete
from tests.integration.support.cluster import NAME, XFS, kubectl
from tests.integration.support.members import unplanned

pytestmark = pytest.mark.long

PODS = [f"{NAME}-{ordinal}" for ordinal in (1, 2, 3)]
CHECK_LINE = "the raft log is compared"


def read_log(members, pod):
    return kubectl("logs", pod, "-n", members.namespace)


def test_leader_waits_for_later_pods_after_a_power_loss_but_not_after_an_eviction(members):
    members.play_successfully("deploy", **XFS)
    members.write_key("saved", "value")
    with unplanned.cut_power(members, *PODS):
        pass
    assert all(CHECK_LINE in read_log(members, pod) for pod in PODS)
    assert "waiting for member 3, which may have a longer log" in read_log(members, PODS[0])
    assert_members_complete(members)
    assert members.list_values(3, "saved") == ["value"]

    unplanned.evict(members, PODS[2])
    assert CHECK_LINE not in read_log(members, PODS[2])
