# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrade many clusters from one inventory in waves, which stop after a failure.

The summary at the end has one line for each cluster.

`make bench` measures what 25 clusters cost.
"""

from __future__ import annotations

import pathlib
from collections.abc import Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.fleet import NOT_REACHED

from tests.integration.support.cluster import Object
from tests.integration.support.playbooks.fleet_runs import TINY_CLUSTER_VARIABLES, Fleet
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX

CLUSTER_COUNT = 4  # waves of one, two and one


@pytest.fixture
def fleet(tmp_path: pathlib.Path) -> Iterator[Fleet]:
    new_fleet = Fleet(tmp_path, CLUSTER_COUNT)
    yield new_fleet
    new_fleet.remove()


@pytest.mark.long
def test_fleet_upgrade_runs_in_waves_and_starts_no_wave_after_a_cluster_fails(fleet: Fleet) -> None:
    for playbook, variables in (("deploy", TINY_CLUSTER_VARIABLES), ("status", {})):
        code, lines, _seconds = fleet.play(playbook, **variables)
        assert code == 0 and lines[0].startswith(f"{CLUSTER_COUNT} of {CLUSTER_COUNT}"), lines
    broken_name, started_names = "c03", {"c01", "c02", "c03"}
    upgrade_variables: Object = {
        "pc_stable_seconds": 1,
        "pc_wait_patience": 5,
        "pc_step_timeout": 120,
        "pc_serial": [1, 2, "100%"],
    }
    fleet.write_inventory(
        {
            name: {"pc_image": IMAGE_PREFIX + ("0.4.2-exit-at-start" if name == broken_name else "0.4.0")}
            for name in fleet.clusters
        }
    )
    code, lines, _seconds = fleet.play("upgrade", **upgrade_variables)
    assert code == 2 and lines[1].startswith(f"{broken_name}  pod_crashing"), lines
    assert [line.split()[0] for line in lines if NOT_REACHED in line] == sorted(
        fleet.clusters.keys() - started_names
    ), lines
    versions = fleet.read_versions()
    assert all(versions[name] == {"0.4.0"} for name in started_names - {broken_name}) and versions[
        broken_name
    ] == {
        "0.3.0",
        "0.4.2-exit-at-start",
    }, versions
    assert all(versions[name] == {"0.3.0"} for name in fleet.clusters.keys() - started_names), versions
    assert fleet.play("rollback", broken_name, pc_stable_seconds=1, pc_wait_patience=5)[0] == 0
    fleet.write_inventory({name: {"pc_image": IMAGE_PREFIX + "0.4.0"} for name in fleet.clusters})
    code, lines, _seconds = fleet.play("upgrade", **{**upgrade_variables, "pc_serial": "50%"})
    assert code == 0 and set().union(*fleet.read_versions().values()) == {"0.4.0"}, lines
