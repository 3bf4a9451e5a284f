# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archive is written atomically and is private to the user."""

from __future__ import annotations

import pathlib
import stat
import tarfile

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.evidence import collect


def test_support_bundle_archive_is_private_and_has_its_files_in_a_directory_named_after_it(
    tmp_path: pathlib.Path,
) -> None:
    path = tmp_path / "made" / "a-b.tar.gz"
    collect.ensure_writable_directory(str(path.parent))
    size = collect.write_archive(str(path), {"x.json": b"{}", "logs/y.log": b"yes"}, 1000)
    assert size == path.stat().st_size and stat.S_IMODE(path.stat().st_mode) == 0o600
    assert list(path.parent.iterdir()) == [path]
    with tarfile.open(path) as archive:
        assert archive.getnames() == ["a-b/x.json", "a-b/logs/y.log"]
        assert {(m.mode, m.mtime) for m in archive.getmembers()} == {(0o600, 1000)}


def test_archive_directory_that_cannot_be_created_is_rejected(tmp_path: pathlib.Path) -> None:
    (tmp_path / "file").write_text("")
    with pytest.raises(BadInput, match=r"/file/below.* option dest: .*Not a directory"):
        collect.ensure_writable_directory(str(tmp_path / "file" / "below"))


def test_a_failed_write_leaves_no_partial_archive(tmp_path: pathlib.Path) -> None:
    (tmp_path / "a.tar.gz").mkdir()
    with pytest.raises(BadInput, match=r"/a\.tar\.gz.* option dest: .*Is a directory"):
        collect.write_archive(str(tmp_path / "a.tar.gz"), {"x": b""}, 0)
    assert [p.name for p in tmp_path.iterdir()] == ["a.tar.gz"]
