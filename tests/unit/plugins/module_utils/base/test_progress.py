# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress writes each new line once, and detects when its reader has gone."""

from __future__ import annotations

import fcntl
import pathlib
import shutil

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import (
    PROGRESS_LOCK_SUFFIX,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.progress import Progress


def test_progress_log_omits_lines_that_were_already_in_the_previous_update(tmp_path: pathlib.Path) -> None:
    file = tmp_path / "lines"
    progress = Progress(str(file))
    progress.log_changes(["a", "b"])
    progress.log_changes(["a", "c"])
    assert file.read_text() == "a\nb\nc\n"


def test_module_run_counts_as_abandoned_once_the_reader_of_its_progress_file_releases_the_lock(
    tmp_path: pathlib.Path,
) -> None:
    progress = Progress(str(tmp_path / "lines"))
    assert not progress.abandoned, "there was no reader"
    with (tmp_path / f"lines{PROGRESS_LOCK_SUFFIX}").open("wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert not progress.abandoned
    assert progress.abandoned and not Progress(None).abandoned


def test_a_deleted_progress_directory_does_not_stop_the_operation(tmp_path: pathlib.Path) -> None:
    progress = Progress(str(tmp_path / "gone" / "lines"))
    progress.log_changes(["a member starts"])
    assert not progress.abandoned and not list(tmp_path.iterdir())


def test_module_run_counts_as_abandoned_once_its_progress_directory_is_deleted_and_unlocked(
    tmp_path: pathlib.Path,
) -> None:
    """ansible-playbook continues, but the task's directory is deleted."""
    folder = tmp_path / "pc-progress-1"
    folder.mkdir()
    progress = Progress(str(folder / "lines"))
    with (folder / f"lines{PROGRESS_LOCK_SUFFIX}").open("wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert not progress.abandoned
        shutil.rmtree(folder)
        assert not progress.abandoned, "the directory is deleted, but the reader still has the lock"
    assert progress.abandoned
