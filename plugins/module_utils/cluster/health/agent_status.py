# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the agent of a member or the broker which of its duties do not work."""

from __future__ import annotations

import contextlib
from dataclasses import replace

from ...agent.settings import PORT, STATUS_PATH
from ...base.aliases import Object
from ...base.errors import Forbidden, Unreachable
from ...base.redact import format_safe_excerpt
from ...base.untrusted import parse_json_object
from ...k8s.client import Kube
from ...k8s.objects import get_true_condition_types
from ...server import missing_records
from ...server.broker_volume import SYNC_STALLED, VOLUME_DELETED, VOLUME_FULL
from ...server.command import has_agent
from ...server.duties import LOST_WRITES, MEMBER_SYNC, RECORD_GUARD
from ..model import Reason
from .content import explain_damaged_groups

TIMEOUT_SECONDS = 4.0
MAX_REPLY_BYTES = 1 << 14
PROBLEM_CODES = (VOLUME_DELETED, VOLUME_FULL)  # the other findings are warnings
_TEXT_BY_CODE = {
    SYNC_STALLED: "The volume of pod {pod} has not been synced for five seconds or more: the syncs fail or"
    " hang.",
    VOLUME_DELETED: "The data folder of pod {pod} has been deleted, so all messages are lost when the broker"
    " stops.",
    VOLUME_FULL: "The broker in pod {pod} is stopped, because it would acknowledge messages that it cannot"
    " store: {detail}.",
}
_HINT_BY_CODE = {
    VOLUME_DELETED: "Restore a backup with ``robustmq.placement_center.restore``.",
    VOLUME_FULL: "Run the ``expand`` playbook with a larger ``pc_broker_storage_size``. If the volume is a"
    " folder on a disk that others share, free space on that disk instead. The broker then starts by itself.",
}


def check_agent(kube: Kube, ordinal: int | None, pod: Object) -> list[Reason]:
    """Return a finding for each duty that does not work, or for a Ready pod whose agent is silent.

    :param ordinal: None for the broker.
    """
    metadata = pod["metadata"]
    is_running = pod.get("status", {}).get("phase") == "Running" and "deletionTimestamp" not in metadata
    if not (is_running and any(map(has_agent, pod["spec"]["containers"]))):
        return []
    namespace, name = key = metadata["namespace"], metadata["name"]
    if ordinal is None:
        _use_port_forward(kube, namespace, name)
    try:
        body = _read_status(kube, namespace, name)
    except (Forbidden, Unreachable) as error:
        # Other findings explain a missing permission, a blocked path and a pod that is not Ready.
        is_blocked = isinstance(error, Forbidden) or (key, PORT) in kube.pod_router.routes.inconclusive
        if is_blocked or "Ready" not in get_true_condition_types(pod):
            return []
        return parse_status_reply(name, ordinal, b"")
    return parse_status_reply(name, ordinal, body)


def is_syncing_volume(kube: Kube, namespace: str, pod_name: str, is_broker: bool) -> bool:
    """Return whether the pod's agent reports that it keeps its volume synced; False without a reply."""
    if is_broker:
        _use_port_forward(kube, namespace, pod_name)
    duties = _read_duties_once(kube, namespace, pod_name)
    return any(duty in duties and not duties[duty] for duty in (LOST_WRITES, MEMBER_SYNC))


def read_damaged_groups(kube: Kube, namespace: str, pod_name: str) -> tuple[str, ...]:
    """Return the raft groups in which a member's agent reports missing records; none without a reply."""
    return missing_records.parse_problem(str(_read_duties_once(kube, namespace, pod_name).get(RECORD_GUARD)))


def _use_port_forward(kube: Kube, namespace: str, pod_name: str) -> None:
    """Skip the API server's proxy, which the broker's NetworkPolicy does not admit."""
    kube.pod_router.routes.needs_port_forward.setdefault((namespace, pod_name), True)


def _read_duties_once(kube: Kube, namespace: str, pod_name: str) -> Object:
    """Return each duty's problem; empty without a reply."""
    with contextlib.suppress(Forbidden, Unreachable):
        return _parse_duties(_read_status(kube, namespace, pod_name, retry=False)) or {}
    return {}


def _read_status(kube: Kube, namespace: str, pod_name: str, retry: bool = True) -> bytes:
    limits: Object = {"max_bytes": MAX_REPLY_BYTES, "timeout_seconds": TIMEOUT_SECONDS}
    return kube.proxy(namespace, pod_name, PORT, STATUS_PATH, retry=retry, **limits).body


def _parse_duties(body: bytes) -> Object | None:
    """Return each duty's problem; None if the body is not an agent's status."""
    with contextlib.suppress(ValueError):
        if isinstance(duties := parse_json_object(body).get("duties"), dict):
            return duties
    return None


def parse_status_reply(pod_name: str, ordinal: int | None, body: bytes) -> list[Reason]:
    """Return the findings for an agent's reply.

    :param ordinal: None for the broker.
    """
    duties = _parse_duties(body)
    if duties is None:
        text = f"The agent in pod {pod_name} does not report whether its duties work."
        return [Reason("duty_failed", text, ordinal)]
    return [_explain(pod_name, ordinal, duty, str(problem)) for duty, problem in duties.items() if problem]


def _build_volume_finding(code: str, pod_name: str, detail: str = "") -> Reason:
    """Return the finding for a state of a server's volume."""
    text = _TEXT_BY_CODE[code].format(pod=pod_name, detail=format_safe_excerpt(detail))
    return Reason(code, text, hint=_HINT_BY_CODE.get(code, ""))


def _explain(pod_name: str, ordinal: int | None, duty: str, problem: str) -> Reason:
    code, _colon, detail = problem.partition(": ")
    if code == SYNC_STALLED or (ordinal is None and code in _TEXT_BY_CODE):
        return replace(_build_volume_finding(code, pod_name, detail), member=ordinal)
    if ordinal is not None and (groups := missing_records.parse_problem(problem)):
        return explain_damaged_groups(ordinal, groups)
    text = (
        f"The duty {format_safe_excerpt(duty)} of the agent in pod {pod_name} does not work:"
        f" {format_safe_excerpt(problem)}"
    )
    return Reason("duty_failed", text, ordinal)
