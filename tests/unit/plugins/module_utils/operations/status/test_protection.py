# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which backup status reports, which operations count as unfinished, and how both become metrics."""

from __future__ import annotations

import json
import pathlib
import re
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking import lease_rules
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status import (
    metrics,
    operations,
    protection,
)

from tests.support.reports import read_receipt

from ...backups.test_catalog import HOUR, ID, KEY, NOW, OTHER_KEY, build_altered_backup, build_stored_backup
from ...cluster.test_evaluation import LIMITS, build_three_members

OBSERVATION = build_three_members()
HEALTH = evaluation.evaluate_health(OBSERVATION, LIMITS)
OLDER_ID = "20261124-070501-4f3a"
OLDER_BACKUP = build_stored_backup({"created": "2026-11-24T07:05:01Z"}, backup=OLDER_ID)


def summarize(backups, keys=KEY):
    return protection.summarize_protection(backups, keys, OBSERVATION, HEALTH)


@pytest.mark.parametrize(
    ("newer", "keys", "expected"),
    [
        (build_stored_backup(), KEY, ID),
        (build_stored_backup(), None, ID),
        (build_stored_backup(), OTHER_KEY, ""),
        (build_stored_backup({"level": 0}), None, OLDER_ID),
        (build_stored_backup({"created": 5}), None, OLDER_ID),
        (build_stored_backup(is_data_lost=True), KEY, OLDER_ID),
        (build_stored_backup(is_finished=False), KEY, OLDER_ID),
        (build_altered_backup(), None, OLDER_ID),
    ],
)
def test_status_reports_the_newest_usable_backup(newer, keys, expected):
    assert summarize([newer, OLDER_BACKUP], keys)["backup_id"] == expected


@pytest.mark.parametrize(("profile", "is_complete"), [("contract", True), ("v0_4", False)])
def test_status_reports_a_single_volume_backup_as_incomplete_if_members_store_mqtt_messages(
    profile, is_complete
):
    summary = summarize(
        [
            build_stored_backup(
                {"cluster": {**build_stored_backup().stored.fields["cluster"], "profile": profile}}
            )
        ]
    )
    assert (summary["backup_id"], summary["backup_complete"]) == (ID, is_complete)
    assert ("INCOMPLETE" in protection.format_protection_lines(summary, [], NOW)[0]) != is_complete


def test_count_of_raft_entries_since_the_backup_is_unknown_if_the_backup_is_ahead_of_the_cluster():
    group = HEALTH.groups[0].name
    applied = summarize([])["unprotected_entries"][group]
    for saved, expected in ((applied - 2, 2), (applied, 0), (applied + 1, None)):
        entries = summarize([build_stored_backup({"fence": {group: saved}})])["unprotected_entries"]
        assert entries[group] == expected
    assert summarize([build_stored_backup({"fence": {group: "7"}})])["backup_id"] == ""


@pytest.mark.parametrize(
    ("backups", "hours", "text"),
    [
        ([OLDER_BACKUP], 26, None),
        ([OLDER_BACKUP], 25, "The last backup was 25h ago. The limit is 25h."),
        ([], 0, None),
        ([], 1, "The cluster has no backup. The limit for its age is 1h."),
        (Reason("forbidden", "no"), 1, "Cannot tell whether a backup from the last 1h exists."),
    ],
)
def test_a_backup_past_its_age_limit_is_a_warning(backups, hours, text):
    warnings = protection.list_protection_warnings(summarize(backups), [], hours, 0, NOW)
    assert [warning.message for warning in warnings] == ([text] if text else [])


def build_leases(holder="", age_seconds=0, record=None):
    spec = {"holderIdentity": holder, "renewTime": lease_rules.format_kubernetes_microtime(NOW - age_seconds)}
    annotations = {names.LAST_RUN_ANNOTATION_PREFIX + "backup": record} if record else {}
    return {"pc-operation": {"metadata": {"annotations": annotations}, "spec": spec}}


def summarize_operations(annotations, leases, receipts=()):
    sts = replace(OBSERVATION.sts, annotations=annotations)
    observation = replace(OBSERVATION, sts=sts, timestamp=NOW - 2, duration_ms=3000)
    return operations.summarize_operations(
        observation, HEALTH, leases, list(map(read_receipt, receipts)), "pc", NOW
    )


def build_update(state, finished="old"):
    return {
        names.STAGED_ANNOTATION: "new",
        names.FINISHED_ANNOTATION: finished,
        names.STATE_ANNOTATION: state,
    }


@pytest.mark.parametrize(
    ("annotations", "leases", "unfinished"),
    [
        ({}, None, False),
        (build_update("held"), {}, True),
        (build_update("held", finished="new"), {}, False),
        (build_update("canary"), {}, False),
        (build_update("paused"), {}, False),
        ({names.SCALING_ANNOTATION: "{}"}, build_leases("host scale", 5), False),
        ({names.SCALING_ANNOTATION: "{}"}, build_leases("host scale", HOUR), True),
        ({names.SCALING_ANNOTATION: "{}"}, build_leases("", 4), False),  # ended during the observation
        ({names.SCALING_ANNOTATION: "{}"}, build_leases("", 6), True),
        ({names.SCALING_ANNOTATION: "{}"}, build_leases("", -HOUR), True),
        ({names.SCALING_ANNOTATION: "{}"}, None, None),
    ],
)
def test_status_reports_an_operation_as_unfinished_only_if_it_stopped_unplanned_and_no_run_is_active(
    annotations, leases, unfinished
):
    assert summarize_operations(annotations, leases)["unfinished"] is unfinished


def test_killed_backup_is_reported_as_the_last_run_instead_of_the_earlier_success():
    record = json.dumps({"ended": int(NOW) - 2 * HOUR, "reason": ""})
    for holder, reason in (("", ""), ("host backup", "abandoned")):
        (run,) = summarize_operations({}, build_leases(holder, HOUR, record))["last"]
        assert (run["operation"], run["reason"], run["succeeded"]) == ("backup", reason, not reason)


def test_last_run_summary_ignores_malformed_records_and_reports_an_invalid_reason_as_unknown():
    receipts = [
        {
            "operation": "update-b07d42",
            "state": "held",
            "reason": 'x"\n',
            "ended": "2026-11-25T02:59:18.502Z",
        },
        {"operation": "update-a07d42", "state": "done", "ended": "2026-11-24T02:59:18.502Z"},
        {"operation": 5, "state": "done", "ended": "never"},
    ]
    (run,) = summarize_operations({}, build_leases(record='{"ended": true, "reason": 1}'), receipts)["last"]
    assert (run["operation"], run["reason"], run["succeeded"]) == ("upgrade", "unknown", False)


def test_prometheus_output_escapes_label_values_and_declares_each_metric_type_once():
    failure = {"failed": True, "reason": "forbidden"}
    text = metrics.render_metrics([({"host": 'a"\\\n'}, failure), ({"host": "b"}, failure)], NOW)
    assert 'placement_center_healthy{host="a\\"\\\\\\n"} 0\nplacement_center_healthy{host="b"} 0\n' in text
    assert text.count("# TYPE placement_center_healthy ") == 1 and text.endswith("# EOF\n")


def test_the_manual_lists_every_metric_once():
    page = (pathlib.Path(__file__).parents[6] / "docs/docsite/rst/alerts.rst").read_text()
    listing = page.partition("in braces:\n\n")[2].partition("\n\n")[0]
    assert sorted(re.findall(r"``(\w+)", listing)) == sorted(metrics.DESCRIPTIONS)
