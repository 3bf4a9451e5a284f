# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status screen: aligned rows, a one-sentence health summary, and versions taken from image tags."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import (
    evaluation,
    report,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.versions import parse_image_tag

from tests.support.messages import mentions

from .test_evaluation import LIMITS, build_cluster_observation, load_recorded_observation

VERSIONS = [
    ("robustmq/placement-center:0.3.0", "0.3.0"),
    ("registry:5000/pc", ""),
    ("registry:5000/pc:v1", "v1"),
    ("pc:1.2@sha256:0123456789abcdef", "1.2"),
    ("pc@sha256:0123456789abcdef", "sha256:0123456789ab"),
]


@pytest.mark.parametrize("image, version", VERSIONS)
def test_version_is_parsed_from_the_image_tag_or_digest(image: str, version: str) -> None:
    assert parse_image_tag(image) == version


def test_screen_layout_of_a_healthy_cluster_is_one_sentence_and_a_row_per_member() -> None:
    state = load_recorded_observation("whole-leaders-split")
    health = evaluation.evaluate_health(state, LIMITS)
    assert report.format_health_summary(state, health).startswith(
        "healthy: 3 members, data_0 led by member 3 in term 2"
    )
    summary, heading, *rows = [line["text"] for line in report.build_status_screen(state, health)]
    rows, concerns = rows[:3], rows[3:]
    assert summary == report.format_health_summary(state, health)
    assert [line.partition(":")[0] for line in concerns] == ["leaders_apart", "    next"] and all(
        len(r) <= 120 for r in rows
    )
    assert heading.index("ROLE") == rows[1].index("Follower+Leader")


@pytest.mark.parametrize("annotations", [{}, {names.PAUSED_ANNOTATION: "true"}])
def test_status_screen_shows_how_to_resume_updates_only_if_updates_are_paused(
    annotations: dict[str, str],
) -> None:
    running = load_recorded_observation("whole-leaders-split")
    state = replace(running, sts=replace(running.sts, annotations=annotations))
    screen = report.build_status_screen(state, evaluation.evaluate_health(state, LIMITS))
    assert ("pc_paused=false" in str(screen)) == bool(annotations)


def test_summary_of_an_unhealthy_cluster_names_the_first_reason_and_counts_the_rest() -> None:
    state = load_recorded_observation("leader-dead-3s")
    text = report.format_health_summary(state, evaluation.evaluate_health(state, LIMITS))
    reasons = evaluation.evaluate_health(state, LIMITS).reasons
    assert (
        mentions(text, "no_leader", reasons[0].message, len(reasons) - 1) and reasons[1].message not in text
    )


def test_status_screen_lists_every_reason_and_one_hint_per_reason_code() -> None:
    state = load_recorded_observation("leader-dead-3s")
    lines = [
        line["text"] for line in report.build_status_screen(state, evaluation.evaluate_health(state, LIMITS))
    ]
    assert sum(line.startswith("no_leader: ") for line in lines) == 3
    assert sum(line.startswith("    ") and line.endswith(RULES["no_leader"].hint) for line in lines) == 1


def test_status_screen_of_a_statefulset_without_members_has_no_rows() -> None:
    state = build_cluster_observation([])
    assert [
        line["state"] for line in report.build_status_screen(state, evaluation.evaluate_health(state, LIMITS))
    ][:2] == [
        "bad",
        "note",
    ]
    assert report.build_health_result(state, evaluation.evaluate_health(state, LIMITS))["restart_safe"] == []
