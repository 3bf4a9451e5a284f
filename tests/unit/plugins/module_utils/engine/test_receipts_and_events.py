# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names, length limit and fields of the Events that ``kubectl describe`` shows."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts import (
    receipts_and_events,
)

STATEFULSET = {
    "metadata": {
        "name": "placement-center",
        "namespace": "n",
        "uid": "u",
        "resourceVersion": "7",
        "labels": {"secret": "x"},
    }
}


@pytest.mark.parametrize(
    "code, name", [("write_lost", "WriteLost"), ("done", "Done"), ("MemberUpdated", "MemberUpdated")]
)
def test_reason_codes_are_converted_to_camel_case(code: str, name: str) -> None:
    assert receipts_and_events.to_camel_case(code) == name


def test_event_refers_to_the_statefulset_and_truncates_a_long_message() -> None:
    event = receipts_and_events.build_event(STATEFULSET, "Warning", "write_lost", "é" * 900, 0.5)
    assert event["involvedObject"] == {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "name": "placement-center",
        "namespace": "n",
        "uid": "u",
        "resourceVersion": "7",
    }
    assert event["firstTimestamp"] == event["lastTimestamp"] == "1970-01-01T00:00:00Z" and event["count"] == 1
    assert (
        event["message"] == "é" * 500
        and event["reason"] == "WriteLost"
        and event["reportingComponent"] == "robustmq.placement_center"
    )


def test_two_events_with_the_same_timestamp_get_different_names() -> None:
    first, second = (
        receipts_and_events.build_event(STATEFULSET, "Normal", "done", "", 1.0)["metadata"]["name"]
        for _each in range(2)
    )
    assert first != second
