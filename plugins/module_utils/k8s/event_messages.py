# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the Event that explains why an object is stuck. Pure."""

from __future__ import annotations

from ..base.aliases import Object

# Kubelet Events with this prefix only repeat the pod's status, for example "Error: ImagePullBackOff".
GENERIC_KUBELET_ERROR_PREFIX = "Error: "


def find_pod_creation_error(events: list[Object]) -> str:
    """Return the controller's error if its latest attempt to create a pod failed, else an empty string.

    :param events: the Events of the StatefulSet or Job that owns the pods.
    """
    attempts = [event for event in events if event.get("reason") in ("FailedCreate", "SuccessfulCreate")]
    newest = max(attempts, key=get_event_timestamp, default={})
    if newest.get("reason") != "FailedCreate":
        return ""
    return str(newest.get("message", ""))


def get_event_timestamp(event: Object) -> str:
    """Return the time at which the Event last occurred, or an empty string if it has no timestamp."""
    return str(
        (event.get("series") or {}).get("lastObservedTime")
        or event.get("lastTimestamp")
        or event.get("eventTime")
        or ""
    )


def format_relevant_event(events: list[Object], uid: str) -> str:
    """Return "reason: message" of the object's most relevant Event, or an empty string if it has none."""
    event = find_relevant_event(events, uid)
    if not event:
        return ""
    return (
        describe_normal_start(str(event.get("message"))) or f"{event.get('reason')}: {event.get('message')}"
    )


def describe_normal_start(message: str) -> str:
    """Return a calm text if an Event only reports a starting server's closed port; otherwise empty."""
    is_starting = message.startswith("Startup probe failed") and message.endswith("connection refused")
    return "the server has not opened its port yet" if is_starting else ""


def find_relevant_event(events: list[Object], uid: str) -> Object:
    """Return the object's newest Warning, or else its newest Event; empty if the object has no Events.

    Warnings come first so that a failure is not hidden by the "waiting" Events that follow it. Warnings that
    only repeat the pod's status are used only if there are no others.
    """
    object_events = [event for event in events if event["involvedObject"].get("uid") == uid]
    warnings = [event for event in object_events if event.get("type") == "Warning"]
    specific_warnings = [
        event for event in warnings if not str(event.get("message")).startswith(GENERIC_KUBELET_ERROR_PREFIX)
    ]
    return max(specific_warnings or warnings or object_events, key=get_event_timestamp, default={})
