# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings whose usual hint would mislead get a hint that fits the cluster's state."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import (
    LITERAL,
    list_steps,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import advice, report
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Health, Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import pvc_findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.steps import StepState
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import PvcBinding
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    JOURNAL_KEY,
    format_unfinished_restore_hint,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import commands

from tests.support.messages import mentions

from ..operations.scale.state_builders import build_silent_member, build_step_state
from .test_evaluation import LIMITS, build_running_pod


def get_adapted_reasons(state: StepState) -> dict[tuple[str, int | None], Reason]:
    health = advice.adapt_hints_to_cluster(
        state.observation, evaluate_health(state.observation, LIMITS), "mq"
    )
    return {(reason.code, reason.member): reason for reason in health.reasons}


def test_hints_on_a_fenced_cluster_advise_the_fence_playbook_instead_of_more_capacity() -> None:
    fenced = replace(
        build_silent_member(2),
        pod=replace(build_running_pod(2, ready=False), problem_code="pod_unschedulable"),
    )
    state = build_step_state(
        member_overrides=[fenced, replace(build_silent_member(3), pod=None)],
        sts_annotations={names.FENCED_ANNOTATION: '{"ordinal": 2}'},
    )
    reasons = get_adapted_reasons(state)
    assert mentions(reasons["pod_unschedulable", 2].hint, "pc_fence=false", "pc_ordinal=2")
    assert mentions(reasons["pod_missing", 3].hint, "fence", "pc_ordinal=2")
    assert "pc_fence" not in reasons["pod_missing", 3].hint
    assert "capacity" not in " ".join(report.format_reasons_with_hints(tuple(reasons.values())))


OUTAGE = Reason("clients_stalled", "The broker is down.", hint="Run the ``broker`` playbook.")


def order_findings(*reasons: Reason, has_quorum: bool = True) -> Health:
    health = evaluate_health(build_step_state().observation, LIMITS)
    groups = health.groups if has_quorum else ()
    return advice.put_unfinished_operation_first(
        replace(health, reasons=reasons, groups=groups, concerns=(Reason("broker_outdated", "Old."),))
    )


@pytest.mark.parametrize("blocking", advice.BLOCKING_OPERATION_CODES)
def test_blocking_operation_comes_first_and_no_other_hint_advises_a_playbook(blocking: str) -> None:
    operation = Reason(blocking, "Not finished.")  # status reports at most one such operation
    others = [Reason(code, "A finding.") for code in RULES if code not in advice.BLOCKING_OPERATION_CODES]
    health = order_findings(OUTAGE, *others, operation, has_quorum=False)
    assert health.reasons[0] is operation and len(health.reasons) == len(others) + 2
    hints = {each.format_hint() for each in (*health.reasons[1:], *health.concerns)}
    assert len(hints) > 1, "advice that needs no playbook stays"
    for hint in hints:
        offered = commands.build_commands(list_steps(hint), commands.ClusterArguments({}), "status")
        assert all(command.startswith("kubectl") for command in offered), hint


@pytest.mark.parametrize(
    ("operation", "has_quorum", "is_first"),
    [
        (Reason("voter_unexpected", "Stopped.", hint=advice.COLD_BACKUP_HINT), True, True),
        (Reason("scale_unfinished", "Not finished."), True, True),
        (Reason("replacement_unfinished", "Not finished."), False, False),
        (Reason("voter_unexpected", "Scaled by hand."), True, False),
    ],
)
def test_other_unfinished_operation_postpones_warnings_but_not_repairs(
    operation, has_quorum, is_first
) -> None:
    health = order_findings(OUTAGE, operation, has_quorum=has_quorum)
    assert health.reasons == ((operation, OUTAGE) if is_first else (OUTAGE, operation))
    assert (health.concerns[0].hint == advice.POSTPONED_HINT) == is_first


@pytest.mark.parametrize(
    ("back", "setting"), [("false", "pc_backup_id=b1"), ("true", "pc_restore_rollback=true")]
)
def test_hint_for_an_unfinished_restore_does_not_continue_a_restore_that_is_being_undone(
    back, setting
) -> None:
    journal = {"data": {JOURNAL_KEY: f'{{"backup": "b1", "ended": "", "back": {back}}}'}}
    assert LITERAL.findall(format_unfinished_restore_hint(journal))[1] == setting


def test_members_that_run_during_hibernation_are_reported_as_started_by_another_tool() -> None:
    asleep = {names.HIBERNATION_ANNOTATION: "{}"}
    assert mentions(
        get_adapted_reasons(build_step_state(sts_annotations=asleep))["asleep", None].message, 3, "GitOps"
    )
    assert get_adapted_reasons(build_step_state(0, sts_annotations=asleep))["asleep", None].hint == ""


def test_hint_advises_removing_the_pvc_bindings_annotation_only_if_most_pvcs_differ_from_it() -> None:
    def find_hint(*ordinals: int) -> str:
        earlier = {f"data-pc-{ordinal}": PvcBinding("a", "b") for ordinal in ordinals}
        return get_adapted_reasons(
            build_step_state(sts_annotations=pvc_findings.build_pvc_bindings_annotation({}, earlier))
        )["claim_unknown", 1].hint

    assert find_hint(1) == ""
    assert f"kubectl annotate statefulset pc -n mq {names.PVC_RECORD_ANNOTATION}-" in find_hint(1, 2)


def test_hint_for_missing_records_on_a_new_volume_advises_deploy_before_replace_member() -> None:
    earlier = {"data-pc-1": PvcBinding("a", "b")}
    state = build_step_state(sts_annotations=pvc_findings.build_pvc_bindings_annotation({}, earlier))
    missing = [Reason("content_missing", "", ordinal) for ordinal in (1, 2)]
    health = replace(state.health, reasons=(*missing, *state.health.reasons))
    on_new_volume, on_own_volume, *_rest = advice.adapt_hints_to_cluster(
        state.observation, health, "mq"
    ).reasons
    hint = on_new_volume.format_hint()
    assert hint.index("``deploy``") < hint.index("placement_center.replace_member")
    assert "deploy" not in on_own_volume.format_hint()
