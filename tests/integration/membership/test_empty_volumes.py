# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member starts on an empty volume only if a playbook has asked for that."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.volume_guard import list_permitted_pods, wait_until_blocked
from tests.integration.support.playbooks.killed_runs import rerun_until_complete, run_until_killed
from tests.real.support.members import QUICK_VARIABLES, RealCluster
from tests.real.support.missing_records import list_followers
from tests.real.support.servers import REFERENCE_SERVER
from tests.support.messages import mentions

from .support import (
    KILLED_RUN_OPTIONS,
    REAL_SERVER,
    assert_member_count,
    deploy_generation,
    list_pod_restarts,
    list_pv_names,
    open_runbook,
    read_pv_name,
)

pytestmark = pytest.mark.long


def delete_pvcs_and_pods(members, *ordinals):
    pods = [f"{NAME}-{ordinal}" for ordinal in ordinals]
    kubectl("delete", "pvc", *(f"data-{pod}" for pod in pods), "--wait=false", "-n", members.namespace)
    kubectl("delete", "pod", *pods, "-n", members.namespace)


def assert_status_names_the_empty_volume(members, ordinal):
    wait_until_blocked(members, ordinal)
    cause = wait_until(
        lambda: members.probe_health()["reasons"][0], lambda reason: reason["code"] == "volume_empty"
    )
    assert cause["member"] == ordinal and mentions(cause["next"], "recover")


def assert_marker_is_kept(members):
    assert_member_count(members, len(members.ordinals))
    assert all(members.list_values(ordinal, "marker") == ["kept"] for ordinal in members.ordinals)
    assert not list_permitted_pods(members)


def test_member_on_an_empty_volume_stays_down_until_recover_gives_it_data(cluster, tmp_path):
    members = deploy_generation(cluster, "v0_4")
    runbook, volumes = open_runbook(members, tmp_path), list_pv_names(members)
    assert not list_permitted_pods(members)
    members.write_key("marker", "kept")

    # One PVC is deleted. The member gets its volume back, and the others keep running.
    others = list_pod_restarts(members)[::2]
    delete_pvcs_and_pods(members, 2)
    assert_status_names_the_empty_volume(members, 2)
    assert members.play("deploy", pc_wait_patience=5).failure()["reason"] == "volume_empty"
    runbook.run("deleted-pvc")
    assert list_pv_names(members) == volumes and list_pod_restarts(members)[::2] == others
    assert_marker_is_kept(members)

    # All PVCs are deleted.
    delete_pvcs_and_pods(members, *members.ordinals)
    assert_status_names_the_empty_volume(members, 1)
    assert not members.get("statefulset", NAME)["status"].get("readyReplicas")
    rerun_until_complete(members, "pc_recover", confirm=NAME, **KILLED_RUN_OPTIONS)
    assert list_pv_names(members) == volumes
    assert_marker_is_kept(members)

    # A volume loses its files.
    ordinal = list_followers(members)[-1]
    faults.restart_with_changed_data(members, ordinal, faults.wipe_directory)
    assert_status_names_the_empty_volume(members, ordinal)
    runbook.run("deleted-pvc", pc_gather=True)
    assert read_pv_name(members, ordinal) not in volumes
    assert_marker_is_kept(members)


def test_permit_of_a_killed_run_covers_no_other_volume_and_is_withdrawn_by_the_next_run(cluster):
    members = deploy_generation(cluster, "v0_4")
    members.write_key("marker", "kept")
    options = {"ordinal": 3, "discard": f"{NAME}-3", "fill": "join", **KILLED_RUN_OPTIONS}
    writes = []
    while not list_permitted_pods(members):
        writes.append(run_until_killed(members, "pc_replace_member", writes, **options))
        assert writes[-1], f"the replacement ended without a permit: {writes}"
    assert list_permitted_pods(members) == [f"{NAME}-3"]

    # The member joins while no playbook runs, and then loses its volume again.
    wait_until(lambda: all(3 in voters for voters in members.read_voters(1).values()), seconds=120)
    delete_pvcs_and_pods(members, 3)
    wait_until_blocked(members, 3)
    assert not list_permitted_pods(members)
    rerun_until_complete(members, "pc_replace_member", **options)
    assert_marker_is_kept(members)


def test_first_deployment_continues_after_its_pod_has_waited_for_a_permit(cluster):
    members = RealCluster.for_server(REAL_SERVER or REFERENCE_SERVER, cluster.namespace)
    members.server.skip_unless_profile("v0_4", "only RobustMQ 0.4 has the volume guard")
    cluster.ordinals = members.ordinals
    run = members.start_playbook("deploy", pc_image=members.server.image, **QUICK_VARIABLES)
    wait_until(lambda: f"{NAME}-2" in list_permitted_pods(members), seconds=180, pause=0.1)
    run.kill()
    wait_until(lambda: all(2 in voters for voters in members.read_voters(1).values()), seconds=120)
    members.scale(3)  # as if the run had been killed before the next permit
    wait_until_blocked(members, 3)

    members.play_successfully("deploy")
    assert_member_count(members, 3)
    assert not list_permitted_pods(members) and not any(count for _uid, count in list_pod_restarts(members))
