# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of ``pc_health``: observes the cluster once, or waits until it is healthy."""

from __future__ import annotations

import contextlib
import math
import time
import typing as t
from collections.abc import Sequence
from dataclasses import replace

from ...base.errors import BadInput, PcError, Refused
from ...base.options import ModuleOptions
from ...base.redact import sanitize_line
from ...base.timing import STUCK_TIMEOUT_SPEC
from ...base.wait import Clock, StuckDetector, WaitResult, describe_wait_by_reasons, wait_until_stable
from ...broker.runtime.broker_outage import build_view
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.health import evaluation, held_logs, report
from ...cluster.health.advice import put_unfinished_operation_first
from ...cluster.health.custom_checks import CustomChecks
from ...cluster.health.findings import list_client_stall_warnings, tolerate_missing_volume_stats
from ...cluster.health.policy_reader import check_network_policy
from ...cluster.health.raft import MAX_LAG_SPEC, HealthLimits
from ...cluster.members import measure_ready_seconds
from ...cluster.model import Health, Observation, Reason
from ...cluster.observe import COMPARE_AUTO, COMPARE_FULL, COMPARE_OFF, Observer
from ...cluster.volumes import shard_loss
from ...cluster.volumes.pvc_findings import DEFAULT_MIN_FREE_PERCENT
from ...cluster.volumes.shard_survey import read_shards_with_offsets
from ...engine.context import ModuleContext
from ...engine.messages import message_placement
from ...engine.observers import create_observer
from ...migrate import stamp
from ...render import member_duties, node_address
from ...render.active_config import read_broker_connection_info, read_pod_template_config
from ...server.profiles import PROFILES
from ...server.shards import Shard, has_message_storage
from .causes import explain_health_problems

ObservedHealth = tuple[Observation, Health]
MAX_SHARDS_MEASURED = 64  # one request each; enough for the system topics
MIN_WATCH_SECONDS = 2  # shows the effect of an object that was written just before the check
HEALTH_SPEC: dict[str, t.Any] = {
    **MAX_LAG_SPEC,
    "stable_seconds": {"type": "int", "default": 0},
    "assume_stable": {"type": "bool", "default": False},
    "count_ready_time": {"type": "bool", "default": False},
    "wait_timeout": {"type": "int", "default": 0},
    "measure_timeout": {"type": "int", "default": 0},
    **STUCK_TIMEOUT_SPEC,
    "min_free_percent": {"type": "int"},
    "content": {"type": "str", "choices": [COMPARE_AUTO, COMPARE_FULL, COMPARE_OFF], "default": COMPARE_AUTO},
    "checks": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {"that": {"type": "str", "required": True}, "says": {"type": "str", "required": True}},
    },
    "probe": {"type": "bool", "default": False},
    "mqtt_secret": {"type": "str", "default": "", "no_log": False},
    "protection": {"type": "bool", "default": False},
    "backup_max_age": {"type": "int", "default": 0},
    "proof_max_age": {"type": "int", "default": 0},
    "repository": {"type": "str"},
    "signing_key_file": {"type": "path"},
    "metrics_dest": {"type": "str"},
    "inventory_host": {"type": "str"},
    "show": {"type": "bool", "default": False},
    "must_pass": {"type": "bool", "default": False, "no_log": False},
    "progress_file": {"type": "path"},
}


def check_health_and_publish(ctx: ModuleContext) -> dict[str, t.Any]:
    """Run the ``pc_health`` module. Metrics are published after a failure too, so none stay out of date."""
    dest = ctx.options.metrics_dest
    if dest is None:
        return check_health(ctx)
    # Imported here, so that a plain health check does not load this code.
    from ...base.spelling.metrics_dest import parse_pushgateway_url
    from .metrics import render_metrics
    from .publish import publish_metrics

    url = parse_pushgateway_url(dest)
    if ctx.check_mode:
        return check_health(ctx)
    labels = {"namespace": ctx.namespace, "statefulset": ctx.name}
    if host := (url.fragment if url else "") or ctx.options.inventory_host:
        labels["inventory_host"] = host

    def publish(result: dict[str, t.Any]) -> str:
        text = render_metrics([(labels, result)], time.time())
        return publish_metrics(dest, text, labels)

    try:
        result = check_health(ctx)
    except PcError as error:
        with contextlib.suppress(PcError):  # the first error is the one to report
            publish({**error.partial_result, "reason": error.reason})
        raise
    try:
        return {**result, "metrics_dest": publish(result)}
    except PcError as error:
        error.partial_result.update(result)
        raise


def check_health(ctx: ModuleContext) -> dict[str, t.Any]:
    """Poll the cluster and report its last observed state.

    Polling ends when the cluster is healthy, when a problem looks permanent, or when the wait times out.
    """
    params = ctx.options
    checks = CustomChecks(params.checks)
    _validate_params(params)
    configured_percent = params.min_free_percent
    min_free_percent = DEFAULT_MIN_FREE_PERCENT if configured_percent is None else configured_percent
    observer = create_observer(
        ctx,
        ctx.choose_server_profile(None),
        measure=min_free_percent > 0,
        content=params.content,
        profile_of=ctx.choose_server_profile,
    )
    progress, resource_version, has_logged_wait = ctx.progress, "", False
    problems: Sequence[Reason] = ()
    has_seen_problem = False

    def observe() -> ObservedHealth:
        nonlocal resource_version, problems, has_seen_problem
        observation = observer.observe()
        if configured_percent is None:
            observation = tolerate_missing_volume_stats(observation)
        resource_version = observation.pods_resource_version
        stale_ms = PROFILES[observation.profile].quorum_ack_stale_ms
        limits = HealthLimits(
            params.max_lag, stale_ms, min_free_percent, require_verified_content=params.must_pass
        )
        health = evaluation.evaluate_health(observation, limits)
        health = evaluation.add_health_problems(
            health, checks.find_failures(report.build_health_result(observation, health))
        )
        problems = health.reasons
        has_seen_problem |= not (health.healthy or evaluation.is_inconclusive(observation))
        describe_wait_by_reasons(problems)
        if expiry_message := ctx.kube.describe_expiring_credentials():
            health = evaluation.add_health_warning(health, Reason("login_ends", expiry_message))
        if params.wait_timeout:
            progress.log_changes(report.format_member_lines(observation, health))
        elif params.measure_timeout and evaluation.is_only_waiting_for_volume_stats(observation, health):
            progress.log_changes([f"waiting: {reason.code}: {reason.message}" for reason in health.reasons])
        return observation, health

    def pause(seconds: float) -> None:
        nonlocal has_logged_wait
        if params.stable_seconds and not has_logged_wait and (has_seen_problem or not params.assume_stable):
            progress.log(_describe_stability_wait(params.stable_seconds, problems))
            has_logged_wait = True
        ctx.kube.wait_for_change("Pod", ctx.namespace, resource_version, seconds)

    def is_volume_stats_wait_over(last: ObservedHealth, _elapsed: float) -> bool:
        return not evaluation.is_only_waiting_for_volume_stats(*last)

    is_stuck = StuckDetector[ObservedHealth](
        params.wait_patience, lambda pair: evaluation.find_persistent_problem_code(pair[1])
    )
    wait_result = wait_until_stable(
        observe,
        is_good=lambda pair: pair[1].healthy,
        should_give_up=is_stuck if params.wait_timeout else is_volume_stats_wait_over,
        stable_seconds=params.stable_seconds,
        count_earlier_seconds=lambda first: (
            0.0 if has_seen_problem else _count_stable_seconds(params, first[0])
        ),
        timeout_seconds=params.wait_timeout or params.measure_timeout,
        clock=Clock(pause=pause),
    )
    return _explain_and_report(ctx, observer, wait_result)


def _count_stable_seconds(params: ModuleOptions, observation: Observation) -> float:
    """Return for how long a cluster that was healthy at the first check counts as healthy before that."""
    if params.assume_stable:
        return math.inf
    if not params.count_ready_time:
        return 0.0
    ready_seconds = min(measure_ready_seconds(observation).values(), default=0.0)
    return max(0.0, min(ready_seconds, params.stable_seconds - MIN_WATCH_SECONDS))


def _describe_stability_wait(seconds: int, problems: Sequence[Reason]) -> str:
    text = f"waiting until the cluster has stayed healthy for {seconds} s"
    return f"{text}; it is not healthy now: {problems[0].code}: {problems[0].message}" if problems else text


def _explain_and_report(
    ctx: ModuleContext, observer: Observer, wait_result: WaitResult[ObservedHealth]
) -> dict[str, t.Any]:
    """Read what is needed only once, after the last observation, and return the module's result."""
    params = ctx.options
    observation, health = wait_result.last_observation
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace) if observation.sts else None
    health = explain_health_problems(ctx, statefulset, observation, health)
    observer = replace(observer, profile=ctx.choose_server_profile(statefulset))
    shards, single_copies, warnings = (
        (None, None, []) if params.wait_timeout else _report_unreplicated_topics(observer, observation)
    )
    broker = None
    if statefulset:
        config = read_pod_template_config(ctx.kube, observer.profile, statefulset)
        broker = read_broker_connection_info(ctx.kube, observer.profile, statefulset["metadata"], config)
        warnings += node_address.list_unsafe_restart_warnings(observer.profile, config, bool(single_copies))
        warnings += list_client_stall_warnings(observation, observer.profile)
        warnings += held_logs.list_status_warnings(observation, observer.profile)
        warnings += check_network_policy(ctx.kube, statefulset, observation)
        warnings += stamp.check_layout(statefulset) if params.protection else []
        if single_copies == [] and message_placement.has_duty(observer.profile, statefulset):
            # Different leaders then affect no client, and a membership change reports them itself.
            health = replace(
                health, concerns=tuple(each for each in health.concerns if each.code != "leaders_apart")
            )
    notes = [broker["summary"]] if broker else []
    details = {
        "broker": broker,
        "single_copy_topics": single_copies,
        "credentials_expire": ctx.kube.read_credential_expiry() if statefulset else None,
        "messages_flow": None,
        "broker_failed_writes": None,
        "broker_failed_topics": None,
        "broker_listeners": None,
        "broker_certificate": None,
        "broker_statistics": None,
        "memory": [],
    }
    managed_broker = broker_view = None
    if statefulset and has_message_storage(observer.profile) and (params.protection or params.probe):
        from ...engine.volumes.broker_pvc_act import check_broker_pvc
        from ...render.config import check_timer_queues
        from .agents import check_agents
        from .mqtt_service import check_mqtt_service  # a plain health check does not load this code

        managed_broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
        mqtt = check_mqtt_service(ctx, observer, observation, statefulset, managed_broker, shards)
        details["messages_flow"] = mqtt.messages_flow
        details["broker_failed_writes"] = mqtt.failed_writes
        details |= mqtt.details
        volume = check_broker_pvc(ctx, managed_broker, params.min_free_percent)
        agents = check_agents(ctx.kube, statefulset, managed_broker.pod if managed_broker else None)
        health = evaluation.add_broker_problems(health, [*volume.reasons, *agents.problems, *mqtt.problems])
        known = {(each.code, each.member) for each in (*health.reasons, *health.concerns)}
        warnings += [*volume.concerns, *mqtt.warnings]
        warnings += (each for each in agents.warnings if (each.code, each.member) not in known)
        if not stamp.is_outdated(statefulset):
            warnings += member_duties.check_probes(observer.profile, statefulset)
        warnings += check_timer_queues(observer.profile, config.files) if managed_broker else []
        if managed_broker:  # only a user's own broker needs the connection settings
            broker_view, notes = build_view(managed_broker, not mqtt.problems, mqtt.describe()), []
        else:
            notes = [*mqtt.describe(), *notes]
    elif statefulset and params.probe:
        text = f"The profile {observer.profile.name} does not support MQTT test messages, so none was sent."
        warnings.append(Reason("clients_not_measured", text, hint="Leave ``pc_status_probe`` unset."))
    if params.protection and not _is_api_unusable(observation):
        from ...cluster.volumes.shared_folders import warn_about_shared_folders
        from ...engine.volumes.broker_pvc_act import read_view
        from .capacity import check_capacity
        from .protection_reader import read_protection  # loads the backup package
        from .scheduled_jobs import check_scheduled_jobs

        if statefulset:
            capacity = check_capacity(ctx, observer.profile, observation, statefulset, managed_broker)
            details["memory"] = capacity.memory
            warnings += capacity.warnings
            notes = [*capacity.describe(), *notes]
            pvcs = [member.pvc for member in observation.members]
            pvcs.append(read_view(ctx, managed_broker.name) if managed_broker else None)
            warnings += warn_about_shared_folders(ctx.kube, pvcs)
        protection = read_protection(ctx, observation, health)
        details |= protection.result
        warnings += [*protection.warnings, *check_scheduled_jobs(ctx.kube, ctx.namespace, ctx.name)]
        notes = [*protection.screen_lines, *notes]
    for warning in warnings:
        health = evaluation.add_health_warning(health, warning)
    health = put_unfinished_operation_first(health)
    return _build_result_or_fail(wait_result, health, details, notes, params, broker_view)


def _is_api_unusable(observation: Observation) -> bool:
    """Return whether not even the StatefulSet could be read. More requests would only add timeouts."""
    return observation.sts is None and bool(observation.read_errors)


def _report_unreplicated_topics(
    observer: Observer, observation: Observation
) -> tuple[Sequence[Shard] | None, list[dict[str, t.Any]] | None, list[Reason]]:
    """Find the members that have the only copy of a message shard.

    Return all shards, one result entry per such member, and the warnings to show. The shards and the entries
    are None if the shards could not be listed.
    """
    placement = read_shards_with_offsets(
        observer, observation, {member.id for member in observation.members}, limit=MAX_SHARDS_MEASURED
    )
    if placement is None:
        text = (
            "Cannot tell which MQTT topics are stored on only one member, because no member could list where"
            " the topics' messages are stored (the message shards)."
        )
        # If no member answers, the health reasons already explain why.
        has_raft_status = any(member.raft for member in observation.members)
        return None, None, [Reason("single_copy_topics", text)] if has_raft_status else []

    losses = shard_loss.find_unreplicated_topics(placement, observation)
    warnings = [shard_loss.build_unreplicated_topics_warning(loss, observer.name) for loss in losses]
    return placement.shards, [shard_loss.build_unreplicated_topics_result(loss) for loss in losses], warnings


def _validate_params(params: ModuleOptions) -> None:
    if params.stable_seconds >= max(1, params.wait_timeout):
        hint = (
            "Set ``pc_step_timeout`` higher than ``pc_stable_seconds``. If you call the module directly, set"
            " ``wait_timeout`` higher than ``stable_seconds``."
        )
        raise BadInput(
            "stable_seconds",
            params.stable_seconds,
            f"it must be shorter than the wait timeout, which is {params.wait_timeout} s.",
            hint,
        )
    if not 0 <= (params.min_free_percent or 0) < 100:
        raise BadInput(
            "min_free_percent",
            params.min_free_percent,
            "it must be a percentage from 0 to 99.",
            "Set ``pc_min_free_percent`` to a value in that range; 0 skips the free space check.",
        )


def _build_result_or_fail(
    wait_result: WaitResult[ObservedHealth],
    health: Health,
    details: dict[str, t.Any],
    notes: list[str],
    params: ModuleOptions,
    broker: report.BrokerView | None = None,
) -> dict[str, t.Any]:
    """Return the module's result.

    :param details: further result keys.
    :param notes: further lines for the end of the screen.
    :raises Refused: ``must_pass`` is set, and the cluster is not healthy. Or the requested probe could not
        run. The error carries the result.
    """
    observation, _health = wait_result.last_observation
    note_lines = [{"text": sanitize_line(text), "state": "note"} for text in notes]
    result = {
        **details,
        "changed": False,
        "quorum_at_risk": not health.groups
        or any(not each.is_safe and each.code == "would_break_quorum" for each in health.restart_safety),
        "summary": report.format_health_summary(observation, health),
        "screen": [*report.build_status_screen(observation, health, broker), *note_lines],
        "waited_seconds": round(wait_result.elapsed_seconds, 1),
        **report.build_health_result(observation, health),
    }
    is_probe_missing = any(reason.code == "clients_not_measured" for reason in health.reasons)
    if is_probe_missing or (params.must_pass and not (wait_result.is_stable and health.healthy)):
        reasons = health.reasons or (
            Reason("not_stable", "The cluster did not stay healthy for long enough."),
        )
        # A hint of its own marks the cause that explains the other findings.
        main_code = reasons[0].code if reasons[0].hint else evaluation.find_persistent_problem_code(health)
        first = next((reason for reason in reasons if reason.code == main_code), reasons[0])
        waited_text = f" after {wait_result.elapsed_seconds:.0f} s" if params.wait_timeout else ""
        raise Refused(
            first.code,
            f"The cluster is not healthy{waited_text}: {first.code}: {first.message}",
            first.format_hint(),
            result,
        )
    return result
