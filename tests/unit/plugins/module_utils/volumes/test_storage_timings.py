# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stored measurement is used only if it is well-formed, recent and about the same storage."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes import storage_timings

NOW = 1_800_000_000.0
VALID = {"storage": "ssd", "measured_at": NOW - 60, "snapshot": 180, "clone": 2.5}


def read_timings(text: str) -> dict[str, float]:
    annotations = {storage_timings.get_timings_annotation("copy"): text}
    return storage_timings.read_storage_timings(annotations, "copy", "ssd", ("snapshot", "clone"), NOW)


def test_stored_snapshot_and_clone_durations_are_read_and_unknown_keys_are_ignored() -> None:
    assert read_timings(json.dumps({**VALID, "added_by_a_later_release": []})) == {
        "snapshot": 180.0,
        "clone": 2.5,
    }


def test_missing_storage_timings_annotation_means_not_measured() -> None:
    assert not storage_timings.read_storage_timings({}, "copy", "ssd", ("snapshot",), NOW)


@pytest.mark.parametrize("text", ["", "{", "[]", "7", "[" * 5000])
def test_storage_timings_that_are_not_a_json_object_mean_not_measured(text: str) -> None:
    assert not read_timings(text)


@pytest.mark.parametrize(
    "change",
    [
        {"storage": "hdd"},
        {"measured_at": NOW - 31 * 86400},
        {"measured_at": NOW + 86400},
        {"measured_at": "today"},
        *({"snapshot": value} for value in (None, -1, True, "180", [], 10**30, float("nan"), float("inf"))),
    ],
    ids=str,
)
def test_stored_snapshot_and_clone_durations_are_ignored_if_invalid_outdated_or_for_other_storage(
    change: dict[str, object],
) -> None:
    assert not read_timings(json.dumps({**VALID, **change}))
