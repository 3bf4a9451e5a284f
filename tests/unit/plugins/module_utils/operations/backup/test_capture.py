# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each progress line about a volume names the volume's member, or the broker."""

from __future__ import annotations

import pathlib
import threading
import types
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.progress import Progress
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import capture
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.broker_volume import (
    BrokerVolumeCopy,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.source_member import (
    MissingRecordChecker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.volume import (
    VolumeCopy,
)

from ...cluster.test_evaluation import build_three_members
from .test_steps import build_backup_run


def test_backup_progress_lines_are_prefixed_with_the_member_or_broker_of_their_volume(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    progress, members = Progress(str(tmp_path / "lines")), build_three_members().members
    backup = replace(
        build_backup_run(0, raft_monitor=None, record_checker=MissingRecordChecker(None)), log=progress.log
    )
    volumes = {0: VolumeCopy(backup, members[0], "snapshot", None)}
    volumes |= {n: capture._plan_secondary_volume_copy(backup, members[n], True, {}) for n in (1, 2)}
    settings = types.SimpleNamespace(name="broker")
    broker = BrokerVolumeCopy(
        replace(backup), members[0], "snapshot", None, False, pvc=None, settings=settings
    )
    all_started = threading.Barrier(4, timeout=30)

    def verify(volume: VolumeCopy, *_context: object) -> None:
        all_started.wait()
        volume.run.log("opened")
        progress.log("stored")  # as the Job runner does, which all volumes share

    monkeypatch.setattr(VolumeCopy, "verify", verify)
    monkeypatch.setattr(BrokerVolumeCopy, "verify", verify)
    capture.verify_volumes(backup, capture.CapturedVolumes(None, volumes, shards=[], broker=broker), {})
    backup.log("done")

    *lines, last = (tmp_path / "lines").read_text().splitlines()
    owners = ("broker", "member 1", "member 2", "member 3")
    assert sorted(lines) == [f"{owner}: {step}" for owner in owners for step in ("opened", "stored")]
    assert last == "done"
