# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary shows the result, the cost, every warning and a next step that can help."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import list_steps
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import get_rule
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import (
    commands,
    playbook_run,
    result_file,
    run_summary,
)

TARGET = commands.ClusterArguments({"pc_name": "pc"}, is_command_line_complete=True)


def summarize(operation, *results, **options):
    return run_summary.build_summary_rows(playbook_run.PlaybookRun(operation, results, TARGET, **options))


def list_row_texts(rows, label):
    return [row.text for row in rows if row.label == label]


def list_playbooks(rows):
    return [row.text.split()[1].rpartition(".")[2] for row in rows if row.text.startswith("ansible-playbook")]


def test_run_summary_shows_each_warning_from_module_results_and_receipts_once():
    first = {"concerns": ["a", {"code": "b", "message": "c"}], "warnings": ["d"]}
    rows = summarize("upgrade", first, {"concerns": ["a"], "receipt": {"concerns": ["e"]}})
    assert list_row_texts(rows, "Warning") == ["a", "b: c", "d", "e"]


@pytest.mark.parametrize("check_mode", [False, True])
def test_run_summary_ends_with_the_commands_that_take_a_first_backup_and_save_its_keys(check_mode):
    rows = summarize("schedule", {"first_backup": "start", "keep_outside": ["a", "b"]}, check_mode=check_mode)
    assert list_row_texts(rows, "") == ([] if check_mode else ["start", "a", "b"])


def build_screen_result(*codes, **fields):
    concerns = [{"code": code, "message": "Text."} for code in codes]
    return {"concerns": concerns, "screen": [{"text": f"{code}: Text."} for code in codes], **fields}


def test_run_summary_counts_the_warnings_that_the_status_screen_showed_instead_of_repeating_them():
    results = build_screen_result("a"), build_screen_result("b", warnings=["c"])
    rows = summarize("status", *results, screen_shown=True)
    assert list_row_texts(rows, "Warning") == ["See the 2 warnings above, after the table of members.", "c"]
    assert list_row_texts(rows, "Next") == ["Review the warnings."]
    assert list_row_texts(summarize("status", *results), "Warning") == ["a: Text.", "b: Text.", "c"]


def test_run_summary_shows_a_warning_that_the_status_screen_did_not_include():
    assert list_row_texts(summarize("status", {"concerns": ["a"]}, screen_shown=True), "Warning") == ["a"]


def test_run_summary_suggests_the_fix_for_an_outdated_broker_although_the_status_screen_warned_of_it():
    rows = summarize("status", build_screen_result("broker_outdated"), screen_shown=True)
    assert list_playbooks(rows) == ["broker"]


@pytest.mark.parametrize(
    "applied, playbook",
    [
        ({"managed_broker": False}, "broker"),
        ({"managed_broker": True}, "status"),
        ({"managed_broker": True, "conversion_steps": ["record_layout"]}, "broker"),
        ({"broker": {"ports": {"grpc": 1228}}}, "backup"),
    ],
)
def test_deploy_suggests_the_broker_playbook_only_if_the_broker_is_missing_or_due_for_conversion(
    applied, playbook
):
    rows = summarize("deploy", {"broker": {"ports": {"engine": 1779}}, **applied}, {"healthy": True})
    assert list_playbooks(rows) == [playbook]


def test_result_file_of_a_failed_job_includes_the_warnings_that_the_status_screen_already_showed(
    tmp_path, monkeypatch
):
    monkeypatch.setenv(result_file.RESULT_FILE_VARIABLE, str(tmp_path / "result"))
    failure = build_screen_result("a", failed=True, reason="no_leader")
    result_file.save_failure(playbook_run.PlaybookRun("status", [failure], TARGET, screen_shown=True))
    assert "a: Text." in (tmp_path / "result").read_text()


@pytest.mark.parametrize("level, warnings, playbook", [(0, 1, "backup"), (1, 1, "drill"), (2, 0, "drill")])
def test_a_backup_has_a_warning_unless_it_is_fully_verified(level, warnings, playbook):
    rows = summarize("backup", {"id": "b", "state": "done", "level": level})
    assert len(list_row_texts(rows, "Warning")) == warnings and list_playbooks(rows) == [playbook]


@pytest.mark.parametrize(
    "reason, after, playbook",
    [
        ("pod_crashing", {}, "rollback"),
        ("pod_crashing", {"changed": False, "skipped": True}, "rollback"),
        ("pod_crashing", {"changed": True}, "status"),
        ("would_break_quorum", {}, "status"),
    ],
)
def test_an_upgrade_that_stopped_at_a_broken_member_offers_the_rollback(reason, after, playbook):
    failure = {"failed": True, "state": "held", "reason": reason, "msg": "Stopped.", "hint": "Read the log."}
    assert list_playbooks(summarize("upgrade", failure, after)) == [playbook]


def test_destroy_summary_does_not_repeat_a_kept_volume_that_the_modules_message_already_names():
    rows = summarize("destroy", {"summary": "Kept: data-0 pv-1.", "kept": [{"volume": "pv-1"}]})
    assert sum("pv-1" in row.text for row in rows) == 1


def test_destroy_offers_to_list_the_volumes_that_remain():
    rows = summarize("destroy", {"kept": [{"volume": "pv-1"}]})
    assert list_playbooks(rows) == ["backup"] and "-e pc_list_kept=true" in rows[-1].text
    assert list_playbooks(summarize("destroy", {"kept": []})) == []


def test_delete_and_recover_commands_suggested_after_listing_kept_volumes_have_their_required_variables():
    *_rows, deletion, recovery = summarize("backup", {"listed": ["volume pv-1"], "kept_volumes": ["pv-1"]})
    assert "-e pc_delete_kept=NAMES" in deletion.text and "-e pc_list_kept=false" in deletion.text
    assert "-e pc_volumes=NAMES" in recovery.text


def test_run_summary_row_has_a_space_between_label_and_text_even_for_the_longest_label():
    assert run_summary.format_row(run_summary.SummaryRow("Would keep", "volumes")).endswith(": volumes")


@pytest.mark.parametrize(
    "results",
    [
        [],
        [{"state": "planned"}],
        [{"failed": True, "reason": "timeout"}],
        [{"seconds": {"whole": 3}}, {"receipt": {"seconds": 4}}],
    ],
)
def test_a_summary_has_one_duration_for_the_entire_run(results):
    assert list_row_texts(summarize("restore", *results, duration_seconds=9), "Duration") == ["9.0 s"]


def test_summary_shows_the_duration_write_gap_lost_data_and_kept_volumes():
    receipt = {"totals": {"longest_write_gap_ms": 850}, "writer": {"lost": 2}}
    result = {"receipt": receipt, "kept": [{"volume": "pv-1"}], "lost": [{"group": "g", "entries": 7}]}
    rows = summarize("restore", result, duration_seconds=12.34)
    assert list_row_texts(rows, "Duration") == ["12.3 s"] and "850" in list_row_texts(rows, "Write gap")[0]
    assert [text.split()[0] for text in list_row_texts(rows, "Data lost")] == ["2", "7"]
    assert "pv-1" in list_row_texts(rows, "Kept")[0]
    assert not list_row_texts(summarize("restore", {"lost": result["lost"]}, check_mode=True), "Data lost")


def test_summary_names_the_raft_groups_whose_loss_is_unknown():
    lost = [{"group": name, "entries": count} for name, count in (("a", None), ("b", 0), ("c", None))]
    (text,) = list_row_texts(summarize("restore", {"lost": lost}), "Data lost")
    assert "a, c after the backup" in text and "raft log entries" not in text


@pytest.mark.parametrize(
    "operation, reason, hint, expected",
    [
        ("upgrade", "timeout", "", ["status"]),
        ("status", "timeout", "Wait.", ["evidence"]),
        ("evidence", "timeout", "", []),
        ("upgrade", "timeout", "Run the ``rollback`` playbook.", ["rollback"]),
        ("upgrade", "bad_input", "Correct it.", []),
        ("upgrade", "unreachable", "Run the ``status`` playbook.", []),
    ],
)
def test_summary_of_a_failed_run_suggests_the_next_playbook_by_reason_code_and_hint_or_suggests_none(
    operation, reason, hint, expected
):
    failure = {"failed": True, "reason": reason, "msg": f"Broken. {hint}", "hint": hint}
    failure["hint_steps"] = [step._asdict() for step in list_steps(hint)]
    rows = summarize(operation, {"summary": "fine"}, failure, {"skipped": True})
    assert list_playbooks(rows) == expected
    assert list_row_texts(rows, "Error") == ["Broken."] and reason in list_row_texts(rows, "Result")[0]


def test_every_failed_precondition_is_shown_once():
    refusals = [
        {"reason": "a", "message": "One.", "hint": ""},
        {"reason": "b", "message": "Two.", "hint": ""},
    ]
    rows = summarize("deploy", {"failed": True, "reason": "a", "msg": "One. 1 more.", "refusals": refusals})
    assert list_row_texts(rows, "Error") + list_row_texts(rows, "Also") == ["One.", "b: Two."]


def test_run_summary_omits_a_second_failed_precondition_that_only_quotes_the_main_error():
    refusals = [{"reason": "a", "message": "One."}, {"reason": "a", "message": "Cannot restart: One."}]
    rows = summarize("restart", {"failed": True, "reason": "a", "msg": "One. 1 more.", "refusals": refusals})
    assert list_row_texts(rows, "Error") + list_row_texts(rows, "Also") == ["One."]


def test_failure_summary_shows_the_completed_steps_and_nothing_from_an_earlier_run():
    restored = {"changed": True, "summary": "Restored."}
    stale = {"changed": True, "receipt_path": "/old.json", "concerns": ["Old."]}
    rows = summarize("restore", restored, {"failed": True, "reason": "a", "msg": "No backup."}, stale)
    assert (list_row_texts(rows, "Done"), list_row_texts(rows, "Error")) == (["Restored."], ["No backup."])
    assert list_row_texts(rows, "Receipt") == list_row_texts(rows, "Warning") == []


def test_summary_of_a_stopped_restore_reports_possible_loss_and_not_lost_data():
    lost = [{"group": "g", "entries": 3}]
    rows = summarize("restore", {"failed": True, "reason": "a", "msg": "No.", "state": "held", "lost": lost})
    assert list_row_texts(rows, "Would lose") and not list_row_texts(rows, "Data lost")


def test_summary_of_a_planned_restore_suggests_a_command_that_confirms_the_selected_backup():
    command = summarize("restore", {"state": "planned", "backup": {"id": "b1"}})[-1].text
    assert command.endswith("-e pc_confirm=pc -e pc_backup_id=b1 -e pc_confirm_backup=b1")


def test_summary_reports_a_run_without_results_as_failed():
    assert list_row_texts(summarize("backup", {}), "Result") == ["FAILED"]


def test_cluster_text_cannot_control_the_terminal():
    rows = summarize("status", {"summary": "a\x1b[2K\nb", "concerns": ["c\x07"]})
    assert all(row.text.isprintable() for row in rows)


def test_only_a_restore_that_changed_the_cluster_asks_to_restart_the_brokers():
    rows = summarize("restore", {"state": "done", "changed": True})
    assert "broker" in list_row_texts(rows, "Next")[0] and ".status " in rows[-1].text
    assert (
        "broker" not in list_row_texts(summarize("restore", {"state": "done", "changed": False}), "Next")[0]
    )


@pytest.mark.parametrize(
    "update, rollback, word",
    [(0, 0, "no"), (3, 4, "7;"), (0, 4, "4;"), (None, 0, "unknown"), (3, None, "3;")],
)
def test_upgrade_summary_reports_no_message_loss_only_if_the_broker_counted_zero_failed_writes(
    update, rollback, word
):
    result = {"receipt": {"writer": {"lost": 0}}, "receipt_path": ""}
    failure = {**result, "failed": True, "broker_failed_writes": update}
    rows = summarize("upgrade", failure, {**result, "broker_failed_writes": rollback})
    assert word in list_row_texts(rows, "Messages")[0].split()
    assert bool(list_row_texts(rows, "Data lost")) == (word == "no")


def test_run_summary_says_nothing_about_mqtt_message_loss_if_only_a_health_check_ran():
    assert not list_row_texts(summarize("deploy", {"broker_failed_writes": None}), "Messages")


def test_warning_that_ansible_has_printed_is_only_named():
    result = {"warnings": ["memory_low: Add memory."], "concerns": [{"code": "b", "message": "c"}]}
    rows = summarize("upgrade", result, are_warnings_printed=True)
    assert list_row_texts(rows, "Warning") == ["See the warning above (memory_low).", "b: c"]


@pytest.mark.parametrize("role", ["storage", "config", "statefulset"])
def test_role_advises_no_step_that_its_play_takes_next(role):
    result = {"changed": True, "broker": {"ports": {"engine": 1}}}
    assert list_row_texts(summarize("deploy", result, role=role), "Next")
    assert not list_row_texts(
        summarize("deploy", result, role=role, play_roles=["statefulset", "broker"]), "Next"
    )


def test_role_before_the_members_shows_a_summary_only_alone_or_with_a_problem():
    def is_shown(result, *play_roles):
        run = playbook_run.PlaybookRun("deploy", [result], TARGET, role="config", play_roles=play_roles)
        return run_summary.is_worth_showing(run)

    assert not is_shown({"changed": True}, "config", "statefulset")
    assert is_shown({"changed": True}, "config")
    assert all(is_shown(result, "statefulset") for result in ({"failed": True}, {"warnings": ["Too small."]}))


def test_check_mode_without_changes_advises_no_run():
    assert list_row_texts(summarize("deploy", {"changed": False}, check_mode=True), "Next") == [
        "No action is needed."
    ]


def test_list_without_kept_volumes_does_not_advise_recover():
    assert list_playbooks(summarize("backup", {"listed": ["backup 1"], "kept_volumes": []})) == ["backup"]


def test_check_mode_without_changes_advises_to_finish_an_unfinished_update():
    result = {"changed": False, "warnings": ["revisions_differ: An update is unfinished."]}
    (advice,) = list_row_texts(summarize("deploy", result, check_mode=True), "Next")
    assert advice == get_rule("revisions_differ").hint.replace("``", "")
