# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Many clusters from one inventory: waves that end after a failure, and one line for each cluster at the end.

`make bench` measures what 25 clusters cost.
"""

from __future__ import annotations

import pathlib
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.fleet import NOT_REACHED

from tests.integration.support.cluster import Object
from tests.integration.support.playbooks.fleet_runs import TINY_CLUSTER_VARIABLES, Fleet
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX

COUNT = 4  # waves of one, two and one


@pytest.fixture
def fleet(tmp_path: pathlib.Path) -> t.Iterator[Fleet]:
    made = Fleet(tmp_path, COUNT)
    yield made
    made.remove()


@pytest.mark.long
def test_a_fleet_is_updated_in_waves_and_no_wave_begins_after_a_cluster_that_holds(fleet: Fleet) -> None:
    for playbook, variables in (("deploy", TINY_CLUSTER_VARIABLES), ("status", {})):
        code, lines, _seconds = fleet.play(playbook, **variables)
        assert code == 0 and lines[0].startswith(f"{COUNT} of {COUNT}"), lines
    ill, wave = "c03", {"c01", "c02", "c03"}
    given: Object = {
        "pc_stable_seconds": 1,
        "pc_wait_patience": 5,
        "pc_step_timeout": 120,
        "pc_serial": [1, 2, "100%"],
    }
    fleet.write_inventory(
        {
            name: {"pc_image": IMAGE_PREFIX + ("0.4.2-exit-at-start" if name == ill else "0.4.0")}
            for name in fleet.clusters
        }
    )
    code, lines, _seconds = fleet.play("upgrade", **given)
    assert code == 2 and lines[1].startswith(f"{ill}  pod_crashing"), lines
    assert [line.split()[0] for line in lines if NOT_REACHED in line] == sorted(
        fleet.clusters.keys() - wave
    ), lines
    versions = fleet.read_versions()
    assert all(versions[name] == {"0.4.0"} for name in wave - {ill}) and versions[ill] == {
        "0.3.0",
        "0.4.2-exit-at-start",
    }, versions
    assert all(versions[name] == {"0.3.0"} for name in fleet.clusters.keys() - wave), versions
    assert fleet.play("rollback", ill, pc_stable_seconds=1, pc_wait_patience=5)[0] == 0
    fleet.write_inventory({name: {"pc_image": IMAGE_PREFIX + "0.4.0"} for name in fleet.clusters})
    code, lines, _seconds = fleet.play("upgrade", **{**given, "pc_serial": "50%"})
    assert code == 0 and set().union(*fleet.read_versions().values()) == {"0.4.0"}, lines
