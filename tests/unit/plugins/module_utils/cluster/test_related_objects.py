# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adding autoscaler events and crash logs to a pod's problem.

An unschedulable member is stuck unless an autoscaler is adding a node.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Forbidden
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timestamps import parse_timestamp
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.related_objects import (
    CrashLogCache,
    add_autoscaler_status,
    add_crash_log,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList

from .test_evaluation import build_running_pod

NOW = "2026-01-01T01:00:00Z"
UNSCHEDULABLE = replace(
    build_running_pod(2, ready=False), problem_code="pod_unschedulable", message="0/3 nodes are available"
)


class FakeEventApi:
    """A fake API client that returns the pod's events."""

    def __init__(self, *events: tuple[str, str]) -> None:
        self.events = [
            {"reason": reason, "message": f"says {reason}", "lastTimestamp": timestamp}
            for reason, timestamp in events
        ]

    def list_objects(self, _kind: str, _namespace: str, field_selector: str) -> ObjectList:
        return ObjectList(self.events if field_selector == "involvedObject.uid=uid-2" else [], "1")

    def now(self) -> float:
        return parse_timestamp(NOW) or 0.0


SCALE_UP, NO_SCALE_UP = (
    ("TriggeredScaleUp", "2026-01-01T00:59:00Z"),
    ("NotTriggerScaleUp", "2026-01-01T00:59:30Z"),
)
CASES: list[tuple[str, list[tuple[str, str]], bool, str]] = [
    ("no events", [], True, "available"),
    ("the scheduler repeats itself", [SCALE_UP, ("FailedScheduling", NOW)], False, "says TriggeredScaleUp"),
    ("a node is nominated", [("Nominated", NOW)], False, "says Nominated"),
    ("the next attempt was refused", [SCALE_UP, NO_SCALE_UP], True, "says NotTriggerScaleUp"),
    ("a node that never came", [("TriggeredScaleUp", "2026-01-01T00:10:00Z")], True, "says TriggeredScaleUp"),
]


@pytest.mark.parametrize("events, is_stuck, expected_text", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_unschedulable_member_is_stuck_unless_an_autoscaler_is_adding_a_node(
    events: list[tuple[str, str]], is_stuck: bool, expected_text: str
) -> None:
    result = add_autoscaler_status(t.cast(Kube, FakeEventApi(*events)), "n", UNSCHEDULABLE)
    assert bool(result.problem_code) is is_stuck and result.message.endswith(expected_text)


PANIC = """thread 'main' panicked at src/config.rs:9:5:
unknown field `listen_adress`
note: run with `RUST_BACKTRACE=1`
"""


class FakeLogApi:
    """A fake API client that returns the log of the previous container."""

    def __init__(self, text: str | None) -> None:
        self.text = text
        self.read_count = 0

    def read_pod_log(
        self, _namespace: str, name: str, container: str, _lines: int, previous: bool, timeout_seconds: float
    ) -> str:
        assert (name, container, previous) == ("pc-2", "init", True) and timeout_seconds <= 1
        self.read_count += 1
        if self.text is None:
            raise Forbidden("no")
        return self.text


@pytest.mark.parametrize(
    "text, expected_text", [(PANIC, "unknown field `listen_adress`"), ("", ""), (None, "")]
)
def test_crash_log_is_added_to_the_pod_message_and_read_once_per_restart(
    text: str | None, expected_text: str
) -> None:
    container_status = {
        "name": "init",
        "restartCount": 3,
        "state": {"waiting": {"reason": "CrashLoopBackOff"}},
    }
    pod_object = {
        "status": {"initContainerStatuses": [container_status], "containerStatuses": [{"name": "pc"}]}
    }
    crashing = replace(
        build_running_pod(2, ready=False), problem_code="pod_crashing", message="exit code 101"
    )
    logs, cache = FakeLogApi(text), t.cast(CrashLogCache, {})
    for restarts, expected_reads in ((3, 1), (3, 1), (4, 2)):  # each crash log is read only once
        container_status["restartCount"] = restarts
        message = add_crash_log(t.cast(Kube, logs), "n", crashing, pod_object, cache).message
        assert (
            expected_text in message
            and message.startswith(crashing.message)
            and logs.read_count == expected_reads
        )
        assert (message != crashing.message) is bool(expected_text)


def test_autoscaler_events_are_not_read_for_a_scheduled_member() -> None:
    assert add_autoscaler_status(t.cast(Kube, None), "n", build_running_pod(2)) == build_running_pod(2)
