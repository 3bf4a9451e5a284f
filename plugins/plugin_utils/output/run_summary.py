# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the summary that ends a playbook: result, cost, warnings and next step. Pure."""

from __future__ import annotations

import re
import typing as t
from collections.abc import Mapping, Sequence

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import end_sentence
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import sanitize_line
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.warning_list import (
    merge_by_code,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.messages.message_risk import (
    add_counts,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import commands, next_step
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.outcome import find_last_state
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.playbook_run import (
    READ_ONLY,
    RELEASE_OPERATIONS,
    PlaybookRun,
    Result,
    has_changed,
)

WARNING_BY_BACKUP_LEVEL = {
    0: "The backup is not verified: its files were not read back. It does not count as a usable backup.",
    1: (
        "The backup is not fully verified: its files were read back, but no RobustMQ server was started on"
        " them to test that the data loads."
    ),
}
SELECT_CLUSTER_ADVICE = "First check that this run selected the right cluster; see the last warning above."
KEEP_OUTSIDE_TEXT = (
    "After the loss of the namespace, you need your variables file, the Secrets that it names, and the files"
    " that these commands write. Keep them secret, and outside the Kubernetes cluster:"
)
WARNING_CODE = re.compile(r"([a-z_]+): ")
# pc_destroy returns one long line. On the screen, each sentence and each kept volume starts a row.
DESTROY_ROW_END = re.compile(r"(?<=\.) |(?<=\),) ")


class SummaryRow(t.NamedTuple):
    """One line of a summary. A row without a label continues the previous row."""

    label: str
    text: str


def is_worth_showing(run: PlaybookRun) -> bool:
    """Return False for a role that only prepared the play's statefulset role, and has nothing to report."""
    has_news = any(result.get("failed") or _list_warnings(result) for result in run.completed_results)
    return not run.precedes_members or has_news or any(run.notes) or bool(run.ambiguity)


def build_summary_rows(run: PlaybookRun) -> list[SummaryRow]:
    """Return the rows of a playbook's final summary: result, impact, warnings and next step."""
    results = run.completed_results
    failure = results[-1] if results[-1].get("failed") else None
    warnings = list(dict.fromkeys(text for result in results for text in _list_warnings(result)))

    rows = _describe_failure(failure, results) if failure else _describe_success(run, warnings)
    rows += [SummaryRow("Note", note) for note in run.notes if note]
    rows.append(SummaryRow("Duration", f"{run.duration_seconds:.1f} s"))
    counts = _list_failed_write_counts(run)
    failed_writes = add_counts(counts)
    for result in results:
        rows += _describe_data_impact(
            result,
            is_plan=run.check_mode or result.get("state") in ("planned", "held"),
            may_have_lost_messages=failed_writes != 0,
        )
    if counts:
        rows.append(SummaryRow("Messages", _format_failed_writes(failed_writes)))
    rows += _describe_warnings(run, warnings)

    if failure:
        advice, to_paste = next_step.suggest_after_failure(run, failure)
    else:
        advice, to_paste = next_step.suggest_after_success(run, results[-1], warnings)
    if run.ambiguity:  # a command would name the doubtful cluster, and so pass the check for ambiguity
        rows.append(SummaryRow("Warning", run.ambiguity))
        advice, to_paste = (f"{SELECT_CLUSTER_ADVICE} {advice}" if to_paste else advice), []
    rows = [SummaryRow(label, sanitize_line(text)) for label, text in [*rows, ("Next", advice)]]
    # A command is never truncated, because its last arguments select the cluster.
    rows += [SummaryRow("", sanitize_line(command, len(command))) for command in to_paste]
    rows.append(SummaryRow("", sanitize_line(commands.describe_omitted_settings(run.target, to_paste))))
    rows += [] if run.check_mode else _describe_what_to_save(results[-1])
    return [row for row in rows if row.text]


def _describe_what_to_save(result: Result) -> list[SummaryRow]:
    to_paste = result.get("keep_outside") or ()
    rows = [SummaryRow("", sanitize_line(command, len(command))) for command in to_paste]
    return [SummaryRow("Save", KEEP_OUTSIDE_TEXT), *rows] if rows else []


def format_row(row: SummaryRow) -> str:
    """Return the row as an indented line, with its text in the second column."""
    label = f"{row.label}:" if row.label else ""
    return f"  {label:<10} {row.text}"


def _describe_success(run: PlaybookRun, warnings: Sequence[str]) -> list[SummaryRow]:
    results = run.completed_results
    last = results[-1]
    if run.check_mode and run.operation not in READ_ONLY:
        outcome = "check mode, nothing was changed"
    elif last.get("healthy") is False:
        outcome = "UNHEALTHY"
    elif last.get("state") == "planned":
        outcome = "planned, nothing was changed"
    else:
        state = _describe_end(run, warnings)
        outcome = f"{state}, {'changed' if has_changed(results) else 'nothing was changed'}"

    rows = [SummaryRow("Result", outcome)]
    for result in results:
        summary = result.get("summary") or []
        if isinstance(summary, str):
            summary = DESTROY_ROW_END.split(summary) if run.operation == "destroy" else [summary]
        rows += [SummaryRow("", line) for line in summary]
    path = "" if run.check_mode else last.get("path") or ""
    return [
        *dict.fromkeys(rows),
        SummaryRow("File", path),
        SummaryRow("Metrics", last.get("metrics_dest") or ""),
    ]


def _describe_end(run: PlaybookRun, warnings: Sequence[str]) -> str:
    """Return how a successful run has left the release of members and broker."""
    state = find_last_state(run.completed_results)
    if state in ("canary", "paused", "rolled_back"):
        return state
    codes = {text.partition(":")[0] for text in warnings}
    if run.operation in RELEASE_OPERATIONS and (state == "unfinished" or "revisions_differ" in codes):
        return "update unfinished"
    return (
        "broker not updated" if run.operation in RELEASE_OPERATIONS and "broker_outdated" in codes else "done"
    )


def _describe_failure(failure: Result, results: Sequence[Result]) -> list[SummaryRow]:
    outcome = "FAILED"
    if failure.get("reason"):
        outcome += f" with reason code {failure['reason']}"
    if failure.get("state") in ("held", "rolled_back"):
        outcome += f", state {failure['state']}"
    if has_changed(results):
        outcome += ", after making changes"

    message = str(failure.get("msg") or "").removesuffix(failure.get("hint") or "").rstrip()
    refusals = failure.get("refusals") or []
    if refusals and message.startswith(refusals[0]["message"]):
        message = refusals[0]["message"]  # without the reference to the other refusals, which follow

    completed = [
        result["summary"] for result in results[:-1] if result.get("changed") and result.get("summary")
    ]
    rows = [SummaryRow("Result", outcome), *(SummaryRow("Done", text) for text in completed)]
    rows.append(SummaryRow("Error", message))
    for problem in [*refusals, *(failure.get("reasons") or [])]:
        if isinstance(problem, Mapping) and not _is_same_problem(problem.get("message", ""), message):
            hint = problem.get("hint") or ""
            rows.append(
                SummaryRow(
                    "Also", _format_warning_or_error(problem, "" if hint == failure.get("hint") else hint)
                )
            )
    return rows


def _is_same_problem(text: str, error: str) -> bool:
    """Return whether one message quotes the other, as happens when two checks report the same finding."""
    return text in error or (bool(error) and error in text)


def _format_warning_or_error(finding: str | Result, hint: str = "") -> str:
    if not isinstance(finding, Mapping):
        return str(finding).strip()
    text = ": ".join(filter(None, (finding.get("code") or finding.get("reason"), finding.get("message"))))
    return f"{end_sentence(text)} {hint}" if hint else text


def _describe_warnings(run: PlaybookRun, warnings: Sequence[str]) -> list[SummaryRow]:
    """Return a row for each warning. Those that a status screen or Ansible has shown are only counted."""
    on_screen: set[str] = set()
    printed: set[str] = set()
    for result in run.completed_results:
        if run.screen_shown and result.get("screen"):
            on_screen.update(_list_warnings({"concerns": result.get("concerns")}))
        if run.are_warnings_printed:
            printed.update(_list_warnings({"warnings": result.get("warnings")}))
    printed -= {*on_screen, run.ambiguity}

    texts = []
    if on_screen:
        texts.append(f"{_count_warnings(on_screen)}, after the table of members.")
    if printed:
        codes = ", ".join(sorted({match[1] for text in printed if (match := WARNING_CODE.match(text))}))
        texts.append(f"{_count_warnings(printed)}{f' ({codes})' if codes else ''}.")
    texts += [text for text in warnings if text not in {*on_screen, *printed, run.ambiguity}]
    return [SummaryRow("Warning", text) for text in texts]


def _count_warnings(texts: set[str]) -> str:
    return f"See the {len(texts)} warnings above" if len(texts) > 1 else "See the warning above"


def _list_warnings(result: Result) -> list[str]:
    receipt = result.get("receipt") or {}
    findings = [finding for each in (result, receipt) for finding in each.get("concerns") or ()]
    if all(isinstance(finding, Mapping) for finding in findings):
        findings = merge_by_code(findings)
    warnings = [_format_warning_or_error(finding) for finding in [*findings, *(result.get("warnings") or ())]]
    is_new_backup = result.get("id") and result.get("state") == "done"
    if is_new_backup and result.get("level") in WARNING_BY_BACKUP_LEVEL:
        warnings.insert(0, WARNING_BY_BACKUP_LEVEL[result["level"]])
    return warnings


def _describe_data_impact(result: Result, is_plan: bool, may_have_lost_messages: bool) -> list[SummaryRow]:
    receipt = result.get("receipt") or {}
    gap_ms = (receipt.get("totals") or {}).get("longest_write_gap_ms")
    lost_writes = (receipt.get("writer") or {}).get("lost")

    rows = []
    if gap_ms is not None:
        rows.append(SummaryRow("Write gap", f"{gap_ms:.0f} ms at most"))
    if receipt.get("clients"):
        rows.append(SummaryRow("Clients", _format_client_impact(receipt["clients"])))
    if restart := result.get("broker_restart"):
        rows.append(SummaryRow("Outage", _format_broker_restart(restart)))
        rows.append(SummaryRow("Receipt", restart["receipt_path"]))
    if lost_writes == 0 and may_have_lost_messages:
        rows.append(SummaryRow("Metadata", "all acknowledged test writes were kept"))
    elif lost_writes is not None:
        rows.append(SummaryRow("Data lost", f"{lost_writes or 'none'} of the acknowledged test writes"))
    if result.get("lost"):
        rows.append(
            SummaryRow("Would lose" if is_plan else "Data lost", _format_lost_raft_entries(result["lost"]))
        )

    volumes = [kept.get("volume") or kept.get("claim") for kept in result.get("kept") or ()]
    has_own_list = not result.get("failed") and "Kept: " in str(result.get("summary"))
    if volumes and not has_own_list:
        rows.append(
            SummaryRow("Would keep" if is_plan else "Kept", f"volumes {', '.join(map(str, volumes))}")
        )
    return [*rows, SummaryRow("Receipt", result.get("receipt_path") or "")]


def _list_failed_write_counts(run: PlaybookRun) -> list[int | None]:
    """Return the broker's failed writes in each task, including the rollback after a failed update."""
    return [
        result["broker_failed_writes"]
        for result in (run.results if run.operation in ("upgrade", "deploy") else run.completed_results)
        # A health check has no receipt, and counts from the broker's start.
        if result and "broker_failed_writes" in result and "receipt_path" in result
    ]


def _format_failed_writes(count: int | None) -> str:
    if count is None:
        return (
            "unknown whether any were lost: the broker restarted, or its count of failed writes could not be"
            " read."
        )
    if count:
        return f"the broker FAILED to store {count}; those from MQTT 3.1.1 clients are lost"
    return "the broker counted no failed writes"


def _format_broker_restart(restart: Result) -> str:
    text = f"MQTT clients were disconnected for {restart['outage_seconds']:.0f} s."
    is_new = restart["image"] != restart["image_before"]
    return f"{text} The broker now runs image {restart['image']}." if is_new else text


def _format_client_impact(clients: Result) -> str:
    if not clients["measured"]:
        return f"not measured. {clients['reason']}"
    figures = f"publish gap {clients['publish_gap_ms']} ms, delivery delay {clients['delivery_delay_ms']} ms"
    return f"{figures} at most" if clients["flowing"] else f"{figures} so far; messages do not flow yet"


def _format_lost_raft_entries(groups: Sequence[Result]) -> str:
    losses = [f"{each['entries']} raft log entries of {each['group']}" for each in groups if each["entries"]]
    if unknown := [each["group"] for each in groups if each["entries"] is None]:
        losses.append(
            f"any writes to {', '.join(unknown)} after the backup (no member could report how many)"
        )
    return ", ".join(losses) or "no raft log entries"
