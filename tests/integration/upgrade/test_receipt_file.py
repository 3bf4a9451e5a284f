# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The receipt (operation record) of an upgrade is also a file on the controller.

The file matches the copy in the cluster, and only its owner can read it. The last ten files are kept.
"""

from __future__ import annotations

import json
import pathlib
import stat

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object

QUICK_UPGRADE: Object = {"pc_stable_seconds": 1, "pc_step_timeout": 90, "pc_allow_downgrade": True}


@pytest.mark.long
def test_upgrade_saves_its_receipt_as_a_private_file_and_keeps_the_last_ten(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    assert cluster.play("deploy").exit_code == 0
    cluster.env["XDG_STATE_HOME"] = str(tmp_path / "state")
    folder = tmp_path / "state/robustmq-placement-center/receipts" / cluster.namespace / NAME
    folder.mkdir(parents=True, mode=0o700)
    for day in range(10, 22):
        (folder / f"202501{day}T000000.000Z-update-a.json").write_text("{}")
    (folder / "notes.txt").write_text("mine")
    step = cluster.play(
        "upgrade", quick=False, pc_image="robustmq/placement-center:0.4.0", **QUICK_UPGRADE
    ).last_result("pc_partition_step")
    path = pathlib.Path(step["receipt_path"])
    assert path.parent == folder and stat.S_IMODE(path.stat().st_mode) == 0o600
    file_names = sorted(p.name for p in folder.iterdir())
    assert (
        len(file_names) == 11
        and file_names[-2:] == [path.name, "notes.txt"]
        and file_names[0].startswith("20250113")
    ), "the last ten receipts and the unrelated file must remain"
    stored = cluster.get("configmap", f"{NAME}-receipts")["data"]
    assert path.read_text() == stored[path.name] + "\n" and json.loads(path.read_text())["state"] == "done"
    second_result = cluster.play(
        "upgrade", quick=False, pc_image="robustmq/placement-center:0.4.0", **QUICK_UPGRADE
    ).last_result("pc_partition_step")
    assert second_result["receipt_path"] == "" and sorted(p.name for p in folder.iterdir()) == file_names, (
        "a run without changes must write no receipt"
    )
    rollback_result = cluster.play(
        "rollback", quick=False, pc_receipt_dest=str(tmp_path / "named"), **QUICK_UPGRADE
    ).last_result("pc_rollback")
    assert (
        pathlib.Path(rollback_result["receipt_path"]).parent == tmp_path / "named" / cluster.namespace / NAME
    )
    assert stat.S_IMODE((tmp_path / "named").stat().st_mode) == 0o700
    (tmp_path / "file").write_text("")
    config: Object = {"pc_config": {"raft": {"heartbeat_interval_ms": 150}}}
    unwritable_run = cluster.play("deploy", pc_receipt_dest=str(tmp_path / "file"), **config)
    unwritable_result = unwritable_run.last_result("pc_partition_step")
    assert unwritable_run.exit_code == 0 and unwritable_result["receipt_path"] == "", unwritable_run.output
    assert any("receipt_dest" in concern for concern in unwritable_result["receipt"]["concerns"]), (
        unwritable_result["receipt"]["concerns"]
    )
    assert cluster.run_module("pc_stage", env={"A": "b"})["changed"]
    disabled_result = cluster.run_module("pc_partition_step", to="all", stable_seconds=1, receipt_dest="")
    assert disabled_result["receipt_path"] == "" and disabled_result["receipt"]["concerns"] == []
