# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a Job prints as restic's id of a snapshot becomes an argument of the next Job only if it is one."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import restic
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.manifests import (
    BackupRef,
    CopySource,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import (
    JobResult,
    JobRunner,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import (
    DataMoverConfig,
    DataMoverTask,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused

REF = BackupRef("ns", "pc", "20261125-070501-4f3a")
WHOLE, SHORT = "3d" * 32, "3dd8abc9"
NO_IDS = ["", "--repo=/elsewhere", "latest", WHOLE.upper(), f"{WHOLE}\n", f"{SHORT}:/", None, 7]


class Says:
    """Runs every task with the same log."""

    kube = None
    mover = DataMoverConfig("ns", {}, {}, {"restic": "restic:1"}, repository="s3:x")

    def __init__(self, log: object) -> None:
        self.output = json.dumps(log)
        self.args: list[str] = []

    def run_or_raise(self, task: DataMoverTask, _told: t.Callable[[str], str] | None = None) -> JobResult:
        self.args += task.args
        return JobResult(0, self.output, 0.0)

    def log(self, _line: str) -> None:
        pass


@pytest.mark.parametrize("said", NO_IDS, ids=repr)
def test_what_is_no_id_is_not_forgotten_dumped_or_restored(said: object) -> None:
    tags = ["pc-data", "pc-manifest", f"pc-id={REF.id}"]
    runner = Says([{"id": said, "tags": tags, "time": "2026-11-25T07:05:01Z"}])
    with pytest.raises(Refused):
        list(restic.delete_backups(t.cast(JobRunner, runner), REF, "2026-11-26T00:00:00Z", [{"id": REF.id}]))
    assert restic.list_stored_backups(t.cast(t.Any, None), REF, t.cast(JobRunner, runner)) == []
    assert "forget" not in runner.args and "dump" not in runner.args

    with pytest.raises(Refused):
        restic.restore_into_pvc(t.cast(JobRunner, runner), REF, {"snapshot": said}, "fill", "claim", None)
    summary = Says({"message_type": "summary", "total_files_processed": 0, "snapshot_id": said})
    with pytest.raises(Refused):
        restic.store_copy(t.cast(JobRunner, summary), REF, CopySource("claim", (), "host"))


@pytest.mark.parametrize("said", [WHOLE, SHORT], ids=["whole", "short"])
def test_an_id_is_taken(said: str) -> None:
    summary = Says({"message_type": "summary", "total_files_processed": 0, "snapshot_id": said})
    where = restic.store_copy(t.cast(JobRunner, summary), REF, CopySource("claim", (), "host"))
    restic.restore_into_pvc(t.cast(JobRunner, summary), REF, where, "fill", "claim", None)
    assert f"{said}:/data" in summary.args
