# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_health``: observes the cluster once, or waits until it is healthy."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..cluster import evaluation as cluster_verdict
from ..cluster import report, shard_loss
from ..cluster.custom_checks import CustomChecks
from ..cluster.findings import tolerate_missing_volume_stats
from ..cluster.model import Health, Observation, Reason
from ..cluster.observe import Observer
from ..cluster.pvc_findings import DEFAULT_MIN_FREE_PERCENT
from ..cluster.raft import HealthLimits
from ..cluster.shard_survey import survey_shards
from ..context import ModuleContext
from ..deploy import node_address
from ..deploy.active_config import read_broker_access, read_template_config
from ..errors import BadInput, Refused
from ..redact import sanitize_line
from ..server.profiles import PROFILES
from ..wait import Clock, StuckDetector, WaitResult, wait_until_stable

ObservedHealth = tuple[Observation, Health]
MAX_SHARDS_MEASURED = 64  # one request each; enough for the system topics


def check_health(job: ModuleContext) -> dict[str, t.Any]:
    """Look until it is healthy, hopeless or too late; report the last look."""
    want = job.params
    checks = CustomChecks(want["checks"])
    _validate_params(want)
    given = want["min_free_percent"]
    least = DEFAULT_MIN_FREE_PERCENT if given is None else given
    observer = job.new_observer(
        job.profile_for_statefulset(None),
        measure=least > 0,
        content=want["content"],
        profile_of=job.profile_for_statefulset,
    )
    progress, version = job.progress, ""

    def look() -> ObservedHealth:
        nonlocal version
        seen = observer.observe()
        if given is None:
            seen = tolerate_missing_volume_stats(seen)
        version = seen.pods_resource_version
        stale = PROFILES[seen.profile].quorum_ack_stale_ms
        limits = HealthLimits(want["max_lag"], stale, least, require_verified_content=want["must_pass"])
        verdict = cluster_verdict.evaluate_health(seen, limits)
        verdict = cluster_verdict.with_reasons(
            verdict, checks.find_failures(report.build_health_result(seen, verdict))
        )
        if ends := job.kube.describe_expiring_credentials():
            verdict = cluster_verdict.with_concern(verdict, Reason("login_ends", ends))
        if want["wait_timeout"]:
            progress.log_changes(report.format_member_lines(seen, verdict))
        elif want["measure_timeout"] and cluster_verdict.is_only_waiting_for_volume_stats(seen, verdict):
            progress.log_changes([f"waits: {r.code}: {r.message}" for r in verdict.reasons])
        return seen, verdict

    def measured(last: ObservedHealth, _passed: float) -> bool:
        return not cluster_verdict.is_only_waiting_for_volume_stats(*last)

    stuck = StuckDetector[ObservedHealth](
        want["wait_patience"], lambda pair: cluster_verdict.find_stuck_reason_code(pair[1])
    )
    waited = wait_until_stable(
        look,
        is_good=lambda pair: pair[1].healthy,
        should_give_up=stuck if want["wait_timeout"] else measured,
        stable_seconds=want["stable_seconds"],
        timeout_seconds=want["wait_timeout"] or want["measure_timeout"],
        clock=Clock(pause=lambda seconds: job.kube.wait_for_change("Pod", job.namespace, version, seconds)),
    )
    seen, verdict = waited.last_observation
    live = job.kube.get("StatefulSet", job.name, job.namespace) if seen.sts else None
    observer = replace(observer, profile=job.profile_for_statefulset(live))
    single_copies, warnings = (None, []) if want["wait_timeout"] else _find_single_copies(observer, seen)
    broker = None
    if live:
        config = read_template_config(job.kube, observer.profile, live)
        broker = read_broker_access(job.kube, observer.profile, live["metadata"], config)
        warnings += node_address.list_warnings(observer.profile, config, bool(single_copies))
    for warning in warnings:
        verdict = cluster_verdict.with_concern(verdict, warning)
    return _build_result_or_fail(waited, verdict, single_copies, broker, want)


def _find_single_copies(
    observer: Observer, seen: Observation
) -> tuple[list[dict[str, t.Any]] | None, list[Reason]]:
    """Return the members that have the only copy of a shard (None if unknown), and the warnings."""
    placement = survey_shards(observer, seen, {m.id for m in seen.members}, limit=MAX_SHARDS_MEASURED)
    if placement is None:
        text = "no member lists the message shards, so it is unknown which topics have only one copy"
        answers = any(m.raft for m in seen.members)  # otherwise the reasons already explain it
        return None, [Reason("single_copy_topics", text)] if answers else []

    losses = shard_loss.find_single_copies(placement, seen)
    warnings = [shard_loss.build_single_copy_warning(loss, observer.name) for loss in losses]
    return [shard_loss.build_single_copy_row(loss) for loss in losses], warnings


def _validate_params(want: dict[str, t.Any]) -> None:
    if want["stable_seconds"] >= max(1, want["wait_timeout"]):
        hint = (
            "give ``wait_timeout`` (``pc_step_timeout``) more than ``stable_seconds`` (``pc_stable_seconds``)"
        )
        raise BadInput(
            "stable_seconds",
            want["stable_seconds"],
            f"does not fit into a wait of {want['wait_timeout']} s",
            hint,
        )
    if not 0 <= (want["min_free_percent"] or 0) < 100:
        raise BadInput(
            "min_free_percent",
            want["min_free_percent"],
            "is no percentage below 100",
            "give 0 to ask nothing of the volumes",
        )


def _build_result_or_fail(
    waited: WaitResult[ObservedHealth],
    verdict: Health,
    single_copies: list[dict[str, t.Any]] | None,
    broker: dict[str, t.Any] | None,
    want: dict[str, t.Any],
) -> dict[str, t.Any]:
    """The result, or the refusal that carries it."""
    seen, _verdict = waited.last_observation
    broker_line = [{"text": sanitize_line(broker["summary"]), "state": "note"}] if broker else []
    facts = {
        "broker": broker,
        "single_copy_topics": single_copies,
        "changed": False,
        "summary": report.format_health_summary(seen, verdict),
        "screen": [*report.build_status_screen(seen, verdict), *broker_line],
        "waited_seconds": round(waited.elapsed_seconds, 1),
        **report.build_health_result(seen, verdict),
    }
    if want["must_pass"] and not waited.is_stable:
        reasons = verdict.reasons or (Reason("not_stable", "it was not healthy for long enough"),)
        first = next(
            (r for r in reasons if r.code == cluster_verdict.find_stuck_reason_code(verdict)), reasons[0]
        )
        late = f" after {waited.elapsed_seconds:.0f} s" if want["wait_timeout"] else ""
        raise Refused(
            first.code,
            f"the cluster is not healthy{late}: {first.code}: {first.message}",
            partial_result=facts,
        )
    return facts
