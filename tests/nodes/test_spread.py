# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where members and their volumes come to stand."""

from __future__ import annotations

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl
from tests.integration.support.playbooks import backup_runs, restore_runs
from tests.integration.support.playbooks.upgrade_runs import (
    deployed,
)
from tests.messages import mentions
from tests.phrases import Phrase

from .support import (
    SPARE,
    nothing_lost,
    passes,
    places,
    status,
)


def rules(cluster: Cluster) -> dict[str, str]:
    """Hostname and zone -> how strictly members are spread over them."""
    found = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["topologySpreadConstraints"]
    return {each["topologyKey"].rpartition("/")[2]: each["whenUnsatisfiable"] for each in found}


def test_a_new_node_changes_no_template_and_is_told(cluster: Cluster) -> None:
    deployed(cluster)
    assert rules(cluster) == {"hostname": "ScheduleAnyway", "zone": "ScheduleAnyway"}
    assert set(places(cluster).values()) == {"node-1", "node-2", "node-3"}

    kubectl("uncordon", SPARE)
    again = cluster.play("deploy")
    assert (again.code, again.changed) == (0, 0), again.screen
    screen = status(cluster, pc_what_if="node-1,zone-b,zone-c")
    assert "spread_possible" in screen and "policies_unenforced" not in screen
    assert screen.count(Phrase.WRITES_CONTINUE) == screen.count(Phrase.NEEDS_NEW_VOLUME) == 2
    assert Phrase.NEEDS_ELECTION in screen
    assert any(mentions(line, "node-1", Phrase.CAN_MOVE_TO + SPARE) for line in screen.splitlines())

    deployed(cluster, pc_spread="DoNotSchedule")
    assert rules(cluster) == {"hostname": "DoNotSchedule", "zone": "ScheduleAnyway"}


def test_after_a_total_loss_volumes_are_in_three_zones_again(cluster: Cluster) -> None:
    kubectl("uncordon", SPARE)
    deployed(cluster)
    assert rules(cluster) == {"hostname": "DoNotSchedule", "zone": "ScheduleAnyway"}
    backup = backup_runs.made(cluster)["id"]
    restore_runs.destroyed(cluster)
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace)

    run = restore_runs.restore(cluster, backup)
    assert run.code == 0, run.screen
    assert "voters_together" not in status(cluster)


def test_a_member_is_copied_while_its_source_is_held_on_every_node(cluster: Cluster) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    deployed(cluster, pc_profile=cluster.profile, pc_image=image)
    before = places(cluster)
    with nothing_lost(cluster, away=2):
        run = passes(
            cluster,
            "replace_member",
            pc_ordinal=3,
            pc_discard=f"{NAME}-3",
            pc_fill="seed",
            pc_pause_writes=60,
        )
    assert "pause" in {each["step"] for each in run.last("pc_replace_member")["plan"]}
    assert places(cluster) == before
