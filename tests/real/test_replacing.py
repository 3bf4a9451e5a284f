# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member of a real server gets a new volume in one attempt, and only its old volume is retained."""

from __future__ import annotations

import time

import pytest

from tests.integration.support.cluster import NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.restore_runs import read_all_pvs
from tests.real.support.members import RealCluster
from tests.support.phrases import Phrase

from .conftest import RecordFigure

VALUE_COUNT = 50


def list_cluster_pv_names(cluster: RealCluster) -> set[str]:
    """Return the names of all PersistentVolumes that are, or were, bound to a PVC of this cluster."""
    return {
        name
        for name, volume in read_all_pvs().items()
        if volume["spec"].get("claimRef", {}).get("namespace") == cluster.namespace
    }


@pytest.mark.core
def test_replace_member_finishes_in_one_attempt_and_retains_only_the_old_volume(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    """The cluster is new and gets no writes meanwhile. The tests of missing records cover older clusters."""
    fresh_cluster.play_successfully("deploy")
    fresh_cluster.wait_until_healthy()
    for number in range(VALUE_COUNT):
        fresh_cluster.write_key(f"w{number}", str(number))
    leaders = set(fresh_cluster.wait_for_leaders().values())
    victim = max(set(fresh_cluster.ordinals) - leaders)
    volumes_before, old_volume = (
        list_cluster_pv_names(fresh_cluster),
        fresh_cluster.get("pvc", f"data-{NAME}-{victim}")["spec"]["volumeName"],
    )
    started_at = time.monotonic()
    run = fresh_cluster.play_successfully(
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
        f"{time.monotonic() - started_at:.1f} s, {rounds} round,"
        f" {len(list_cluster_pv_names(fresh_cluster) - volumes_before)} new volume",
    )
    fresh_cluster.wait_until_healthy()
    result = run.last_result("pc_replace_member")
    assert result["state"] == "done" and [kept["volume"] for kept in result["kept"]] == [old_volume]
    assert rounds == 1 and len(list_cluster_pv_names(fresh_cluster) - volumes_before) == 1
    assert fresh_cluster.get("pvc", f"data-{NAME}-{victim}")["spec"]["volumeName"] != old_volume
    assert set(map(tuple, fresh_cluster.read_voters(victim).values())) == {(1, 2, 3)}
    expected = {str(number) for number in range(VALUE_COUNT)}
    wait_until(lambda: expected - set(fresh_cluster.list_values(victim)), lambda missing: not missing, 30)
