# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What to say of many clusters at the end: a line for each, those that need somebody first. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.redact import readable

OURS = "robustmq.placement_center."
LOOKED_AT_NAMES = OURS + "pc_variables"  # has not been to the cluster
SUMMARY_ACTION = OURS + "pc_summary"  # only repeats the results of other tasks
WIDTH = 160
NOT_REACHED = "not reached"


class Line(t.NamedTuple):
    """One cluster's last word."""

    host: str
    good: bool
    word: str  # a state or a reason code
    text: str


def read(
    host: str, action: str, result: t.Mapping[str, t.Any], failed: bool, before: Line | None
) -> Line | None:
    """The line of a cluster after one more result; a failure stays, whatever is collected after it."""
    if before is not None and not before.good:
        return before
    if not action.startswith(OURS) or action == SUMMARY_ACTION or (action == LOOKED_AT_NAMES and not failed):
        return before
    if failed:
        reason = result.get("reason") or "failed"
        text = result.get("msg") or "no reason was given"
        return Line(host, False, _one(reason), _one(text))

    good = bool(result.get("healthy", True))
    word = result.get("state")
    text = result.get("summary") or result.get("id")
    if not word and not good and result.get("reasons"):
        word = result["reasons"][0].get("code")

    if before:
        word, text = word or before.word, text or before.text
    return Line(host, good, _one(word or "ok"), _one(text or ""))


def unreached(host: str, text: str) -> Line:
    """The line of a host on which nothing could run."""
    return Line(host, False, "unreachable", _one(text))


def table(lines: t.Collection[Line], asked: t.Collection[str]) -> list[str]:
    """The summary. :param asked: every host that the play was for, also those that it never came to."""
    reached = {line.host for line in lines}
    rows = list(lines)
    for name in asked:
        if name not in reached:
            rows.append(Line(name, False, NOT_REACHED, "the play ended before"))

    rows.sort(key=lambda line: (line.good, line.word == NOT_REACHED, line.host))

    host = max((len(line.host) for line in rows), default=0)
    word = max((len(line.word) for line in rows), default=0)
    good = sum(line.good for line in rows)
    told = [f"{good} of {len(rows)} clusters are as they should be"]

    for line in rows:
        text = f"{line.host:{host}}  {line.word:{word}}  {line.text}"
        told.append(text.rstrip()[:WIDTH])
    return told


def _one(text: object) -> str:
    return " ".join(readable(text).split())
