# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names of the Jobs that copy a volume."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_names import (
    shorten_job_name,
)


@pytest.mark.parametrize("length", [1, 45, 46, 52])
def test_job_names_are_valid_and_distinct_for_every_cluster_name(length: int) -> None:
    cluster = "n" * length
    ends = ("1-abcdef", "1-abcdef-twin", "1-abcdef-sync")
    job_names = {shorten_job_name(f"{cluster}-seed-{end}") for end in ends}
    assert len(job_names) == 3
    assert all(len(name) <= 63 and name.startswith(f"{cluster}-seed-") for name in job_names)
