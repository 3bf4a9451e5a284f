# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the outcome of an operation, which is small enough to pass between AWX jobs. Pure."""

from __future__ import annotations

import itertools
import re
import typing as t
from collections.abc import Iterable, Mapping, Sequence

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import sanitize_line
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipt import (
    format_receipt_filename,
)

Result = Mapping[str, t.Any]

MAX_MESSAGE_LENGTH = 400  # characters of a message
SEE_OUTPUT = "See the job output."
SENTENCE_END = re.compile(r"(?<=\.) ")
COMMAND_STARTS = ("kubectl ", "env KUBECONFIG=")
CLUSTERS_ARTIFACT = "placement_center_clusters"
NO_RESULT: Result = {"failed": True, "msg": f"The run ended before its first step. {SEE_OUTPUT}"}


def build_job_artifact(
    results: Iterable[Result],
    host: str,
    evidence: Result | None = None,
    way_back: Result | None = None,
    otherwise: str = "done",
) -> dict[str, t.Any]:
    """Condense a role's task results into one small dictionary, for use as an AWX job artifact.

    The dictionary describes the first failed task, or the last task if none failed. ``healthy`` and
    ``changed`` take all tasks into account, including the rollback. ``message`` ends with the changes of
    earlier tasks.

    :param results: the registered results in task order. A task that did not run has an empty result.
    :param evidence: the result of collecting the support bundle. It is used only after a failure.
    :param way_back: the result of the rollback.
    :param otherwise: the state to report if the result has none.
    """
    ran = [result for result in results if result and not result.get("skipped")]
    failed = next((result for result in ran if result.get("failed")), None)
    main_result = failed or (ran[-1] if ran else NO_RESULT)
    rollback = way_back or {}
    archive = evidence or {}

    earlier = itertools.takewhile(lambda result: result is not main_result, ran)
    everything = [*ran, rollback]
    health_values = [result["healthy"] for result in everything if isinstance(result.get("healthy"), bool)]

    return {
        "host": str(host),
        "state": _get_state(main_result)
        or _get_failure_state(main_result)
        or _find_unfinished_update(ran)
        or str(otherwise),
        "reason": str(main_result.get("reason") or _get_first_reason_code(main_result)),
        "message": _build_message(main_result, earlier),
        "healthy": health_values[-1] if health_values else None,
        "changed": any(result.get("changed") for result in everything),
        "receipt": _get_receipt_filename(main_result),
        "id": str(main_result.get("id") or ""),
        "way_back": str(rollback.get("state") or _get_failure_state(rollback)),
        "file": str((archive if failed else main_result).get("path") or ""),
    }


def build_stats_by_host(host: str, playbook: str, artifact: Result) -> dict[str, t.Any]:
    """Return the ``ansible_stats`` that add one host's outcome to the artifact of all clusters.

    AWX drops statistics that are ``per_host``. So the host is a key, and Ansible merges the dictionaries.
    """
    data = {CLUSTERS_ARTIFACT: {host: {playbook: dict(artifact)}}}
    return {"data": data, "per_host": False, "aggregate": True}


def build_fleet_stats(results: Iterable[Result]) -> dict[str, t.Any]:
    """Return the same ``ansible_stats`` for every host in the results of pc_fleet."""
    by_host = {
        entry["host"]: {"fleet": build_job_artifact([entry["health"]], entry["host"])}
        for result in results
        for entry in result.get("clusters", ())
    }
    return {"data": {CLUSTERS_ARTIFACT: by_host}, "per_host": False, "aggregate": True}


def find_last_state(results: Iterable[Result]) -> str:
    """Return the last state that a task has reported; empty if none has."""
    return ["", *filter(None, map(_get_state, results))][-1]


def _find_unfinished_update(results: Iterable[Result]) -> str:
    state = find_last_state(results)
    return state if state in ("canary", "paused", "unfinished") else ""


def _get_failure_state(result: Result) -> str:
    return "failed" if result.get("failed") else ""


def _get_state(result: Result) -> str:
    """Return the operation's state from a task result, or an empty string if it has none.

    A result with a ``path`` counts as having none, because Ansible sets its ``state`` to the file type.
    """
    return "" if result.get("path") else str(result.get("state") or "")


def _get_first_reason_code(result: Result) -> str:
    """Return the first reason code of an unhealthy result, or an empty string."""
    if result.get("healthy", True) or not result.get("reasons"):
        return ""
    return str(result["reasons"][0].get("code", ""))


def _get_receipt_filename(result: Result) -> str:
    """Return the file name of the receipt (operation record), which is also its key in the ConfigMap."""
    receipt = result.get("receipt") or {}
    started = receipt.get("started")
    operation = receipt.get("operation")
    if started and operation:
        return format_receipt_filename(str(started), str(operation))
    return str(result.get("receipt_path") or "").rpartition("/")[2]


def _build_message(main_result: Result, earlier: Iterable[Result]) -> str:
    """Return one line with the main result's text, followed by what the earlier tasks changed."""
    changes = [text for each in earlier if each.get("changed") for text in _list_sentences(each)]
    ending = _shorten(changes, MAX_MESSAGE_LENGTH // 2)
    space_left = MAX_MESSAGE_LENGTH - (len(f"; {ending}") if ending else 0)
    return _join([_shorten(_list_sentences(main_result), space_left), ending])


def _list_sentences(result: Result) -> list[str]:
    """Return a result's text in the parts that can be omitted separately.

    A hint is one part, because its last sentence can be a warning about its first. A command on a line of
    its own is omitted with the sentence that introduces it, because it connects as the finished job did.
    """
    text, hint = result.get("msg") or result.get("summary") or "", str(result.get("hint") or "")
    hint = hint if str(text).endswith(hint) else ""
    lines = text if isinstance(text, (list, tuple)) else [str(text).removesuffix(hint)]
    sentences: list[str] = []
    for line in (" ".join(str(each).split()) for each in lines):
        if line.startswith(COMMAND_STARTS) and sentences and sentences[-1].endswith(":"):
            sentences.pop()
        else:
            sentences += SENTENCE_END.split(line)
    return [each for each in (*sentences, " ".join(hint.split())) if each]


def _shorten(sentences: Sequence[str], max_length: int) -> str:
    """Return as many complete sentences as fit, and refer to the job output for the others."""
    kept, ending = sentences[:max_length], ""  # the limit bounds the loop
    while len(kept) > 1 and len(_join([*kept, ending])) > max_length:
        kept, ending = kept[:-1], SEE_OUTPUT
    line = _join([*kept, ending])
    return sanitize_line(line if len(line) <= max_length else kept[0], max_length)


def _join(sentences: Iterable[str]) -> str:
    """Return one line, with a semicolon after each part that has no final punctuation."""
    *first, last = [*filter(None, sentences)] or [""]
    return " ".join([*(each if each[-1] in ".:…" else f"{each};" for each in first), last])
