# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member is given a copy of another's volume on a real cluster, and whoever does it dies after each of its
writes: nobody ever starts on anything else, and the next run goes on.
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
from tests.phrases import Phrase

HOLD = "placement-center.robustmq.io/replacing"
LABEL = f"placement-center.robustmq.io/seed={NAME}"
COPY: Object = {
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
PAUSE = 0.1  # seconds between two writes: a copy may be so old that more would be missing from the log


def meta(cluster: Cluster, ordinal: int) -> Object:
    """Of a member's claim; empty where it has none."""
    return t.cast(Object, find_member_pvc(cluster, ordinal).get("metadata", {}))


@pytest.mark.long
def test_an_isolated_member_and_a_leader_get_volume_copies_without_lost_writes(cluster: Cluster) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]  # whose snapshots bring nothing
    cluster.ordinals = (1, 2, 3)
    run = cluster.play("deploy", pc_profile=cluster.profile, pc_image=image)
    assert run.exit_code == 0, run.output
    check_isolated_member_stops_before_the_copy(cluster)
    check_leader_replacement_resumes_after_every_write(cluster)


def check_isolated_member_stops_before_the_copy(cluster: Cluster) -> None:
    """Its process runs, and would acknowledge writes again with the vote that the copy has too."""
    with Writer(cluster, PAUSE) as writer, isolate_members(cluster, 3):
        run = run_replace(cluster, 3, pc_fill="seed", pc_discard=f"{NAME}-3", **UNFROZEN_SNAPSHOTS)
    assert run.exit_code == 0, run.output
    assert run.output.index(Phrase.POD_STOPPED) < run.output.index(Phrase.GETS_COPY)
    assert writer.acknowledged and writer.find_lost_writes() == []


def check_leader_replacement_resumes_after_every_write(cluster: Cluster) -> None:
    """The member leads. Its own vote must not be in the copy, or it would lead on in a term in which others
    have written since.
    """
    member = find_roles(poll_until_healthy(cluster, request_timeout=5)).leader
    name, old = f"{NAME}-{member}", meta(cluster, member)["uid"]
    others = [read_pod_uid(cluster, o) for o in cluster.ordinals if o != member]
    died: list[str] = []
    with Writer(cluster, PAUSE) as writer:
        while True:
            given_up = meta(cluster, member).get("uid") not in (None, old)
            write = run_replace_until_killed(cluster, member, died, discard="" if given_up else name, **COPY)
            if not write:
                break
            print(f"killed after {write}", flush=True)
            died.append(write)
            assert set(list_unready_members(cluster)) <= {name}, "the others serve"
    assert {write.partition(":")[0] for write in died} >= ACTIONS

    wanted = {"profile": cluster.profile, "request_timeout": 5, "content": "full"}
    found = wait_until(lambda: probe_health(cluster.namespace, **wanted), lambda said: bool(said["healthy"]))
    assert [m["content"]["missing"] for m in found["members"]] == [0, 0, 0], found["members"]
    assert find_roles(found).leader != member
    assert [read_pod_uid(cluster, o) for o in cluster.ordinals if o != member] == others, (
        "nobody else was touched"
    )

    mine = meta(cluster, member)
    assert mine["uid"] != old and "deletionTimestamp" not in mine and HOLD not in mine.get("finalizers", [])
    left = kubectl("get", "pvc,pod,volumesnapshot", "-n", cluster.namespace, "-l", LABEL, "-o", "name")
    assert (read_replace_phase(cluster), left) == ("done", ""), "nothing is left of the copy's making"
    assert writer.acknowledged and writer.find_lost_writes() == []
