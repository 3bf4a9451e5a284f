# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When ``deploy`` tests the members' NetworkPolicy, and when a failed test only warns."""

from __future__ import annotations

from ...cluster import names
from ...engine.context import ModuleContext
from ...engine.network_test import rules, run
from ...k8s.objects import get_annotations
from .plan import DeployFacts


def record_choice(ctx: ModuleContext) -> bool:
    """Record for the ``broker`` playbook whether the user accepts an open network. Return if that is new."""
    if not ctx.options.members["network_policy"]:
        return run.record(ctx, ctx.name, rules.OPEN_NETWORK)
    members = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    return rules.get_record(members) == rules.OPEN_NETWORK and run.record(ctx, ctx.name, None)


def check_after_writes(ctx: ModuleContext, facts: DeployFacts) -> list[str]:
    """Test a running cluster if that is due, and return the lines for the plan.

    A repair must not fail for this reason. So nothing is tested while a member is down, and a failed test
    only warns if the members have just been started on their earlier volumes.

    :raises Refused: the members' ports are open, or the test could not run.
    """
    options, before = ctx.options.statefulset, facts.statefulset
    if not (options["network_policy"] if options else ctx.options.record_claims):
        return []
    if (
        options
        and ctx.check_mode
        and (facts.is_first_start or rules.get_record(before) == rules.OPEN_NETWORK)
    ):
        return [run.describe_test(ctx.name)]
    members = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    if not members or (options and not _was_running(facts)):
        return []
    is_established = ctx.options.adopt or names.PVC_RECORD_ANNOTATION in get_annotations(before)
    with run.only_warn(ctx, is_repair=not (options and is_established)):
        return run.check_members(ctx, ctx.choose_server_profile(members), members)
    return []


def _was_running(facts: DeployFacts) -> bool:
    before = facts.statefulset
    if not before or facts.needs_bootstrap or facts.is_scaled_in or facts.restoring_backup_id:
        return False
    return bool(before["status"].get("readyReplicas") == before["spec"]["replicas"])
