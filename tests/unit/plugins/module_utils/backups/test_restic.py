# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restic snapshot ID from a Job's output is passed to the next Job only if the ID is valid."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Callable, Sequence

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import restic
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.manifests import CopySource
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import (
    JobResult,
    JobRunner,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import (
    DataMoverConfig,
    DataMoverTask,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import BackupRef
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import Location

REF = BackupRef("ns", "pc", "20261125-070501-4f3a")
FULL_ID, SHORT_ID = "3d" * 32, "3dd8abc9"
INVALID_IDS = ["", "--repo=/elsewhere", "latest", FULL_ID.upper(), f"{FULL_ID}\n", f"{SHORT_ID}:/", None, 7]


class FakeJobRunner:
    """A fake Job runner that returns the same log for every task."""

    kube = None
    mover = DataMoverConfig("ns", {}, {}, {"restic": "restic:1"}, repository="s3:x")

    def __init__(self, log: object) -> None:
        self.output = json.dumps(log)
        self.args: list[str] = []

    def run_or_raise(
        self, task: DataMoverTask, _format_progress: Callable[[str], str] | None = None
    ) -> JobResult:
        self.args += task.args
        return JobResult(0, self.output)

    def run_steps_or_raise(self, tasks: Sequence[DataMoverTask], _format_progress=None) -> list[str]:
        self.args += (arg for task in tasks for arg in task.args)
        return [self.output if task.program == "restic" else "[\n]" for task in tasks]

    def log(self, _line: str) -> None:
        pass


@pytest.mark.parametrize("snapshot_id", INVALID_IDS, ids=repr)
def test_invalid_restic_snapshot_id_is_never_passed_to_forget_dump_or_restore(snapshot_id: object) -> None:
    tags = ["pc-data", "pc-manifest", f"pc-id={REF.id}"]
    runner = FakeJobRunner([{"id": snapshot_id, "tags": tags, "time": "2026-11-25T07:05:01Z"}])
    with pytest.raises(Refused):
        list(restic.delete_backups(t.cast(JobRunner, runner), REF, "2026-11-26T00:00:00Z", [{"id": REF.id}]))
    with pytest.raises(Refused):
        restic.list_stored_backups(t.cast(t.Any, None), REF, t.cast(JobRunner, runner))
    assert "forget" not in runner.args and "dump" not in runner.args

    with pytest.raises(Refused):
        restic.restore_into_pvc(
            t.cast(JobRunner, runner), REF, Location(snapshot=snapshot_id), "fill", "claim", None
        )
    summary_runner = FakeJobRunner(
        {"message_type": "summary", "total_files_processed": 0, "snapshot_id": snapshot_id}
    )
    with pytest.raises(Refused):
        restic.store_copy(t.cast(JobRunner, summary_runner), REF, CopySource("claim", "host"))


@pytest.mark.parametrize("snapshot_id", [FULL_ID, SHORT_ID], ids=["full", "short"])
def test_full_or_short_restic_snapshot_id_is_passed_to_the_restore_job(snapshot_id: str) -> None:
    summary_runner = FakeJobRunner(
        {"message_type": "summary", "total_files_processed": 0, "snapshot_id": snapshot_id}
    )
    location = restic.store_copy(t.cast(JobRunner, summary_runner), REF, CopySource("claim", "host")).location
    restic.restore_into_pvc(t.cast(JobRunner, summary_runner), REF, location, "fill", "claim", None)
    assert f"{snapshot_id}:/data" in summary_runner.args
