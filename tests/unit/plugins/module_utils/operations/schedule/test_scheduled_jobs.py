# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which Job of a schedule decides the warning, and what the warning contains."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.version import COLLECTION_VERSION
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.schedule_names import (
    VERSION_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.scheduled_jobs import (
    find_failed_schedules,
    find_outdated_schedules,
)


def build_object(name, minute, owner="", **fields):
    metadata = {"name": name, "uid": name, "creationTimestamp": f"2026-01-01T00:0{minute}:00Z"}
    return {"metadata": {**metadata, "ownerReferences": [{"uid": owner}]}, "spec": {}, **fields}


def build_job(name, minute, condition=""):
    conditions = [{"type": condition, "status": "True", "message": "limit"}] if condition else []
    return build_object(name, minute, "cron", status={"conditions": conditions})


def build_failed_create_event(owner, minute):
    return build_object(
        "event", minute, reason="FailedCreate", involvedObject={"uid": owner}, message="over quota"
    )


def describe_failures(jobs, pods=(), events=()):
    return "".join(
        each.message for each in find_failed_schedules([build_object("cron", 0)], jobs, pods, events)
    )


@pytest.mark.parametrize(
    ("jobs", "events", "expected"),
    [
        ([], [], ""),
        ([build_job("a", 1, "Failed"), build_job("b", 2, "Complete")], [], ""),
        ([build_job("a", 1, "Complete"), build_job("b", 2, "Failed")], [], "Job b failed"),
        ([build_job("a", 1, "Failed"), build_job("b", 2)], [], "Job a failed"),
        ([build_job("a", 1)], [build_failed_create_event("a", 2)], "Job a cannot start: over quota"),
        (
            [build_job("a", 1, "Complete")],
            [build_failed_create_event("cron", 2)],
            "no Job can be created: over quota",
        ),
        ([build_job("a", 3, "Complete")], [build_failed_create_event("cron", 2)], ""),
    ],
)
def test_schedule_is_reported_as_failed_only_if_its_latest_job_failed_or_could_not_start(
    jobs, events, expected
):
    message = describe_failures(jobs, events=events)
    assert expected in message and bool(message) == bool(expected)


@pytest.mark.parametrize(
    ("version", "is_outdated"),
    [(None, True), ("nonsense", True), ("0.5.12", True), (COLLECTION_VERSION, False), ("0.100.0", False)],
)
def test_schedule_is_outdated_unless_its_release_is_this_one_or_a_later_one(version, is_outdated):
    metadata = {"name": "cron", "annotations": version and {VERSION_ANNOTATION: version}}
    codes = [each.code for each in find_outdated_schedules([{"metadata": metadata}])]
    assert codes == ["schedule_outdated"] * is_outdated


@pytest.mark.parametrize("start", ["Result: FAILED with reason code mover_failed", "noise " * 300])
def test_termination_message_of_a_failed_job_is_redacted(start):
    terminated = {"exitCode": 2, "message": f"{start}\n\x1b[2J cannot open https://me:hunter2@host/path"}
    status = {"containerStatuses": [{"name": "ansible", "state": {"terminated": terminated}}]}
    message = describe_failures([build_job("a", 1, "Failed")], [build_object("a-x", 1, "a", status=status)])
    assert "cannot open" in message and "hunter2" not in message and "\x1b" not in message
