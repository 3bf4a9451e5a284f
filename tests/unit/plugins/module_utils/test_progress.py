# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress: news once, and whether anybody is left to hear it."""

from __future__ import annotations

import fcntl
import pathlib
import shutil

from ansible_collections.robustmq.placement_center.plugins.module_utils.aliases import PROGRESS_LOCK_SUFFIX
from ansible_collections.robustmq.placement_center.plugins.module_utils.progress import Progress


def test_a_line_is_said_when_it_is_new(tmp_path: pathlib.Path) -> None:
    file = tmp_path / "lines"
    progress = Progress(str(file))
    progress.log_changes(["a", "b"])
    progress.log_changes(["a", "c"])
    assert file.read_text() == "a\nb\nc\n"


def test_it_is_abandoned_once_the_reader_has_let_go_of_its_lock(tmp_path: pathlib.Path) -> None:
    progress = Progress(str(tmp_path / "lines"))
    assert not progress.abandoned, "there was no reader"
    with (tmp_path / f"lines{PROGRESS_LOCK_SUFFIX}").open("wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert not progress.abandoned
    assert progress.abandoned and not Progress(None).abandoned


def test_a_folder_that_was_tidied_away_ends_no_operation(tmp_path: pathlib.Path) -> None:
    progress = Progress(str(tmp_path / "gone" / "lines"))
    progress.log_changes(["a member starts"])
    assert not progress.abandoned and not list(tmp_path.iterdir())


def test_it_is_abandoned_once_a_task_that_took_too_long_was_given_up(tmp_path: pathlib.Path) -> None:
    """ansible-playbook goes on, and the folder goes with the task."""
    folder = tmp_path / "pc-progress-1"
    folder.mkdir()
    progress = Progress(str(folder / "lines"))
    with (folder / f"lines{PROGRESS_LOCK_SUFFIX}").open("wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert not progress.abandoned
        shutil.rmtree(folder)
        assert not progress.abandoned, "it was tidied away under a reader"
    assert progress.abandoned
