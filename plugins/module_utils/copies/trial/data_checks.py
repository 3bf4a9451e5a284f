# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrades a test cluster and rolls it back, and checks its data after each step.

No agent runs here, so a failure is the server's own.
"""

from __future__ import annotations

from ...cluster.broker_names import BROKER_ID
from ...cluster.image_facts import ROLLBACK, UPGRADE
from . import samples
from .servers import MEMBER_IDS, CheckFailed, Servers, TrialBlocked

# The third member keeps the old image, and so follows a new leader.
LEADER, FOLLOWER = MEMBER_IDS[:2]


def find_failures(servers: Servers, old_image: str, new_image: str) -> dict[str, str]:
    """Return what went wrong in the upgrade or in the rollback; empty if both work."""
    try:
        for node_id in (*MEMBER_IDS, BROKER_ID):
            servers.add(node_id, old_image)
            servers.wait_until_started(node_id)
        first = samples.store(servers)
        samples.check_records(servers, first)
    except CheckFailed as error:
        raise TrialBlocked(f"With the running image, {error}") from error

    check, step = UPGRADE, ""
    try:
        for node_id, role in ((FOLLOWER, "a follower"), (LEADER, "the leader"), (BROKER_ID, "the broker")):
            step = f"the upgrade of {role}"
            servers.switch_image(new_image, node_id)
            servers.wait_until_started(node_id)
            if node_id == BROKER_ID:
                samples.check_messages(servers, first)
            else:
                samples.check_records(servers, first)
            latest = samples.store(servers)
            samples.check_records(servers, latest)

        check, step = ROLLBACK, "the return to the earlier image"
        servers.switch_image(old_image, FOLLOWER, LEADER, BROKER_ID)
        servers.wait_until_started(FOLLOWER, LEADER, BROKER_ID)
        for sample in (first, latest):
            samples.check_records(servers, sample)
        samples.check_messages(servers, latest)
    except CheckFailed as error:
        return {check: f"after {step}, {error}"}
    return {}
