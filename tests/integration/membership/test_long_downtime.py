# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that has missed more writes than the raft log keeps is replaced while clients keep writing."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members import faults
from tests.real.support.flood import WriteFlood
from tests.real.support.missing_records import WRITES_TO_FORCE_SNAPSHOT, count_missing_values, list_followers
from tests.support.phrases import Phrase

from .support import deploy_generation, run_successfully


@pytest.mark.long
def test_replace_member_copies_the_volume_again_if_a_raft_snapshot_leaves_the_member_missing_records(
    cluster: Cluster,
) -> None:
    members = deploy_generation(cluster, "v0_4", pc_log_hold=False)
    lost = list_followers(members)[0]
    faults.restart_with_changed_data(members, lost, faults.corrupt_files)
    with WriteFlood(members, "before") as earlier_writes:
        earlier_writes.wait_for_count(WRITES_TO_FORCE_SNAPSHOT)

    # The leader takes a raft snapshot every 100 entries, so one is newer than the copy.
    with WriteFlood(members, "during", max_rate=20) as concurrent_writes:
        pod = f"{NAME}-{lost}"
        run = run_successfully(
            members, "replace_member", pc_ordinal=lost, pc_discard=pod, pc_discard_messages=pod
        )

    assert Phrase.RETRIES_FOR_RECORDS in run.output
    assert (
        count_missing_values(members, earlier_writes)
        == count_missing_values(members, concurrent_writes)
        == {}
    )
