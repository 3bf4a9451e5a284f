# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the module ``pc_broker``."""

from __future__ import annotations

import time
import typing as t

from ..aliases import Object
from ..cluster import broker_names, certificate, sizing
from ..cluster.managed_broker import Broker, find_managed_broker, read_broker, read_settings
from ..cluster.model import Reason
from ..context import ModuleContext
from ..definition import active_config, node_address
from ..deploy.enforcement import run as enforcement
from ..errors import BadInput, Refused, report_changed_on_error
from ..k8s.option_validation import validate_resources
from ..migrate.layout_1 import is_broker_restart_needed
from ..nodes import power_off
from ..operation.lock import ClusterLock, raise_if_restore_unfinished
from ..records.names import list_possible_broker_names
from ..server.pod_scripts import LOST_WRITES, get_scripts
from ..server.retention import DEFAULT_SECONDS
from . import findings, plan, removal
from .config import find_missing_defaults, list_unauthenticated_ports
from .deployment import deploy_broker, find_tls_secret, try_image
from .members import Members, read_members
from .messages import shared_subscriptions
from .messages.topic_move import move_topics
from .runtime import dead_node, last_working, lifecycle
from .runtime.precautions import plan_precautions
from .storage.growth import parse_size
from .storage.volume import plan_volume
from .summary import describe_login, label_steps
from .users import disconnect
from .users.login import plan_login
from .users.user_store import read_user_store, record_users

UNREAD_VARIABLES_NOTE = "The declared MQTT users and the broker's settings were neither read nor changed."


def run_action(ctx: ModuleContext) -> Object:
    """Carry out the option ``action``, and return the module's result."""
    with ClusterLock(ctx, "broker"):
        raise_if_restore_unfinished(ctx)
        if ctx.params["node_off"]:
            result, members = _leave_dead_node(ctx, ctx.params["node_off"])
        else:
            members = read_members(ctx, must_be_healthy=not _is_repair(ctx))
            result = ACTIONS[ctx.params["action"]](ctx, members)
        return {
            "changed": bool(result["plan"]),
            "state": "planned" if ctx.check_mode else "done",
            "concerns": [reason.to_dict("code", "message") for reason in _list_warnings(members)],
            **result,
        }


def _deploy(ctx: ModuleContext, members: Members) -> Object:
    params = ctx.params
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    name = broker.name if broker else _choose_name(ctx, members)
    plan.check_no_other_broker(members, name)
    broker = broker or read_broker(ctx.kube, ctx.namespace, name)
    if broker and broker.statefulset["spec"]["replicas"] > 1:
        raise Refused(
            "brokers_several",
            f"StatefulSet {name} has several replicas, but only one broker may run. With more, MQTT clients"
            " can receive other clients' messages.",
        )

    settings = read_settings(ctx.kube, ctx.namespace, name)
    settings = settings._replace(tls_secret=params["tls_secret"] or settings.tls_secret)
    settings = plan.apply_expose_option(ctx.kube, settings, params["expose"], params["service_type"] or "")
    if params["resources"]:
        resources = validate_resources("resources", params["resources"])
        if sizing.get_memory_limit_bytes(resources) != sizing.get_memory_limit_bytes(
            dict(settings.resources)
        ):
            sizing.reject_limit_below_idle_use(sizing.BROKER, members.spec.profile, resources)
        settings = settings._replace(resources=resources)
    size, is_repair = parse_size(ctx, "storage_size"), _is_repair(ctx)
    tests = [] if broker else enforcement.check_members(ctx, members.spec.profile, members.statefulset)
    result = deploy_broker(ctx, members, settings, params["config"], params["adopt"], size)
    with report_changed_on_error(changed=bool(result["plan"])), enforcement.only_warn(ctx, is_repair):
        tests += _test_network_policies(ctx, members, name, has_tested_members=broker is None)
    return {**result, "summary": result["summary"] + (label_steps(ctx, tests) if ctx.check_mode else [])}


def _test_network_policies(
    ctx: ModuleContext, members: Members, name: str, has_tested_members: bool
) -> list[str]:
    """Test the policies whose rules have changed, and return the lines for the plan."""
    profile = members.spec.profile
    lines = [] if has_tested_members else enforcement.check_members(ctx, profile, members.statefulset)
    ports = list_unauthenticated_ports(profile, read_settings(ctx.kube, ctx.namespace, name).config)
    return lines + enforcement.check_broker(ctx, profile, members.statefulset, name, ports)


def _is_repair(ctx: ModuleContext) -> bool:
    """Return whether this run may end an outage of MQTT, and therefore needs only a quorum of members."""
    if ctx.params["action"] != "deploy":
        return bool(ctx.params["action"] == "restart")
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    return broker is not None and not broker.has_subscriptions


def _choose_name(ctx: ModuleContext, members: Members) -> str:
    """Return the name under which a broker of this cluster has registered, or else a new broker's name."""
    names = list_possible_broker_names(ctx.name)
    pods = {broker.address.partition(".")[0] for broker in members.mqtt.list_brokers()}
    return next((name for name in names if broker_names.get_pod_name(name) in pods), names[0])


def _require_managed_broker(ctx: ModuleContext) -> Broker:
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker is None:
        text = f"Cannot restart the broker: cluster {ctx.name} has no broker that this collection manages."
        raise Refused("set_missing", text, "To restart a broker of your own, delete its pod.")
    return broker


def _move_topics(ctx: ModuleContext, members: Members) -> Object:
    lines = move_topics(ctx, members, _require_managed_broker(ctx))
    return {"plan": lines, "summary": label_steps(ctx, lines) or ["There is no topic to move."]}


def _restart(ctx: ModuleContext, members: Members) -> Object:
    broker = _require_managed_broker(ctx)
    if ctx.check_mode:
        lifecycle.prepare_start(ctx, members, broker)
    files = last_working.read_files(ctx, broker)
    if broker.is_ready:  # otherwise a failed start returns to the last working certificate
        certificate.check_secret(
            last_working.get_mounted_tls_secret(broker.template), find_tls_secret(ctx, broker, [])
        )
    precautions = plan_precautions(ctx, broker, broker, files, needs_start=True)
    fit = lifecycle.check_new_pod(ctx, broker, broker)
    members, trial_lines = try_image(ctx, members, broker, broker, DEFAULT_SECONDS)
    finding = findings.check_offsets(members, broker) if broker.is_ready else None
    skips_messages = finding is not None and finding.code != "unknown_fact"
    lines = [
        *trial_lines,
        *fit.describe(),
        *precautions.describe(),
        *(["move the consumer offsets back to the last stored messages"] if skips_messages else []),
        lifecycle.describe_restart(broker.name),
        *shared_subscriptions.describe_repair(ctx, members),
    ]
    if ctx.announce_plan(lines):
        precautions.carry_out(ctx, members, has_bash=bool(get_scripts(broker.container)))
        if skips_messages:
            lifecycle.request_offset_check(ctx.kube, broker)
        lifecycle.restart(ctx, members, broker)
    return {"plan": lines, "summary": [*label_steps(ctx, lines), UNREAD_VARIABLES_NOTE]}


def _leave_dead_node(ctx: ModuleContext, node: str) -> tuple[Object, Members]:
    """Start the broker on another node, and return the result and the members.

    The members are read last, because the taint also frees those on the same node.
    """
    started_at = time.monotonic()
    if ctx.params["action"] not in ("deploy", "restart"):
        hint = "Unset ``pc_node_off`` or ``pc_broker_action``."
        raise BadInput("node_off", node, f"the action {ctx.params['action']} does not use it.", hint)
    broker = _require_managed_broker(ctx)
    lines = dead_node.plan_release(ctx, broker, node)
    has_lost_power = bool(lines)
    if lines or broker.is_restart_due or not (broker.is_ready and broker.has_subscriptions):
        lines.append(f"start pod {broker_names.get_pod_name(broker.name)}")
    if is_real := ctx.announce_plan(lines):
        if has_lost_power and LOST_WRITES not in get_scripts(broker.container):
            lifecycle.request_offset_check(ctx.kube, broker)
        dead_node.taint_node(ctx, broker, node, started_at)
    with report_changed_on_error(changed=is_real):
        if is_real:
            dead_node.remove_pod(ctx, broker.name, node)
        members = read_members(ctx, must_be_healthy=False)
        broker = _require_managed_broker(ctx)
        volume = plan_volume(ctx, members, broker.name, broker)
        lines += volume.describe()
        if is_real and (volume.describe() or broker.is_restart_due or broker.needs_offset_check):
            lifecycle.restart(ctx, members, broker, volume)
        elif is_real:
            lifecycle.finish_start(ctx, members, broker.name)
    notes = [UNREAD_VARIABLES_NOTE, power_off.describe_taint_removal(node)]
    if len(members.mqtt.pods) < members.spec.replicas:
        notes.append("A member is down too. The ``status`` playbook says how to repair it.")
    return {"plan": lines, "summary": [*label_steps(ctx, lines), *notes]}, members


def _add_probes(ctx: ModuleContext, members: Members) -> Object:
    template = members.statefulset["spec"]["template"]
    unchanged: Object = {"plan": [], "summary": []}
    if not is_broker_restart_needed(
        members.image_facts, template, find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    ):
        return unchanged
    settings = read_settings(ctx.kube, ctx.namespace, _require_managed_broker(ctx).name)
    missing = find_missing_defaults(settings.config)  # without these, a member's outage stalls clients
    return deploy_broker(ctx, members, settings, missing) if missing else _restart(ctx, members)


def _replace_password(ctx: ModuleContext, members: Members) -> Object:
    users = read_user_store(members)
    corrections = users.correct(ctx)
    login = plan_login(members, replace_published=True)
    lines = [*login.describe(), *users.describe_ledger(users.corrected, is_due=bool(login.users_to_set))]
    restart_lines = disconnect.describe_restart(ctx, members, login.revoked)
    if ctx.announce_plan(lines + restart_lines):
        with report_changed_on_error(changed=True):
            login.carry_out(ctx, members)
            record_users(ctx, members)
            restart_lines = disconnect.finish_restart(ctx, members, restart_lines)
    summary = [*label_steps(ctx, restart_lines), *describe_login(ctx, login.login.username)]
    return {"plan": [*corrections, *lines, *restart_lines], "summary": summary}


def _remove(ctx: ModuleContext, members: Members) -> Object:
    lines = removal.remove_brokers(ctx, members)
    return {"plan": lines, "summary": label_steps(ctx, lines) or ["No such broker exists."]}


def _list_warnings(members: Members) -> list[Reason]:
    profile = members.spec.profile
    config = active_config.read_pod_template_config(members.mqtt.kube, profile, members.statefulset)
    return [
        *findings.check_published_password(members.mqtt),
        *findings.check_access_rules(members.mqtt),
        *node_address.list_unsafe_restart_warnings(profile, config, has_single_copies=True),
    ]


ACTIONS: t.Mapping[str, t.Callable[[ModuleContext, Members], Object]] = {
    "deploy": _deploy,
    "restart": _restart,
    "add_probes": _add_probes,
    "replace_password": _replace_password,
    "remove": _remove,
    "move_topics": _move_topics,
}
