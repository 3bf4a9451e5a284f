# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the summary that ends a playbook: result, cost, warnings and next step. Pure."""

from __future__ import annotations

import dataclasses
import re
import typing as t
from collections.abc import Container, Iterable, Mapping, Sequence

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import end_sentence
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import (
    Step,
    list_steps,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import get_rule
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import sanitize_line
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.warning_list import (
    merge_by_code,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.messages.message_risk import (
    add_counts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.kubectl_commands import (
    strip_backticks,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import commands
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.outcome import find_last_state

Result = Mapping[str, t.Any]

NO_RESULT: Result = {"failed": True, "msg": "The run ended before its first step. See the error above."}
WARNING_BY_BACKUP_LEVEL = {
    0: "The backup is not verified: its files were not read back. It does not count as a usable backup.",
    1: (
        "The backup is not fully verified: its files were read back, but no RobustMQ server was started on"
        " them to test that the data loads."
    ),
}
# After these failures, the status and evidence playbooks would fail in the same way.
NO_CONNECTION = frozenset({"unreachable", "unauthorized", "missing_library", "api_failing"})
# These failures are about the request, so the state of the cluster does not explain them.
BAD_REQUEST = frozenset(
    {"bad_input", "forbidden", "line_end", "variable_overruled", "variable_unknown", "variable_unread"}
    | {"config_owned", "config_other_version", "log_level_invalid", "receipt_missing", "receipt_unreadable"}
)
NEXT_BY_STATE = {
    "canary": "Check the upgraded member. Then run the ``upgrade`` playbook with ``pc_canary=false`` to"
    " continue, or run the ``rollback`` playbook.",
    "paused": "Run the ``pause`` playbook with ``pc_paused=false`` to allow updates again.",
}
NEXT_BY_OPERATION = {
    "deploy": "Connect your MQTT brokers to the cluster, then run the ``backup`` playbook.",
    "evidence": "Review the support bundle before you share it.",
    "hibernate": "To start the members again, run the ``wake`` playbook.",
    "report": "Open the report in a browser.",
}
# After a success, the hint of the first of these warnings is the next step.
URGENT_WARNINGS = ("brokers_several", "revisions_differ", "broker_outdated", "mqtt_published")
UNDO_UPDATE_ADVICE = "If the update caused this, undo it with the ``rollback`` playbook."
TEST_MESSAGES_ADVICE = (
    "To test that MQTT messages flow, run the ``status`` playbook with ``pc_status_probe=true``."
)
CONVERT_BROKER_ADVICE = (
    "The members are converted for this release. To convert the broker too, run the ``broker`` playbook at a"
    " time when all MQTT clients may be disconnected."
)
FLEET_ADVICE = (
    "To see all findings of one cluster, run the status playbook for that cluster's inventory host. For the"
    " cluster in the worst state, run:"
)
AFTER_LOST_NAMESPACE_ADVICE = (
    "If you have a managed broker, run the ``broker`` playbook, because the MQTT users and passwords are"
    " those of the backup. If you used them, also run the ``schedule`` playbook, the ``monitoring`` playbook"
    " and, for pc_protect, the ``deploy`` playbook."
)
SELECT_CLUSTER_ADVICE = "First check that this run selected the right cluster; see the last warning above."
KEEP_OUTSIDE_TEXT = (
    "After the loss of the namespace, you need your variables file, the Secrets that it names, and the files"
    " that these commands write. Keep them secret, and outside the Kubernetes cluster:"
)
NEEDS_NO_CHECK = ("destroy", "drill", "history", "monitoring", "pause", "status")
ROLES_BEFORE_MEMBERS = ("storage", "config")
RELEASE_OPERATIONS = ("broker", "deploy", "history", "rollback", "upgrade")
READ_ONLY = ("history", "status")
WARNING_CODE = re.compile(r"([a-z_]+): ")
# pc_destroy returns one long line. On the screen, each sentence and each kept volume starts a row.
DESTROY_ROW_END = re.compile(r"(?<=\.) |(?<=\),) ")


class SummaryRow(t.NamedTuple):
    """One line of a summary. A row without a label continues the previous row."""

    label: str
    text: str


@dataclasses.dataclass(frozen=True)
class PlaybookRun:
    """The input for a playbook's final summary: the task results of one role on one cluster."""

    operation: str  # the playbook's name; empty if it is unknown
    results: Sequence[Result]  # the registered results, with the main result last
    target: commands.ClusterArguments
    notes: Sequence[str] = ()
    check_mode: bool = False
    ambiguity: str = ""  # why the user may have meant another cluster; empty if the target is clear
    screen_shown: bool = False  # the results' status screens, which have the warnings, were printed
    duration_seconds: float = 0.0
    role: str = ""  # the role that prints the summary
    play_roles: Container[str] = ()  # all roles of a user's own play
    are_warnings_printed: bool = False  # Ansible has shown the modules' ``warnings``, all for this host

    @property
    def completed_results(self) -> list[Result]:
        """The results up to the first failure. Any later result is from an earlier run of the role."""
        results = []
        for result in self.results:
            if result and not result.get("skipped"):
                results.append(result)
                if result.get("failed"):
                    break
        return results or [NO_RESULT]


def build_summary_rows(run: PlaybookRun) -> list[SummaryRow]:
    """Return the rows of a playbook's final summary: result, impact, warnings and next step."""
    results = run.completed_results
    failure = results[-1] if results[-1].get("failed") else None
    warnings = list(dict.fromkeys(text for result in results for text in _list_warnings(result)))

    rows = _describe_failure(failure, results) if failure else _describe_success(run, results)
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
        advice, to_paste = _suggest_next_step_after_failure(run, failure)
    else:
        advice, to_paste = _suggest_next_step_after_success(run, results[-1], warnings)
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


def _describe_success(run: PlaybookRun, results: Sequence[Result]) -> list[SummaryRow]:
    last = results[-1]
    if run.check_mode and run.operation not in READ_ONLY:
        outcome = "check mode, nothing was changed"
    elif last.get("healthy") is False:
        outcome = "UNHEALTHY"
    elif last.get("state") == "planned":
        outcome = "planned, nothing was changed"
    else:
        state = _describe_end(run, results)
        outcome = f"{state}, {'changed' if _has_changed(results) else 'nothing was changed'}"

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


def _describe_end(run: PlaybookRun, results: Sequence[Result]) -> str:
    """Return how a successful run has left the release of members and broker."""
    state = find_last_state(results)
    if state in ("canary", "paused", "rolled_back"):
        return state
    codes = {text.partition(":")[0] for result in results for text in _list_warnings(result)}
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
    if _has_changed(results):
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


def _has_changed(results: Iterable[Result]) -> bool:
    return any(result.get("changed") for result in results)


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
        texts.append(f"{_refer_to_warnings(on_screen)}, after the table of members.")
    if printed:
        codes = ", ".join(sorted({match[1] for text in printed if (match := WARNING_CODE.match(text))}))
        texts.append(f"{_refer_to_warnings(printed)}{f' ({codes})' if codes else ''}.")
    texts += [text for text in warnings if text not in {*on_screen, *printed, run.ambiguity}]
    return [SummaryRow("Warning", text) for text in texts]


def _refer_to_warnings(texts: set[str]) -> str:
    return f"See the {len(texts)} warning{'s' * (len(texts) > 1)} above"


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


def _suggest_next_step_after_failure(run: PlaybookRun, failure: Result) -> tuple[str, list[str]]:
    """Return advice on what to do after a failed run, and the commands to paste for it."""
    hint, reason = failure.get("hint") or "", failure.get("reason")
    if run.operation == "fleet" and any(
        entry["health"].get("reason") == reason for entry in failure.get("clusters", ())
    ):
        return _suggest_step_for_fleet(run, failure)
    if reason in NO_CONNECTION or run.operation in ("", "fleet"):  # fleet has no single cluster to name
        return hint or "Correct the error and run the playbook again.", []

    steps = _read_steps(failure)
    if _is_stopped_by_updated_member(run, failure):
        hint, steps = f"{hint} {strip_backticks(UNDO_UPDATE_ADVICE)}", steps + list_steps(UNDO_UPDATE_ADVICE)
    named = commands.build_commands(steps, run.target, run.operation)
    is_bad_request = reason in BAD_REQUEST or str(failure.get("msg")).startswith("Invalid value ")
    if named or not reason or is_bad_request or run.operation == "evidence":
        return hint or "Correct the error and run the playbook again.", named

    playbook = "evidence" if run.operation == "status" else "status"
    purpose = "To collect a support bundle:" if playbook == "evidence" else "To check the cluster:"
    command = commands.build_follow_up_command(run.target, playbook, {}, run.operation)
    return f"{end_sentence(hint)} {purpose}".strip(), [command]


def _read_steps(result: Result) -> list[Step]:
    return [Step(**step) for step in result.get("hint_steps") or ()]


def _is_stopped_by_updated_member(run: PlaybookRun, failure: Result) -> bool:
    """Return whether an upgrade stopped at a problem that a rollback may fix, and was not rolled back."""
    rollback_results = run.results[run.results.index(failure) + 1 :] if failure in run.results else []
    return (
        run.operation == "upgrade"
        and failure.get("state") == "held"
        and get_rule(failure.get("reason") or "").fixable_by_new_pod
        and not any(result and not result.get("skipped") for result in rollback_results)
    )


def _suggest_next_step_after_success(
    run: PlaybookRun, result: Result, warnings: Sequence[str]
) -> tuple[str, list[str]]:
    """Return advice on what to do after a successful run, and the commands to paste for it."""
    state = result.get("state")
    if run.operation == "fleet":
        return _suggest_step_for_fleet(run, result)
    if run.role in ROLES_BEFORE_MEMBERS and "statefulset" in run.play_roles:
        return "", []
    if run.check_mode and run.operation not in READ_ONLY:
        if not _has_changed(run.completed_results):
            return "No action is needed.", []
        return "To apply the changes, run the playbook without check mode.", []
    if state == "planned":
        backup_id = (result.get("backup") or {}).get("id")
        confirmation = {"pc_confirm": run.target.variables.get("pc_name", "")}
        if backup_id:
            confirmation |= {"pc_backup_id": backup_id, "pc_confirm_backup": backup_id}
        rerun = commands.build_rerun_command(run.target, run.operation, confirmation)
        return "Review the plan above. To confirm and apply the plan, run:", [rerun]

    if result.get("first_backup"):
        advice = "To test the schedule, take the first backup now, and wait for its Job:"
        return advice, [result["first_backup"]]

    hints = (reason.get("next") for reason in result.get("reasons") or ())
    if result.get("healthy") is False and (hint := next(filter(None, hints), "")):
        return hint, commands.build_commands(_read_steps(result), run.target, run.operation)

    advice = _choose_advice_after_success(run, result, warnings)
    if result.get("not_restored"):
        advice += f" {AFTER_LOST_NAMESPACE_ADVICE}"
    return strip_backticks(advice), commands.build_commands(list_steps(advice), run.target, run.operation)


def _choose_advice_after_success(run: PlaybookRun, result: Result, warnings: Sequence[str]) -> str:
    state = result.get("state")
    if result.get("healthy") is False:
        return "Run the ``evidence`` playbook to collect a support bundle."
    if state in NEXT_BY_STATE and run.operation != "history":
        return NEXT_BY_STATE[state]
    if backup_id := result.get("last_backup"):  # no command is offered, because it would select this cluster
        return (
            f"Restore backup {backup_id} in the other Kubernetes cluster."
            " The steps are in docs/docsite/rst/move.rst."
        )
    if run.operation == "backup":
        return _suggest_step_after_backup(result)
    if run.operation == "destroy" and result.get("kept"):
        return (
            "To list the remaining volumes and backups, run the ``backup`` playbook with"
            " ``pc_list_kept=true``."
        )
    if run.role in ROLES_BEFORE_MEMBERS:
        return "To create or update the members, run the role statefulset."
    if run.role == "statefulset" and "broker" in run.play_roles:
        return ""
    if broker_advice := _suggest_step_for_brokers(run, result, warnings):
        return broker_advice
    if run.operation in NEEDS_NO_CHECK:
        return "Review the warnings." if warnings else "No action is needed."
    return NEXT_BY_OPERATION.get(run.operation, "To check the cluster, run the ``status`` playbook.")


def _suggest_step_for_fleet(run: PlaybookRun, result: Result) -> tuple[str, list[str]]:
    worst = next((entry["host"] for entry in result.get("clusters", ()) if entry["reason"]), None)
    if worst is None:
        return "No action is needed.", []
    return FLEET_ADVICE, [
        commands.build_follow_up_command(run.target, "status", {"pc_hosts": worst}, "fleet")
    ]


def _suggest_step_after_backup(result: Result) -> str:
    if "listed" in result:
        return _suggest_step_after_listing(result)
    if result.get("password_changed"):
        return (
            "Give the new password to everything else that uses the repository, and to any tool that writes"
            " the Secret."
        )
    if "plan" in result or "password_changed" in result:  # no backup was taken
        return "Review the warnings." if result.get("warnings") else "No action is needed."
    if result.get("level") == 0:
        return "Run the ``backup`` playbook with ``pc_backup_verify=true`` to create a usable backup."
    backup_id = result.get("id") or "latest"
    return (
        "To test that the backup can be restored, run the ``drill`` playbook with"
        f" ``pc_backup_id={backup_id}``."
    )


def _suggest_step_after_listing(result: Result) -> str:
    if not result["listed"]:
        return "No action is needed."
    reuse = (
        " To make the members use kept volumes again, run the ``recover`` playbook with ``pc_volumes=NAMES``."
    )
    return (
        "To delete any of these, run the ``backup`` playbook with ``pc_list_kept=false`` and"
        f" ``pc_delete_kept=NAMES``.{reuse if result.get('kept_volumes') else ''} Separate the names with commas."
    )


def _suggest_step_for_brokers(run: PlaybookRun, result: Result, warnings: Sequence[str]) -> str:
    """Return what the MQTT service needs after a successful run; empty if it needs nothing."""
    if run.operation == "restore" and result.get("changed") and not result.get("managed_broker"):
        return (
            "Restart every broker, because brokers still cache data from before the restore. Then run the"
            " ``status`` playbook."
        )
    for code in URGENT_WARNINGS:
        is_relevant = code != "revisions_differ" or run.operation in RELEASE_OPERATIONS
        if is_relevant and any(text.startswith(code) for text in warnings):
            return get_rule(code).hint
    if result.get("connection"):
        return TEST_MESSAGES_ADVICE
    applied = next((each for each in run.results if each and each.get("broker")), {})
    return _suggest_broker_after_deploy(applied) if run.operation == "deploy" else ""


def _suggest_broker_after_deploy(applied: Result) -> str:
    """Return the next step for the managed broker; empty if the cluster cannot have one."""
    if applied.get("managed_broker"):
        return CONVERT_BROKER_ADVICE if applied.get("conversion_steps") else TEST_MESSAGES_ADVICE
    # Only the profile whose members have a storage engine can have a managed broker.
    if applied.get("broker", {}).get("ports", {}).get("engine"):
        return "To serve MQTT clients, run the ``broker`` playbook, unless you have your own broker."
    return ""
