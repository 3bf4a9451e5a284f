# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the Event that explains why an object is stuck. Pure."""

from __future__ import annotations

from ..aliases import Object

GENERIC_KUBELET_ERROR_PREFIX = (
    "Error: "  # a kubelet's words for a state that the pod has anyway, as ImagePullBackOff
)


def find_pod_creation_error(events: list[Object]) -> str:
    """The controller's words, when its newest attempt to create a pod failed; ``events`` are those of the
    set.
    """
    attempts = [e for e in events if e.get("reason") in ("FailedCreate", "SuccessfulCreate")]
    newest = max(attempts, key=get_event_timestamp, default={})
    if newest.get("reason") != "FailedCreate":
        return ""
    return str(newest.get("message", ""))


def get_event_timestamp(event: Object) -> str:
    """When it was last seen, as the API server says it; empty where it does not."""
    return str(
        (event.get("series") or {}).get("lastObservedTime")
        or event.get("lastTimestamp")
        or event.get("eventTime")
        or ""
    )


def format_relevant_event(events: list[Object], uid: str) -> str:
    """The newest warning about an object, else the newest event: a refusal is not hidden by the waiting that
    follows it.
    """
    newest = find_relevant_event(events, uid)
    return f"{newest.get('reason')}: {newest.get('message')}" if newest else ""


def find_relevant_event(events: list[Object], uid: str) -> Object:
    """That which ``event_words`` are taken from; empty where there is none."""
    mine = [e for e in events if e["involvedObject"].get("uid") == uid]
    loud = [e for e in mine if e.get("type") == "Warning"]
    telling = [e for e in loud if not str(e.get("message")).startswith(GENERIC_KUBELET_ERROR_PREFIX)]
    return max(telling or loud or mine, key=get_event_timestamp, default={})
