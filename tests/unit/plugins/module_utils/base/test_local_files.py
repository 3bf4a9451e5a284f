# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Output files go to the expected directory, are private to the user, and are written atomically."""

from __future__ import annotations

import os
import pathlib
import stat

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import local_files
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput

DIRECTORY_CASES = [
    ("a configured directory", {"XDG_STATE_HOME": "/state"}, "/given", "/given"),
    ("the state directory", {"XDG_STATE_HOME": "/state"}, None, "/state/robustmq-placement-center/evidence"),
    (
        "a relative state directory",
        {"XDG_STATE_HOME": "state", "HOME": "/home/me"},
        "",
        "/home/me/.local/state/robustmq-placement-center/evidence",
    ),
]


@pytest.mark.parametrize(
    "env, given, expected", [p[1:] for p in DIRECTORY_CASES], ids=[p[0] for p in DIRECTORY_CASES]
)
def test_output_directory_defaults_to_xdg_state_home_or_to_local_state_in_the_home_directory(
    env: dict[str, str], given: str | None, expected: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("XDG_STATE_HOME", raising=False)
    for name, value in env.items():
        monkeypatch.setenv(name, value)
    assert local_files.resolve_output_directory("dest", given, "evidence") == expected


def test_output_directory_must_be_configured_when_the_user_has_no_home(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.delenv("XDG_STATE_HOME", raising=False)
    monkeypatch.setattr(os.path, "expanduser", lambda path: path)
    with pytest.raises(BadInput, match="'' for option dest:"):
        local_files.resolve_output_directory("dest", None, "evidence")


def test_atomic_write_replaces_the_file_and_keeps_it_private(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "a" / "b" / "it.json"
    for text in ("one", "two"):
        local_files.write_atomically(str(path), text)
    assert path.read_text() == "two" and stat.S_IMODE(path.stat().st_mode) == 0o600
    assert list(path.parent.iterdir()) == [path]
    assert [stat.S_IMODE(p.stat().st_mode) for p in (tmp_path / "a", tmp_path / "a/b")] == [0o700, 0o700]


def test_failed_atomic_write_leaves_no_temporary_file(tmp_path: pathlib.Path) -> None:
    (tmp_path / "it").mkdir()
    with pytest.raises(OSError, match="it"):
        local_files.write_atomically(str(tmp_path / "it"), "text")
    assert [p.name for p in tmp_path.iterdir()] == ["it"]


def test_clusters_with_the_same_output_file_name_get_distinct_paths_and_the_first_keeps_the_name(
    tmp_path: pathlib.Path,
) -> None:
    clusters = [("https://europe", "a", "b-c"), ("https://asia", "a", "b-c"), ("https://europe", "a-b", "c")]

    def reserve(check_mode: bool) -> list[str]:
        return [local_files.reserve_name(str(tmp_path), "a-b-c", each, check_mode) for each in clusters]

    reserve(check_mode=True)
    assert not list(tmp_path.iterdir())
    paths = reserve(check_mode=False)
    assert paths[0] == str(tmp_path / "a-b-c") and len(set(paths)) == 3
    assert reserve(check_mode=False) == reserve(check_mode=True) == paths
