# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrade RobustMQ 0.4 at three write rates. No member may lose a record."""

from __future__ import annotations

import os

import pytest

from tests.integration.support.playbooks.upgrade_runs import read_member_versions
from tests.real.support.flood import WriteFlood
from tests.real.support.members import RealCluster
from tests.real.support.missing_records import count_missing_values, repair_incomplete_members

from .conftest import RecordFigure

ROUNDS = int(os.environ.get("ROUNDS", "10"))
TOO_FAST_RATE = 250  # writes a second; on a busy machine no writer reaches this rate
RATES = (50, 200, None)  # writes a second; None: as many as the server accepts


@pytest.fixture(scope="module")
def deploy_variables() -> dict[str, object]:
    return {"pc_log_hold": False}


def upgrade(cluster: RealCluster, image: str) -> list[str]:
    """Upgrade, and return the reason code if the run stopped."""
    variables = {"pc_image": image, "pc_allow_downgrade": True, "pc_wait_patience": 3}
    run = cluster.play("upgrade", **variables)
    return [run.failure()["reason"]] if run.exit_code else []


@pytest.mark.parametrize("number", range(ROUNDS))
def test_upgrade_under_fast_writers_loses_no_record(
    members: RealCluster, number: int, row: RecordFigure
) -> None:
    members.server.skip_unless_profile("v0_4", "its snapshots contain all records")
    rate = RATES[-1 - number % len(RATES)]
    image = members.server.image if number % 2 else members.server.next

    members.wait_until_healthy()
    with WriteFlood(members, f"rate{number}-", writers=16, max_rate=rate) as flood:
        stop_reasons = upgrade(members, image)
    missing = count_missing_values(members, flood)
    row(
        f"{rate or 'all'} a second",
        f"{flood.rate:.0f} with the stops; stopped by {stop_reasons}; missing: {missing}",
    )

    try:
        reasons = members.probe_health()["reasons"]
        assert {each["member"] for each in reasons if each["code"] == "content_missing"} == set(missing)
        assert missing == {}
        assert set(stop_reasons) <= {"log_window"}
        assert flood.rate < TOO_FAST_RATE or stop_reasons[:1] == ["log_window"], (
            "fast writers did not stop the upgrade"
        )
    finally:
        repair_incomplete_members(members)  # so that a loss does not also fail the next round

    assert not upgrade(members, image)  # finishes an upgrade that the write rate has stopped
    assert set(read_member_versions(members)) == {image} and count_missing_values(members, flood) == {}
    row("missing at the end", f"0 of {len(flood.acknowledged)}")
