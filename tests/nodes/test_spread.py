# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where members and their volumes come to stand."""

from __future__ import annotations

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl
from tests.integration.support.playbooks import backup_runs, restore_runs
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.messages import mentions
from tests.phrases import Phrase

from .support import SPARE_NODE, expect_no_lost_writes, read_member_nodes, run_status, run_successfully


def rules(cluster: Cluster) -> dict[str, str]:
    """Hostname and zone -> how strictly members are spread over them."""
    found = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["topologySpreadConstraints"]
    return {each["topologyKey"].rpartition("/")[2]: each["whenUnsatisfiable"] for each in found}


def test_a_new_node_changes_no_template_and_is_told(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    assert rules(cluster) == {"hostname": "ScheduleAnyway", "zone": "ScheduleAnyway"}
    assert set(read_member_nodes(cluster).values()) == {"node-1", "node-2", "node-3"}

    kubectl("uncordon", SPARE_NODE)
    again = cluster.play("deploy")
    assert (again.exit_code, again.changed) == (0, 0), again.output
    screen = run_status(cluster, pc_what_if="node-1,zone-b,zone-c")
    assert "spread_possible" in screen and "policies_unenforced" not in screen
    assert screen.count(Phrase.WRITES_CONTINUE) == screen.count(Phrase.NEEDS_ANOTHER_NODE) == 2
    assert Phrase.NEEDS_ELECTION in screen
    assert any(mentions(line, "node-1", Phrase.CAN_MOVE_TO + SPARE_NODE) for line in screen.splitlines())

    deploy_cluster(cluster, pc_spread="DoNotSchedule")
    assert rules(cluster) == {"hostname": "DoNotSchedule", "zone": "ScheduleAnyway"}


def test_after_a_total_loss_volumes_are_in_three_zones_again(cluster: Cluster) -> None:
    kubectl("uncordon", SPARE_NODE)
    deploy_cluster(cluster)
    assert rules(cluster) == {"hostname": "DoNotSchedule", "zone": "ScheduleAnyway"}
    backup = backup_runs.create_backup(cluster)["id"]
    restore_runs.destroy_members_and_data(cluster)
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace)

    run = restore_runs.run_restore(cluster, backup)
    assert run.exit_code == 0, run.output
    assert "voters_together" not in run_status(cluster)


def test_a_member_is_copied_while_its_source_is_held_on_every_node(cluster: Cluster) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    deploy_cluster(cluster, pc_profile=cluster.profile, pc_image=image)
    before = read_member_nodes(cluster)
    with expect_no_lost_writes(cluster, max_unready=2):
        run = run_successfully(
            cluster,
            "replace_member",
            pc_ordinal=3,
            pc_discard=f"{NAME}-3",
            pc_fill="seed",
            pc_pause_writes=60,
        )
    assert "pause" in {each["step"] for each in run.last_result("pc_replace_member")["plan"]}
    assert read_member_nodes(cluster) == before
