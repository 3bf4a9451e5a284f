# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member gets a copy of another member's volume, and the run is killed after each of its API writes.

The member never starts on any other volume, and the next run continues the replacement.
"""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import isolate_members
from tests.integration.support.playbooks.backup_runs import UNFROZEN_SNAPSHOTS
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.health_cases import find_roles, poll_until_healthy
from tests.integration.support.playbooks.killed_runs import run_replace_until_killed
from tests.integration.support.playbooks.replace_runs import find_member_pvc, read_replace_phase, run_replace
from tests.integration.support.playbooks.upgrade_runs import list_unready_members, read_pod_uid
from tests.support.phrases import Phrase

FINALIZER = "placement-center.robustmq.io/replacing"
SEED_LABEL = f"placement-center.robustmq.io/seed={NAME}"
COPY_OPTIONS: Object = {
    "fill": "seed",
    "snapshot_class": UNFROZEN_SNAPSHOTS["pc_snapshot_class"],
    "stable_seconds": 1,
    "step_timeout": 120,
}
ACTIONS = {
    *("SaveReplacementRecord held", "AddFinalizer", "DeleteMemberPvc", "StopMember", "CopyVolume"),
    *(
        "ReserveClonedVolume",
        "RemoveFinalizer",
        "SaveReplacementRecord released",
        "SaveReplacementRecord done",
    ),
}
# The time between two writes. At a higher rate, the raft log could lose the entries that follow the copy.
WRITE_INTERVAL_SECONDS = 0.1


def read_pvc_metadata(cluster: Cluster, ordinal: int) -> Object:
    """Return the metadata of a member's PVC; empty if the PVC does not exist."""
    return t.cast(Object, find_member_pvc(cluster, ordinal).get("metadata", {}))


@pytest.mark.long
def test_replacing_an_isolated_member_or_the_leader_with_a_volume_copy_loses_no_write(
    cluster: Cluster,
) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]  # its raft snapshots contain no records
    cluster.ordinals = (1, 2, 3)
    run = cluster.play("deploy", pc_profile=cluster.profile, pc_image=image)
    assert run.exit_code == 0, run.output
    check_isolated_member_stops_before_the_copy(cluster)
    check_leader_replacement_resumes_after_every_write(cluster)


def check_isolated_member_stops_before_the_copy(cluster: Cluster) -> None:
    """The isolated process still runs, and could acknowledge writes with the same vote as the copy."""
    with Writer(cluster, WRITE_INTERVAL_SECONDS) as writer, isolate_members(cluster, 3):
        run = run_replace(cluster, 3, pc_fill="seed", pc_discard=f"{NAME}-3", **UNFROZEN_SNAPSHOTS)
    assert run.exit_code == 0, run.output
    assert run.output.index(Phrase.POD_STOPPED) < run.output.index(Phrase.GETS_COPY)
    assert writer.acknowledged and writer.find_lost_writes() == []


def check_leader_replacement_resumes_after_every_write(cluster: Cluster) -> None:
    """Replace the leader's volume.

    The copy must not contain the leader's own vote. Otherwise the member would continue to lead in a term in
    which other members have written since.
    """
    member = find_roles(poll_until_healthy(cluster, request_timeout=5)).leader
    pod_name, old_uid = f"{NAME}-{member}", read_pvc_metadata(cluster, member)["uid"]
    other_pod_uids = [read_pod_uid(cluster, o) for o in cluster.ordinals if o != member]
    kill_points: list[str] = []
    with Writer(cluster, WRITE_INTERVAL_SECONDS) as writer:
        while True:
            has_new_pvc = read_pvc_metadata(cluster, member).get("uid") not in (None, old_uid)
            write = run_replace_until_killed(
                cluster, member, kill_points, discard="" if has_new_pvc else pod_name, **COPY_OPTIONS
            )
            if not write:
                break
            print(f"killed after {write}", flush=True)
            kill_points.append(write)
            assert set(list_unready_members(cluster)) <= {pod_name}, "the other members must stay Ready"
    assert {write.partition(":")[0] for write in kill_points} >= ACTIONS

    options = {"profile": cluster.profile, "request_timeout": 5, "content": "full"}
    health = wait_until(
        lambda: probe_health(cluster.namespace, **options), lambda result: bool(result["healthy"])
    )
    assert [m["content"]["missing"] for m in health["members"]] == [0, 0, 0], health["members"]
    assert find_roles(health).leader != member
    assert [read_pod_uid(cluster, o) for o in cluster.ordinals if o != member] == other_pod_uids, (
        "no other pod may be recreated"
    )

    metadata = read_pvc_metadata(cluster, member)
    assert (
        metadata["uid"] != old_uid
        and "deletionTimestamp" not in metadata
        and FINALIZER not in metadata.get("finalizers", [])
    )
    leftovers = kubectl(
        "get", "pvc,pod,volumesnapshot", "-n", cluster.namespace, "-l", SEED_LABEL, "-o", "name"
    )
    assert (read_replace_phase(cluster), leftovers) == ("done", ""), "no temporary object may remain"
    assert writer.acknowledged and writer.find_lost_writes() == []
