# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of a running database counts only if no flush or compaction ran meanwhile."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import live_files
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import HashedFile

BEFORE = {"db/CURRENT": 16, "db/MANIFEST-000005": 300, "db/000004.log": 900, "db/000008.sst": 50, "db/LOG": 9}


def compare(changes):
    def build_files(sizes):
        return [HashedFile(path, size, "0644", "") for path, size in sizes.items() if size is not None]

    live_files.raise_if_reorganized(build_files(BEFORE), build_files(BEFORE | changes))


@pytest.mark.parametrize("changes", [{}, {"db/000004.log": 5000}, {"db/LOG": 99}, {"logs/server.log": 1}])
def test_appended_writes_and_other_files_leave_the_copy_sound(changes):
    assert compare(changes) is None


@pytest.mark.parametrize(
    "changes",
    [{"db/000004.log": None}, {"db/000009.log": 0}, {"db/000008.sst": None}, {"db/MANIFEST-000005": 400}],
    ids=["write-ahead file vanished", "flush began", "table file vanished", "flush or compaction ended"],
)
def test_copy_from_during_a_flush_or_compaction_is_rejected(changes):
    with pytest.raises(Refused, check=lambda error: error.reason == "copy_short"):
        compare(changes)


@pytest.mark.parametrize("code, attempts", [("copy_short", [1, 2, 3, 4]), ("repository_password", [1])])
def test_only_a_failure_that_a_new_copy_can_fix_is_repeated(code, attempts):
    seen = []

    def copy(attempt):
        seen.append(attempt)
        raise Refused(code, "The copy failed.")

    with pytest.raises(Refused):
        live_files.repeat_until_sound(copy, lambda _line: None)
    assert seen == attempts
