# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_placement``: how members are spread, and what an outage would cost."""

from __future__ import annotations

import typing as t

from ...base.aliases import Object
from ...base.errors import call_or_return_failure
from ...base.redact import sanitize_line
from ...cluster.health import report
from ...cluster.health.advice import postpone_playbook_hints
from ...cluster.health.evaluation import evaluate_health
from ...cluster.model import Reason
from ...cluster.nodes import observe, outage
from ...cluster.volumes.shard_survey import read_shards_with_offsets
from ...engine.context import ModuleContext
from ...engine.network_test.rules import warn_if_test_is_due
from ...engine.network_test.run import read_member_ports
from ...engine.observers import build_health_limits, create_observer
from ...engine.restarts.restart_costs import read_restart_costs
from ...k8s.client import require_statefulset
from .causes import find_unfinished_restore


def report_member_placement(ctx: ModuleContext) -> dict[str, t.Any]:
    """Report how the members are spread across nodes, and simulate the outages that ``what_if`` names.

    The members themselves are only queried for such a simulation.
    """
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    layout = observe.read_node_layout_without_volumes(ctx.kube, statefulset)
    concerns = (*outage.find_placement_warnings(layout, statefulset), *_check_network_test(ctx, statefulset))
    if concerns and find_unfinished_restore(ctx):
        concerns = postpone_playbook_hints(concerns)
    outages, election_ms = _simulate_outages(ctx, statefulset) if ctx.options.what_if else ([], 0)

    screen = [(text, "note") for text in report.format_reasons_with_hints(concerns)]
    for impact in outages:
        screen += [
            (text, "bad" if impact.stopped else "good")
            for text in outage.format_outage_impact(ctx.name, impact, election_ms)
        ]

    return {
        "changed": False,
        "concerns": [report.format_finding_for_result(concern) for concern in concerns],
        "outages": [
            {
                **impact._asdict(),
                "moves": [move._asdict() for move in impact.moves],
                "election_ms": election_ms,
            }
            for impact in outages
        ],
        "screen": [{"text": sanitize_line(text), "state": state} for text, state in screen],
    }


def _check_network_test(ctx: ModuleContext, statefulset: Object) -> list[Reason]:
    """Return a warning if the NetworkPolicies are untested, or cannot be read."""
    profile = ctx.choose_server_profile(statefulset)
    guarded = call_or_return_failure(Reason, read_member_ports, ctx, profile, statefulset)
    return [guarded] if isinstance(guarded, Reason) else warn_if_test_is_due(guarded)


def _simulate_outages(ctx: ModuleContext, statefulset: Object) -> tuple[list[outage.OutageImpact], int]:
    """Return the impact of each outage in ``what_if``, and the estimated election time in milliseconds."""
    profile = ctx.choose_server_profile(statefulset)
    observer = create_observer(ctx, profile)
    observation = observer.observe()
    health = evaluate_health(observation, build_health_limits(ctx, profile))
    layout = observe.read_node_layout(ctx.kube, statefulset, observation, ctx.options.what_if)
    costs = read_restart_costs(
        ctx.kube, ctx.namespace, observation, profile, observation.sts.config_map if observation.sts else ""
    )

    placement = read_shards_with_offsets(observer, observation, {member.id for member in observation.members})
    impacts = [
        outage.simulate_outage(node_or_zone, layout, observation, health, placement)
        for node_or_zone in ctx.options.what_if
    ]
    return impacts, costs.estimate_election_downtime_ms(max(1, len(observation.members) - 1))
