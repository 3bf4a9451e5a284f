# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of reason codes: which codes have which property, and which hint an error gets."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import reasons
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.loop import build_stop_error
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    UNREADABLE_REPLACEMENT,
)

# These codes are reported first, in this order.
RANKED = [
    "policy_stale",
    "proxy_blocked",
    "founded_apart",
    "split_brain",
    "claim_shared",
    "two_of_one_id",
    "wrong_id",
    "volume_empty",
    "claim_lost",
    "no_leader",
    "quorum_stale",
    "leader_deposed",
    "content_missing",
    "content_surplus",
    "content_stale",
    "filled_by_snapshot",
    "claim_unknown",
    "snapshot_unfinished",
    "node_not_ready",
    "asleep",
    "member_fenced",
]
# Property -> exactly the codes that have it.
CODES = {
    "fixable_by_new_pod": (
        "cluster_disconnected connection_cut critical_threads_dead garbled lag_unknown lagging leaders_differ"
        " no_answer not_in_service not_started pod_config pod_crashing pod_image pod_not_ready"
        " pod_unschedulable port_closed process_unresponsive raft_not_ready raft_stopped starting"
        " storage_error term_behind"
    ),
    "is_side_effect": "join_blocked budget_exhausted",
    "is_stuck": (
        "policy_stale proxy_blocked "
        "pod_cannot_be_created pod_unschedulable pod_image pod_config pod_crashing content_missing"
        " content_surplus content_stale filled_by_snapshot claim_unknown founded_apart service_missing"
        " snapshot_unfinished asleep scale_unfinished member_fenced volume_empty"
    ),
    "blocks_backup": (
        "policy_stale proxy_blocked "
        "set_missing set_not_observed split_brain no_leader quorum_stale membership_changing"
        " membership_differs leader_deposed wrong_id founded_apart asleep scale_unfinished"
    ),
    "is_transient": (
        "set_not_observed no_leader quorum_stale membership_changing membership_differs leader_deposed"
    ),
    "needs_intervention": "policy_stale proxy_blocked "
    "founded_apart join_blocked member_leads split_brain too_few_voters woke_behind",
    "unsafe_for_writes": (
        "volume_full free_space_unknown claim_missing claim_lost claim_pending content_missing"
        " content_surplus content_stale filled_by_snapshot claim_unknown volume_empty"
    ),
    "volume_intact": "pod_image pod_config starting",
    "fixed_by_expansion": "claim_size resize_pending resize_failed",
    "control_lost": "lease_lost abandoned",
    "manifest_untrusted": "manifest_damaged manifest_unknown_schema",
    "retry_in_new_pod": "mover_failed mover_killed repository_locked",
    "never_retry": "repository_forbidden repository_missing repository_untrusted",
}
# Operation -> the codes for which it logs no "waiting" line.
QUIET = {
    "expand": "not_stable resize_pending resize_failed set_not_observed",
    "replace": "not_stable not_caught_up",
    "restore": "claim_terminating claim_pending unknown_fact",
    "upgrade": "not_stable",
}


def test_reason_codes_with_sort_priority_have_distinct_ranks_in_the_expected_order() -> None:
    lowest = {
        code: rule.sort_rank
        for code, rule in reasons.RULES.items()
        if rule.sort_rank < reasons.DEFAULT_RULE.sort_rank
    }
    assert sorted(lowest, key=lowest.__getitem__) == RANKED
    assert len(set(lowest.values())) == len(lowest), "two codes have the same rank"


@pytest.mark.parametrize("name", CODES)
def test_each_flag_in_the_reason_code_table_is_set_for_exactly_the_expected_codes(name: str) -> None:
    assert {code for code, rule in reasons.RULES.items() if getattr(rule, name)} == set(CODES[name].split())


@pytest.mark.parametrize("operation", QUIET)
def test_reason_code_table_suppresses_an_operations_waiting_message_for_exactly_the_expected_codes(
    operation: str,
) -> None:
    quiet = {code for code, rule in reasons.RULES.items() if operation in rule.silent_in_operations}
    assert quiet == set(QUIET[operation].split())


def test_reason_code_table_has_no_field_that_these_tests_leave_out() -> None:
    assert set(reasons.Rule._fields) == {"hint", "sort_rank", "silent_in_operations", *CODES}
    assert {o for rule in reasons.RULES.values() for o in rule.silent_in_operations} == QUIET.keys()


def test_an_error_without_a_hint_gets_the_hint_from_the_reason_code_table() -> None:
    assert Refused("no_leader", "words").hint == reasons.RULES["no_leader"].hint
    unreadable = BadInput("files", "x", "is no receipt", reason="receipt_unreadable")
    assert unreadable.hint == reasons.RULES["receipt_unreadable"].hint


@pytest.mark.parametrize("hint", ["in other words", ""])
def test_an_explicit_hint_overrides_the_reason_code_table(hint: str) -> None:
    assert Refused("no_leader", "words", hint).hint == hint


@pytest.mark.parametrize("code", reasons.RULES)
def test_hint_of_a_stopped_operation_does_not_refer_to_the_documentation_in_its_first_sentence(
    code: str,
) -> None:
    hint = build_stop_error("the upgrade", [Reason(code, "words")]).hint
    assert hint.endswith(".") and not re.search("documentation|runbook|:doc:", re.split(r"\. | \(", hint)[0])


@pytest.mark.parametrize(
    "finding, ordinal",
    [
        (Reason("filled_by_snapshot", "words", 0), "0"),
        (Reason("claim_lost", "words", 2), "2"),
        (
            pvc_findings.build_unfinished_replacement_finding(replace(UNREADABLE_REPLACEMENT, ordinal=1)),
            "1",
        ),
        (pvc_findings.build_unfinished_replacement_finding(UNREADABLE_REPLACEMENT), "ORDINAL"),
    ],
)
def test_error_hint_gives_the_members_ordinal_or_a_placeholder_if_the_ordinal_is_unknown(
    finding: Reason, ordinal: str
) -> None:
    assert f"``pc_ordinal={ordinal}``" in finding.to_error().hint
