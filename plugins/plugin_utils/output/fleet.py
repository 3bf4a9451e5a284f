# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the table of a run on many clusters: one line per cluster, with failures first. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable, Mapping

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import sanitize_line

COLLECTION_PREFIX = "robustmq.placement_center."
VARIABLES_ACTION = COLLECTION_PREFIX + "pc_variables"  # does not contact the cluster
SUMMARY_ACTION = COLLECTION_PREFIX + "pc_summary"  # only repeats the results of other tasks
FLEET_ACTION = COLLECTION_PREFIX + "pc_fleet"  # runs on one host, and has the results of all hosts
MAX_WIDTH = 160
NOT_REACHED = "not reached"


class ClusterResultLine(t.NamedTuple):
    """One cluster's line in the table of results. It shows the cluster's latest task result."""

    host: str
    good: bool
    word: str  # a state or a reason code
    text: str


def update_cluster_line(
    host: str, action: str, result: Mapping[str, t.Any], failed: bool, before: ClusterResultLine | None
) -> ClusterResultLine | None:
    """Return the cluster's table line, updated with a new task result.

    A line that already shows a failure stays unchanged.

    :param before: the cluster's line so far, or None if it has none yet.
    """
    if before is not None and not before.good:
        return before
    if (
        not action.startswith(COLLECTION_PREFIX)
        or action == SUMMARY_ACTION
        or (action == VARIABLES_ACTION and not failed)
    ):
        return before
    if failed:
        reason = result.get("reason") or "failed"
        text = result.get("msg") or "no reason was given"
        return ClusterResultLine(host, False, _to_one_line(reason), _to_one_line(text))

    good = bool(result.get("healthy", True))
    word = result.get("state")
    text = result.get("summary") or result.get("id")
    if not word and not good and result.get("reasons"):
        word = result["reasons"][0].get("code")

    if before:
        word, text = word or before.word, text or before.text
    return ClusterResultLine(host, good, _to_one_line(word or "ok"), _to_one_line(text or ""))


def list_fleet_lines(clusters: Iterable[Mapping[str, t.Any]]) -> list[ClusterResultLine]:
    """Return a line for each entry in the ``clusters`` result of pc_fleet."""
    return [
        ClusterResultLine(
            entry["host"], bool(entry["health"].get("healthy")), entry["reason"] or "ok", entry["message"]
        )
        for entry in clusters
    ]


def build_unreachable_host_line(host: str, text: str) -> ClusterResultLine:
    """Return the line for a host that Ansible could not reach."""
    return ClusterResultLine(host, False, "unreachable", _to_one_line(text))


def format_table(lines: Collection[ClusterResultLine], play_hosts: Collection[str]) -> list[str]:
    """Return the table of results as lines of text, one per cluster, with failures first.

    :param play_hosts: all hosts of the play, including hosts that the play never reached.
    """
    reached = {line.host for line in lines}
    rows = list(lines)
    for name in play_hosts:
        if name not in reached:
            rows.append(ClusterResultLine(name, False, NOT_REACHED, "the play ended before this cluster"))

    rows.sort(key=lambda line: (line.good, line.word == NOT_REACHED, line.host))

    host = max((len(line.host) for line in rows), default=0)
    word = max((len(line.word) for line in rows), default=0)
    good = sum(line.good for line in rows)
    output = [f"{good} of {len(rows)} clusters are OK"]

    for line in rows:
        text = f"{line.host:{host}}  {line.word:{word}}  {line.text}"
        output.append(text.rstrip()[:MAX_WIDTH])
    return output


def _to_one_line(text: object) -> str:
    return " ".join(sanitize_line(text).split())
