# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_placement``: how members are spread, and what an outage would cost."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import report
from ..cluster.evaluation import evaluate_health
from ..cluster.shard_survey import survey_shards
from ..context import ModuleContext
from ..k8s.client import require_statefulset
from ..nodes import observe, outage
from ..operation.restart_costs import read_restart_costs
from ..redact import sanitize_line


def check_placement(job: ModuleContext) -> dict[str, t.Any]:
    """Look at the nodes; at the members only where an outage is asked about."""
    live = require_statefulset(job.kube, job.namespace, job.name)
    around = observe.read_layout_without_volumes(job.kube, live)
    concerns = (
        *outage.find_placement_warnings(around, live),
        *observe.check_network_policy_enforcement(job.kube, around.nodes.values()),
    )
    outages, election_ms = _simulate_outages(job, live) if job.params["what_if"] else ([], 0)

    screen = [(text, "note") for text in report.format_reasons_with_hints(concerns)]
    for each in outages:
        screen += [
            (text, "bad" if each.stopped else "good")
            for text in outage.format_outage_impact(job.name, each, election_ms)
        ]

    return {
        "changed": False,
        "concerns": [report.build_reason_result(each) for each in concerns],
        "outages": [
            {**each._asdict(), "moves": [move._asdict() for move in each.moves], "election_ms": election_ms}
            for each in outages
        ],
        "screen": [{"text": sanitize_line(text), "state": state} for text, state in screen],
    }


def _simulate_outages(job: ModuleContext, live: Object) -> tuple[list[outage.OutageImpact], int]:
    """Those that were asked about, and the milliseconds of an election."""
    profile = job.profile_for_statefulset(live)
    observer = job.new_observer(profile)
    seen = observer.observe()
    verdict = evaluate_health(seen, job.health_limits(profile))
    around = observe.read_node_layout(job.kube, live, seen)
    costs = read_restart_costs(
        job.kube, job.namespace, seen, profile, seen.sts.config_map if seen.sts else ""
    )

    placement = survey_shards(observer, seen, {m.id for m in seen.members})
    found = [
        outage.simulate_outage(place, around, seen, verdict, placement) for place in job.params["what_if"]
    ]
    return found, costs.estimate_election_ms(max(1, len(seen.members) - 1))
