# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A clone that is missing acknowledged but unsynced writes is retried once, after they reach the disk."""

from __future__ import annotations

import typing as t
from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import snapshot_clone
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.snapshot_clone import (
    ClonedVolume,
    VolumeCopier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    ReplacementRecord,
)

CLONE = ClonedVolume("volume", {})


class ScriptedCopier(VolumeCopier):
    """A copier whose attempts have the given outcomes, in order. A string is the reason code of an error."""

    outcomes: t.ClassVar[list[t.Any]] = []

    def _prepare_source_member(self, source: t.Any, state: t.Any, record: t.Any) -> None:
        """Do nothing, as if the member had stopped and the source had caught up."""

    def delete_temporary_objects(self, kept_pvc_name: str = "") -> None:
        """Do nothing, because this copier creates no objects."""

    def _clone_and_verify(self, name: str, source: t.Any, state: t.Any, node: str) -> ClonedVolume:
        outcome = self.outcomes.pop(0)
        if isinstance(outcome, str):
            raise Refused(outcome, "it is none")
        return t.cast(ClonedVolume, outcome)


CASES: list[tuple[str, int, list[t.Any], str, int]] = [
    ("the first clone is complete", 75, [CLONE], "", 0),
    ("the first clone is missing writes", 75, ["copy_short", CLONE], "", 1),
    ("the first clone does not open", 75, ["copy_does_not_open", CLONE], "", 1),
    ("the second clone is also missing writes", 75, ["copy_short", "copy_short"], "copy_short", 1),
    ("a server that syncs", 0, ["copy_short"], "copy_short", 0),
    ("another reason", 75, ["snapshot_failed"], "snapshot_failed", 0),
]


@pytest.mark.parametrize(
    "flush_delay_seconds, outcomes, reason, waits", [c[1:] for c in CASES], ids=[c[0] for c in CASES]
)
def test_incomplete_clone_is_retried_once_after_the_disk_flush_delay(
    monkeypatch: pytest.MonkeyPatch, flush_delay_seconds: int, outcomes: list[t.Any], reason: str, waits: int
) -> None:
    waited: list[float] = []
    monkeypatch.setattr(
        snapshot_clone.verification, "keep_disk_synced", lambda *args: nullcontext(waited.append(args[-1]))
    )
    monkeypatch.setattr(ScriptedCopier, "outcomes", list(outcomes))
    observer = SimpleNamespace(
        name="pc", profile=SimpleNamespace(disk_flush_delay_seconds=flush_delay_seconds)
    )
    unused = t.cast(t.Any, None)
    copier = ScriptedCopier(unused, t.cast(t.Any, observer), "", lambda _line: None, Waiter(1.0), unused)
    record = ReplacementRecord(1)
    if reason:
        with pytest.raises(Refused) as caught:
            copier.clone_running_member(unused, unused, record)
        assert caught.value.reason == reason
    else:
        assert copier.clone_running_member(unused, unused, record) == CLONE
    waited = [seconds for seconds in waited if seconds > 0]
    assert len(waited) == waits and all(
        flush_delay_seconds - 5 < seconds <= flush_delay_seconds for seconds in waited
    )
