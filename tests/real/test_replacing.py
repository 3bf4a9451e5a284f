# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member of a real server gets a new volume: in one round, and with no more volumes set aside than the
one.
"""

from __future__ import annotations

import time

import pytest

from tests.integration.support.cluster import NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.restore_runs import read_all_pvs
from tests.phrases import Phrase
from tests.real.support.members import RealCluster

from .conftest import RecordFigure

VALUES = 50


def mine(cluster: RealCluster) -> set[str]:
    """Every volume that belongs, or has belonged, to a claim of this cluster."""
    return {
        name
        for name, v in read_all_pvs().items()
        if v["spec"].get("claimRef", {}).get("namespace") == cluster.namespace
    }


@pytest.mark.core
def test_a_replacement_ends_in_one_round_and_sets_one_volume_aside(
    fresh: RealCluster, row: RecordFigure
) -> None:
    """A young cluster that nobody writes to: what comes of it later is told by the stories of hollow
    members.
    """
    fresh.play_successfully("deploy")
    fresh.wait_until_healthy()
    for number in range(VALUES):
        fresh.write_key(f"w{number}", str(number))
    leaders = set(fresh.wait_for_leaders().values())
    victim = max(set(fresh.ordinals) - leaders)
    before, old = mine(fresh), fresh.get("pvc", f"data-{NAME}-{victim}")["spec"]["volumeName"]
    start = time.monotonic()
    run = fresh.play_successfully(
        "replace_member",
        quick=False,
        pc_ordinal=victim,
        pc_discard=f"{NAME}-{victim}",
        pc_stable_seconds=1,
        pc_step_timeout=240,
    )
    rounds = run.output.count(Phrase.PVC_SET_ASIDE)
    row(
        "replacement",
        f"{time.monotonic() - start:.1f} s, {rounds} round, {len(mine(fresh) - before)} new volume",
    )
    fresh.wait_until_healthy()
    result = run.last_result("pc_replace_member")
    assert result["state"] == "done" and [kept["volume"] for kept in result["kept"]] == [old]
    assert rounds == 1 and len(mine(fresh) - before) == 1
    assert fresh.get("pvc", f"data-{NAME}-{victim}")["spec"]["volumeName"] != old
    assert set(map(tuple, fresh.read_voters(victim).values())) == {(1, 2, 3)}
    wanted = {str(number) for number in range(VALUES)}
    wait_until(lambda: wanted - set(fresh.list_values(victim)), lambda lacking: not lacking, 30)
