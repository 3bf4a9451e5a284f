# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses the advice and the commands with which a playbook's summary ends. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import end_sentence
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import (
    Step,
    list_steps,
    strip_backticks,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import get_rule
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import commands
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.playbook_run import (
    READ_ONLY,
    RELEASE_OPERATIONS,
    ROLES_BEFORE_MEMBERS,
    PlaybookRun,
    Result,
    has_changed,
)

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
    "expand": "Put the new size into your variables file.",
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
NEEDS_NO_CHECK = ("destroy", "drill", "history", "monitoring", "pause", "status")


def suggest_after_failure(run: PlaybookRun, failure: Result) -> tuple[str, list[str]]:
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


def suggest_after_success(run: PlaybookRun, result: Result, warnings: Sequence[str]) -> tuple[str, list[str]]:
    """Return advice on what to do after a successful run, and the commands to paste for it."""
    state = result.get("state")
    if run.operation == "fleet":
        return _suggest_step_for_fleet(run, result)
    if run.precedes_members:
        return "", []
    if run.check_mode and run.operation not in READ_ONLY:
        if has_changed(run.completed_results):
            return "To apply the changes, run the playbook without check mode.", []
        return _offer(run, _find_urgent_hint(run, warnings) or _refer_to_warnings(warnings))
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
    return _offer(run, advice)


def _offer(run: PlaybookRun, advice: str) -> tuple[str, list[str]]:
    return strip_backticks(advice), commands.build_commands(list_steps(advice), run.target, run.operation)


def _refer_to_warnings(warnings: Sequence[object]) -> str:
    return "Review the warnings." if warnings else "No action is needed."


def _find_urgent_hint(run: PlaybookRun, warnings: Sequence[str]) -> str:
    """Return the hint of the first urgent warning; empty if there is none."""
    for code in URGENT_WARNINGS:
        is_relevant = code != "revisions_differ" or run.operation in RELEASE_OPERATIONS
        if is_relevant and any(text.startswith(code) for text in warnings):
            return get_rule(code).hint
    return ""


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
        return _refer_to_warnings(warnings)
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
        return _refer_to_warnings(result.get("warnings") or ())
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
        f" ``pc_delete_kept=NAMES``.{reuse if result.get('kept_volumes') else ''} Separate the names with"
        " commas."
    )


def _suggest_step_for_brokers(run: PlaybookRun, result: Result, warnings: Sequence[str]) -> str:
    """Return what the MQTT service needs after a successful run; empty if it needs nothing."""
    if run.operation == "restore" and result.get("changed") and not result.get("managed_broker"):
        return (
            "Restart every broker, because brokers still cache data from before the restore. Then run the"
            " ``status`` playbook."
        )
    if hint := _find_urgent_hint(run, warnings):
        return hint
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
