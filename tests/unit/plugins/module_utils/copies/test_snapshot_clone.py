# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy that lacks what a server had acknowledged and not synced is made once more, when the disk has it."""

from __future__ import annotations

import typing as t
from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import snapshot_clone
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.snapshot_clone import (
    ClonedVolume,
    VolumeCopier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

MADE = ClonedVolume("volume", {})


class Copier(VolumeCopier):
    """Its attempts end so, one after the other."""

    ends: t.ClassVar[list[t.Any]] = []

    def prepare_source_member(self, source: t.Any, state: t.Any, record: t.Any) -> None:
        """The member has stopped, and the source has everything."""

    def delete_temporary_objects(self, kept_pvc_name: str = "") -> None:
        """Nothing is left."""

    def _clone_and_verify(self, name: str, source: t.Any, state: t.Any, node: str) -> ClonedVolume:
        ended = self.ends.pop(0)
        if isinstance(ended, str):
            raise Refused(ended, "it is none")
        return t.cast(ClonedVolume, ended)


CASES: list[tuple[str, int, list[t.Any], str, int]] = [
    ("it is whole", 75, [MADE], "", 0),
    ("the disk had not got all", 75, ["copy_short", MADE], "", 1),
    ("a file was still empty there", 75, ["copy_does_not_open", MADE], "", 1),
    ("nor has it later", 75, ["copy_short", "copy_short"], "copy_short", 1),
    ("a server that syncs", 0, ["copy_short"], "copy_short", 0),
    ("another reason", 75, ["snapshot_failed"], "snapshot_failed", 0),
]


@pytest.mark.parametrize("unwritten, ends, reason, waits", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_a_short_copy_is_made_once_more(
    monkeypatch: pytest.MonkeyPatch, unwritten: int, ends: list[t.Any], reason: str, waits: int
) -> None:
    waited: list[float] = []
    monkeypatch.setattr(
        snapshot_clone.verification, "keep_disk_synced", lambda *asked: nullcontext(waited.append(asked[-1]))
    )
    monkeypatch.setattr(Copier, "ends", list(ends))
    observer = SimpleNamespace(name="pc", profile=SimpleNamespace(disk_flush_delay_seconds=unwritten))
    nothing = t.cast(t.Any, None)
    copier = Copier(nothing, t.cast(t.Any, observer), "", lambda _line: None, Waiter(1.0), nothing)
    note = names.ReplacementRecord(1)
    if reason:
        with pytest.raises(Refused) as told:
            copier.clone_running_member(nothing, nothing, note)
        assert told.value.reason == reason
    else:
        assert copier.clone_running_member(nothing, nothing, note) == MADE
    waited = [seconds for seconds in waited if seconds > 0]
    assert len(waited) == waits and all(unwritten - 5 < seconds <= unwritten for seconds in waited)
