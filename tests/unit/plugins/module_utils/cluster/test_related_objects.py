# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member without a node is stuck, unless somebody is bringing one."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.related_objects import (
    CrashLogCache,
    add_autoscaler_status,
    add_crash_log,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.views import parse_timestamp
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Forbidden
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList

from .test_evaluation import pod

NOW = "2026-01-01T01:00:00Z"
UNSCHEDULABLE = replace(
    pod(2, ready=False), problem_code="pod_unschedulable", message="0/3 nodes are available"
)


class Api:
    """What was said of the pod."""

    def __init__(self, *said: tuple[str, str]) -> None:
        self.events = [
            {"reason": reason, "message": f"says {reason}", "lastTimestamp": at} for reason, at in said
        ]

    def list_objects(self, _kind: str, _namespace: str, field_selector: str) -> ObjectList:
        return ObjectList(self.events if field_selector == "involvedObject.uid=uid-2" else [], "1")

    def now(self) -> float:
        return parse_timestamp(NOW) or 0.0


UP, NOT_UP = ("TriggeredScaleUp", "2026-01-01T00:59:00Z"), ("NotTriggerScaleUp", "2026-01-01T00:59:30Z")
CASES: list[tuple[str, list[tuple[str, str]], bool, str]] = [
    ("nobody says anything", [], True, "available"),
    ("the scheduler repeats itself", [UP, ("FailedScheduling", NOW)], False, "says TriggeredScaleUp"),
    ("a node is nominated", [("Nominated", NOW)], False, "says Nominated"),
    ("the next attempt was refused", [UP, NOT_UP], True, "says NotTriggerScaleUp"),
    ("a node that never came", [("TriggeredScaleUp", "2026-01-01T00:10:00Z")], True, "says TriggeredScaleUp"),
]


@pytest.mark.parametrize("said, stuck, words", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_a_member_without_a_node(said: list[tuple[str, str]], stuck: bool, words: str) -> None:
    found = add_autoscaler_status(t.cast(Kube, Api(*said)), "n", UNSCHEDULABLE)
    assert bool(found.problem_code) is stuck and found.message.endswith(words)


PANIC = """thread 'main' panicked at src/config.rs:9:5:
unknown field `listen_adress`
note: run with `RUST_BACKTRACE=1`
"""


class Logs:
    """What a container has said before it was started again."""

    def __init__(self, text: str | None) -> None:
        self.text = text
        self.asked = 0

    def read_pod_log(
        self, _namespace: str, name: str, container: str, _lines: int, previous: bool, timeout_seconds: float
    ) -> str:
        assert (name, container, previous) == ("pc-2", "init", True) and timeout_seconds <= 1
        self.asked += 1
        if self.text is None:
            raise Forbidden("no")
        return self.text


@pytest.mark.parametrize("text, words", [(PANIC, "unknown field `listen_adress`"), ("", ""), (None, "")])
def test_what_a_server_says_at_its_end_is_told(text: str | None, words: str) -> None:
    ended = {"name": "init", "restartCount": 3, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}
    found = {"status": {"initContainerStatuses": [ended], "containerStatuses": [{"name": "pc"}]}}
    crashing = replace(pod(2, ready=False), problem_code="pod_crashing", message="exit code 101")
    logs, said = Logs(text), t.cast(CrashLogCache, {})
    for restarts, asked in ((3, 1), (3, 1), (4, 2)):  # each end is read once, however often it is looked at
        ended["restartCount"] = restarts
        told = add_crash_log(t.cast(Kube, logs), "n", crashing, found, said).message
        assert words in told and told.startswith(crashing.message) and logs.asked == asked
        assert (told != crashing.message) is bool(words)


def test_nobody_is_asked_about_a_member_that_has_one() -> None:
    assert add_autoscaler_status(t.cast(Kube, None), "n", pod(2)) == pod(2)
