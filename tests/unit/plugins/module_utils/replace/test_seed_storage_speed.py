# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measured storage timings decide whether a copy needs a write pause, and how long the pause lasts."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_names import (
    shorten_job_name,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.copy_estimates import (
    CopyTimings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_SEEDED,
    ReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import (
    checks,
    seed,
    write_pause,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import ReplaceOptions

from .test_seed import build_world
from .test_write_pause import HELD_RECORD, NO_PAUSE, PAUSE_ALLOWED, build_state_at_write_rate

EBS = CopyTimings(snapshot_seconds=180, clone_seconds=5, attach_seconds=10)
INSTANT = CopyTimings(0, 0, 0)
FILE_COPY = replace(NO_PAUSE, file_copy_bytes=60 << 20, is_file_copy_requested=True)


@pytest.mark.parametrize(
    "rate, timings, codes",
    [
        (20, None, []),
        (20, CopyTimings(1, 1, 3), []),
        (20, EBS, ["log_window"]),
        (3, EBS, []),
        (20, CopyTimings(1, 1, 30), ["log_window"]),
        (60, INSTANT, ["log_window"]),
    ],
    ids=[
        "unmeasured",
        "fast",
        "slow snapshot",
        "few writes",
        "slow attach",
        "an implausibly fast timing does not relax the limit",
    ],
)
def test_cloning_a_volume_is_refused_if_the_raft_log_would_be_purged_before_the_copy_is_ready(
    rate: float, timings: CopyTimings | None, codes: list[str]
) -> None:
    reasons = seed.list_reasons_cloning_is_impossible(
        build_state_at_write_rate(rate), replace(NO_PAUSE, copy_timings=timings)
    )
    assert [reason.code for reason in reasons] == codes


def test_write_pause_suggested_for_slow_storage_covers_the_measured_volume_copy_and_the_restart() -> None:
    state, options = build_state_at_write_rate(20), replace(NO_PAUSE, copy_timings=EBS)
    estimate = write_pause.estimate_pause_duration(state, options)
    (refusal,) = seed.list_reasons_cloning_is_impossible(state, options)
    assert f"pc_pause_writes={estimate.max_seconds}" in refusal.message and "pc_fill=files" in refusal.message

    allowed = replace(options, max_write_pause_seconds=estimate.max_seconds)
    assert not list(seed.list_reasons_cloning_is_impossible(state, allowed))
    assert write_pause.compute_max_member_downtime_seconds(state, allowed) > 2 * EBS.total_seconds
    plan = checks.build_replacement_plan(state, allowed)
    assert {step["step"]: step["seconds"] for step in plan if "seconds" in step} == {
        "pause": 207,
        "copy": 195,
    }


def test_cloning_a_volume_is_refused_if_the_allowed_write_pause_is_shorter_than_the_measured_copy() -> None:
    reasons = seed.list_reasons_cloning_is_impossible(
        build_state_at_write_rate(20), replace(PAUSE_ALLOWED, copy_timings=EBS)
    )
    assert [reason.code for reason in reasons] == ["log_window"]


def test_requested_file_copy_is_refused_unless_a_write_pause_is_allowed() -> None:
    assert [
        reason.code
        for reason in seed.list_reasons_cloning_is_impossible(build_state_at_write_rate(0), FILE_COPY)
    ] == ["pause_required"]
    assert not list(
        seed.list_reasons_cloning_is_impossible(
            build_state_at_write_rate(0), replace(FILE_COPY, max_write_pause_seconds=30)
        )
    )


MEASUREMENT_CASES = {
    "clients write": (10, NO_PAUSE, None, True),
    "no client writes": (0, NO_PAUSE, None, False),
    "the speed is known": (10, replace(NO_PAUSE, copy_timings=EBS), None, False),
    "the member joins with an empty volume": (10, replace(NO_PAUSE, use_seed=False), None, False),
    "a pause must be offered": (300, NO_PAUSE, None, True),
    "no pause would help": (900, PAUSE_ALLOWED, None, False),
    "files are copied": (0, FILE_COPY, None, True),
    "an allowed pause will be taken": (0, replace(PAUSE_ALLOWED, server_syncs_writes=False), None, True),
    "a resumed run has no copy yet": (10, NO_PAUSE, HELD_RECORD, True),
    "the source is back after a pause that was too short": (
        0,
        FILE_COPY,
        replace(HELD_RECORD, source=2),
        True,
    ),
    "a resumed run must keep its copy": (10, NO_PAUSE, replace(HELD_RECORD, phase=PHASE_SEEDED), False),
}


@pytest.mark.parametrize(
    "rate, options, record, is_needed", MEASUREMENT_CASES.values(), ids=MEASUREMENT_CASES
)
def test_replacement_measures_storage_speed_only_if_it_is_unknown_and_matters_for_the_next_copy(
    rate: float, options: ReplaceOptions, record: ReplacementRecord | None, is_needed: bool
) -> None:
    annotations = (
        names.build_replacement_annotation_patch("1", record)["metadata"]["annotations"] if record else {}
    )
    assert (
        seed.needs_storage_measurement(
            build_state_at_write_rate(rate, build_world(annotations=annotations)), options
        )
        is is_needed
    )


def test_replacement_does_not_measure_storage_speed_while_writes_are_paused() -> None:
    patch = names.build_replacement_annotation_patch("1", replace(HELD_RECORD, source=2))
    state = build_state_at_write_rate(0, build_world(annotations=patch["metadata"]["annotations"]))
    paused = replace(state, blocker_pod=state.observation.members[0].pod)
    assert not seed.needs_storage_measurement(paused, FILE_COPY)


@pytest.mark.parametrize("length", [1, 45, 46, 52])
def test_job_names_are_valid_and_distinct_for_every_cluster_name(length: int) -> None:
    cluster = "n" * length
    job_names = {
        shorten_job_name(f"{cluster}-seed-{end}") for end in ("trial-abcdef", "1-abcdef", "1-abcdef-sync")
    }
    assert len(job_names) == 3
    assert all(len(name) <= 63 and name.startswith(f"{cluster}-seed-") for name in job_names)
