# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How members and their volumes are spread across nodes and zones."""

from __future__ import annotations

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl
from tests.integration.support.playbooks import backup_runs, restore_runs
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.support.messages import mentions
from tests.support.phrases import Phrase

from .support import SPARE_NODE, expect_no_lost_writes, read_member_nodes, run_status, run_successfully


def read_spread_constraints(cluster: Cluster) -> dict[str, str]:
    """Return ``whenUnsatisfiable`` of each topology spread constraint, keyed by "hostname" and "zone"."""
    constraints = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["topologySpreadConstraints"]
    return {each["topologyKey"].rpartition("/")[2]: each["whenUnsatisfiable"] for each in constraints}


def test_after_a_node_is_added_deploy_changes_nothing_and_status_suggests_a_hard_spread_constraint(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    assert read_spread_constraints(cluster) == {"hostname": "ScheduleAnyway", "zone": "ScheduleAnyway"}
    assert set(read_member_nodes(cluster).values()) == {"node-1", "node-2", "node-3"}

    kubectl("uncordon", SPARE_NODE)
    second_run = cluster.play("deploy")
    assert (second_run.exit_code, second_run.changed) == (0, 0), second_run.output
    report = run_status(cluster, pc_what_if="node-1,zone-b,zone-c")
    assert "spread_possible" in report and "policy_untested" not in report
    assert report.count(Phrase.WRITES_CONTINUE) == report.count(Phrase.NEEDS_ANOTHER_NODE) == 2
    assert Phrase.NEEDS_ELECTION in report
    assert any(mentions(line, "node-1", Phrase.CAN_MOVE_TO + SPARE_NODE) for line in report.splitlines())

    deploy_cluster(cluster, pc_spread="DoNotSchedule")
    assert read_spread_constraints(cluster) == {"hostname": "DoNotSchedule", "zone": "ScheduleAnyway"}


def test_restore_after_a_total_loss_spreads_the_volumes_across_three_zones_again(cluster: Cluster) -> None:
    kubectl("uncordon", SPARE_NODE)
    deploy_cluster(cluster)
    assert read_spread_constraints(cluster) == {"hostname": "DoNotSchedule", "zone": "ScheduleAnyway"}
    backup_id = backup_runs.create_backup(cluster)["id"]
    restore_runs.destroy_members_and_data(cluster)
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace)

    run = restore_runs.run_restore(cluster, backup_id)
    assert run.exit_code == 0, run.output
    assert "voters_together" not in run_status(cluster)
    assert read_spread_constraints(cluster) == {"hostname": "DoNotSchedule", "zone": "ScheduleAnyway"}


def test_replace_member_with_a_copy_on_several_nodes_keeps_every_member_on_its_node(
    cluster: Cluster,
) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    deploy_cluster(cluster, pc_profile=cluster.profile, pc_image=image)
    before = read_member_nodes(cluster)
    with expect_no_lost_writes(cluster):
        run = run_successfully(
            cluster,
            "replace_member",
            pc_ordinal=3,
            pc_discard=f"{NAME}-3",
            pc_fill="seed",
        )
    assert "copy" in {each["step"] for each in run.last_result("pc_replace_member")["plan"]}
    assert read_member_nodes(cluster) == before
