# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that are emptied: by us, by somebody else, and by both at once."""

from __future__ import annotations

import time

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import until
from tests.integration.support.playbooks import backup_runs
from tests.integration.support.playbooks.upgrade_runs import (
    IMAGE,
    deployed,
    down,
    images,
    leading,
    moving,
    start,
)
from tests.messages import mentions
from tests.phrases import Phrase

from .support import (
    LOCAL,
    MOVING,
    SPARE,
    kubectl_drain,
    nothing_lost,
    passes,
    places,
    refused,
    status,
    taints,
)


def test_all_nodes_are_drained_in_a_row(cluster: Cluster) -> None:
    deployed(cluster, **MOVING)
    kubectl("uncordon", SPARE)
    for ordinal, node in reversed(places(cluster).items()):
        role = "leader" if leading(cluster, 0, 1, 2) == ordinal else "follower"
        with nothing_lost(cluster):
            began = time.monotonic()
            run = passes(cluster, "drain", pc_node=node, pc_cordon=True)
            print(f"{node}, of a {role}: {time.monotonic() - began:.1f} s")
        assert run.last("pc_restart")["free"] == [node] and node not in places(cluster).values()
        kubectl("uncordon", node)

    with nothing_lost(cluster):
        node, began = places(cluster)[2], time.monotonic()
        assert kubectl_drain(node).wait() == 0
        until(lambda: not down(cluster), pause=0.5)
        print(f"{node} by kubectl: {time.monotonic() - began:.1f} s")


def test_two_nodes_that_others_drain_at_once_lose_one_member_at_a_time(cluster: Cluster) -> None:
    deployed(cluster, **MOVING)
    first, second, last = places(cluster).values()
    with nothing_lost(cluster):
        assert [each.wait() for each in [kubectl_drain(first), kubectl_drain(second)]] == [0, 0]
    warning = ("voters_together", "0, 1, 2", last, Phrase.WRITES_STOP)
    assert any(mentions(line, *warning) for line in status(cluster).splitlines())
    assert refused(cluster, "drain", pc_node=last, pc_cordon=True) == "nowhere_to_go"


def test_a_cordon_in_the_middle_of_an_update_holds_it_before_that_member_goes(cluster: Cluster) -> None:
    deployed(cluster, **LOCAL)
    node = places(cluster)[0]
    with nothing_lost(cluster):
        run = start(cluster, "0.4.0", pc_step_timeout=25)
        moving(cluster, run, 2)
        kubectl("cordon", node)
        assert run.ends() != 0 and "nowhere_to_go" in run.screen, run.screen
        assert images(cluster)[0] == "0.3.0" and not down(cluster)
        assert "nowhere_to_go: member 0" in status(cluster)

        kubectl("uncordon", node)
        passes(cluster, "upgrade", pc_image=f"{IMAGE}0.4.0")


def test_a_second_drain_is_refused_and_cordons_nothing(cluster: Cluster) -> None:
    deployed(cluster, **MOVING)
    _leader, other, node = places(cluster).values()
    run = start(cluster, playbook="drain", pc_node=node, pc_cordon=True, pc_stable_seconds=25)
    run.until(lambda: down(cluster), "its member leaves")
    assert refused(cluster, "drain", pc_node=other, pc_cordon=True) == "operation_running"
    assert run.ends() == 0 and not taints(other), run.screen
    assert passes(cluster, "drain", pc_node=node).last("pc_restart")["reason"] == "node_without_member"


OPERATIONS: dict[str, Object] = {
    "upgrade": {"pc_image": f"{IMAGE}0.4.0"},
    "replace_member": {"pc_ordinal": 2, "pc_discard": f"{NAME}-2"},
    "backup": {**backup_runs.RESTIC, "pc_backup_source": "cold"},
    "expand": {"pc_storage_size": "2Gi"},
}


@pytest.mark.parametrize("playbook", OPERATIONS)
def test_an_operation_and_somebodys_drain_both_end_right(cluster: Cluster, playbook: str) -> None:
    deployed(cluster, **MOVING)
    backup_runs.claim(cluster, "repository", "1Gi", storageClassName="moving")
    backup_runs.secret(cluster, RESTIC_PASSWORD=backup_runs.PASSWORD)
    node = places(cluster)[1]

    def begun() -> bool:
        asked = {each["spec"]["resources"]["requests"]["storage"] for each in cluster.get("pvc")["items"]}
        return "2Gi" in asked or bool(down(cluster))

    with nothing_lost(cluster):
        run = start(cluster, playbook=playbook, **OPERATIONS[playbook])
        run.until(begun, "it has begun")
        drain = kubectl_drain(node)
        assert (run.ends(), drain.wait()) == (0, 0), run.screen
    assert node not in places(cluster).values()
