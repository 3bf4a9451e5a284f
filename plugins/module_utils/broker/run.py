# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the module ``pc_broker``."""

from __future__ import annotations

import typing as t

from ..aliases import Object, Options
from ..cluster import broker_names, certificate, sizing
from ..cluster.broker_names import BrokerSettings
from ..cluster.history import has_unfinished_rollout
from ..cluster.managed_broker import Broker, find_managed_broker, read_broker, read_settings
from ..cluster.model import Reason
from ..cluster.server_files import ServerFiles
from ..context import ModuleContext
from ..deploy import (
    active_config,
    apply,
    message_placement,
    node_address,
    preserved_settings,
    restart_protection,
)
from ..deploy.plan import ObjectChange
from ..deploy.redacted_diff import build_diff
from ..errors import Refused, report_changed_on_error
from ..k8s.option_validation import validate_resources
from ..operation.run_context import RunContext
from ..server.listeners import MQTT, MQTTS
from ..server.mqtt_records import PUBLISHED_LOGIN
from ..server.pod_scripts import get_scripts
from ..server.retention import DEFAULT_SECONDS
from ..trial.image_check import list_running_images
from ..trial.run import ImageTrial
from ..volumes.broker_pvc_act import describe_missing_guard, read_view
from . import (
    exposure,
    findings,
    last_working,
    lifecycle,
    plan,
    removal,
    resize,
    shared_subscriptions,
)
from .config import find_missing_defaults, list_undeclared_settings
from .growth import parse_size, plan_growth
from .growth_rules import get_known_size
from .image_change import approve_image, list_broker_protections
from .login import plan_login
from .members import Members, read_members
from .placement import plan_placement
from .precautions import Precautions, plan_precautions
from .retention import plan_retention
from .topic_move import move_topics
from .volume import VolumePlan, plan_volume, raise_if_terminating


def run_action(ctx: ModuleContext) -> Object:
    """Carry out the option ``action``, and return the module's result."""
    with RunContext(ctx, "broker") as run:
        run.raise_if_restore_unfinished()
        action = ctx.params["action"]
        members = read_members(ctx, must_be_healthy=not _is_repair(ctx))
        result = ACTIONS[action](run, members)
        return {
            "changed": bool(result["plan"]),
            "state": "planned" if ctx.check_mode else "done",
            "concerns": [reason.to_dict("code", "message") for reason in _list_warnings(members)],
            **result,
        }


def deploy_broker(
    run: RunContext,
    members: Members,
    settings: BrokerSettings,
    overrides: Options,
    adopt: bool = False,
    size: str = "",
    is_restore: bool = False,
    may_resize: bool = True,
) -> Object:
    """Create or update the broker, wait until it serves, and return the keys for the result.

    :param is_restore: there are no variables for the broker, and no running broker to protect.
    :param may_resize: new resources may be applied to the running pod.
    """
    ctx, name = run.ctx, settings.name
    current = read_broker(ctx.kube, ctx.namespace, name)
    login = plan_login(members)
    if any(user.username == PUBLISHED_LOGIN.username for user in login.users_to_set):
        for reason in findings.check_published_password(members.mqtt):  # clients may use that password
            raise reason.to_error()
    changes = plan.plan_objects(
        members, settings, login.login, overrides, adopt, size, _choose_image(ctx, members, current)
    )
    differing = [change for change in changes if change.action != "unchanged"]
    is_on_broker = message_placement.is_wanted(
        members.spec.profile, members.statefulset, _get_config(changes)
    )
    roles = plan_placement(members, is_on_broker)
    retention = plan_retention(ctx, members, current, is_on_broker)
    volume = plan_volume(ctx, members, name, current)
    growth = plan_growth(ctx, name, current, size)
    desired = Broker(changes[-1].dry_run_result, None)
    must_restart = bool(volume.describe()) or growth.needs_restart or retention.needs_script
    pod_plan = resize.plan_pod(ctx, current, desired, may_resize and not must_restart)
    needs_start = must_restart or pod_plan.needs_start
    if needs_start:
        raise_if_terminating(ctx, name)
    precautions = (
        Precautions(current, desired)
        if is_restore
        else _check_settings(ctx, members, current, changes, needs_start)
    )
    trial_lines: list[str] = []
    if needs_start and not is_restore:
        members, trial_lines = _test_image(run, members, current, desired, retention.seconds)
    lines = [
        *trial_lines,
        *precautions.describe(),
        *login.describe(),
        *roles.lines,
        *shared_subscriptions.describe_repair(ctx, members),
        *volume.describe(),
        *growth.lines,
        *retention.describe(),
        *describe_missing_guard(ctx, members.statefulset),
        *(f"{each.action} {each.desired['kind']} {each.desired['metadata']['name']}" for each in differing),
        *pod_plan.lines,
        *(_describe_pod_change(current, needs_start) if current else ()),
    ]
    if run.announce_plan(lines):
        if current and pod_plan.is_in_place and not resize.resize_pod(run, current, desired):
            return deploy_broker(run, members, settings, overrides, adopt, size, is_restore, may_resize=False)
        prepared = lifecycle.prepare_start(run, members, desired, volume) if needs_start else None
        precautions.carry_out(run, members, has_bash=bool(prepared and prepared.scripts))
        with report_changed_on_error(changed=True):
            login.carry_out(members)
            roles.carry_out(run, members)
            shared_subscriptions.reserve_for_new_broker(run, members)
            if prepared:
                growth.grow_before_start(run)
                _keep_stopped(changes[-1], volume)
                apply.apply_changes(ctx.kube, differing, force=True)
                volume.carry_out(ctx)
                lifecycle.start(run, members, prepared)
            elif current and pod_plan.is_in_place:
                resize.write_objects(run, current, changes)
                lifecycle.finish_start(run, members, name)
            else:
                apply.apply_changes(ctx.kube, differing, force=True)
                lifecycle.finish_start(run, members, name)
            retention.carry_out(members)
            lines += growth.finish(run)

    warnings = exposure.check_plaintext(settings) + _check_sizes(ctx, members, desired, size)
    if ctx.check_mode:
        warnings += exposure.check_new_node_ports(changes[0].current, changes[0].desired)
    ctx.warnings.extend(sizing.format_warnings(warnings))
    connection, summary = _describe_connection(ctx, settings, login.login.username)
    return {
        "plan": lines,
        "diff": [build_diff(change.current, change.dry_run_result) for change in differing],
        "connection": connection,
        "summary": _label_steps(ctx, lines) if ctx.check_mode else summary + retention.summarize(),
    }


def _choose_image(ctx: ModuleContext, members: Members, current: Broker | None) -> str:
    """Return the members' image, unless they may still be rolled back to the image that the broker runs."""
    image = str(members.container["image"])
    if current and current.container["image"] != image and has_unfinished_rollout(members.statefulset):
        image = current.container["image"]
        ctx.warnings.append(
            f"broker_outdated: The broker keeps image {image}, because an update of the members is"
            " unfinished. Finish or roll back that update, and run the broker playbook again."
        )
    return image


def _test_image(
    run: RunContext, members: Members, current: Broker | None, desired: Broker, retention_seconds: int
) -> tuple[Members, list[str]]:
    """Test the image of a broker that is to start. Return the members with the result, and the plan lines."""
    image, running = desired.container["image"], {}
    if current:
        old = current.container["image"]
        if old == image and not current.is_ready:  # a trial would prolong the outage
            return members, []
        running = list_running_images(filter(None, [current.pod]), broker_names.CONTAINER) or {old: old}
    if not members.image_facts.list_trials(image, running):
        return members, []
    trial = ImageTrial(run, members.image_facts, members.statefulset, image, running)
    protections = list_broker_protections(current, retention_seconds)
    statefulset, lines = approve_image(trial, members.statefulset, protections)
    return members._replace(statefulset=statefulset), lines


def _check_sizes(ctx: ModuleContext, members: Members, broker: Broker, size: str) -> list[Reason]:
    pvc, profile = read_view(ctx, broker.name), members.spec.profile
    size = size or (pvc.requested_size if pvc else get_known_size(broker.statefulset))
    return [
        *sizing.check_memory(sizing.BROKER, profile, broker.container),
        *sizing.check_volume(sizing.BROKER, profile, size),
    ]


def _describe_connection(
    ctx: ModuleContext, settings: BrokerSettings, username: str
) -> tuple[Object, list[str]]:
    name = settings.name
    host = f"{name}.{ctx.namespace}.svc"
    tls_secret = settings.tls_secret or plan.get_default_tls_secret(name)
    ports = {each: port["port"] for each, port in exposure.find_exposed_listeners(settings).items()}
    urls = [
        f"{each.name}://{host}:{port}{'/mqtt' if each.is_websocket else ''}" for each, port in ports.items()
    ]
    connection = {
        "host": host,
        "port": ports.get(MQTT),
        "tls_port": ports.get(MQTTS),
        "username": username,
        "secret_name": broker_names.get_login_secret_name(ctx.name),
    }
    if not ports:
        return connection, ["No MQTT listener is exposed. Set the key listeners in ``pc_broker_expose``."]
    forwarded_port = ports.get(MQTT) or max(ports.values())  # a low port would need root
    summary = [
        f"MQTT clients connect to {' or '.join(urls)} (the certificate is in Secret {tls_secret}).",
        *_describe_outside_access(ctx.kube.get("Service", name, ctx.namespace)),
        *_describe_login(ctx, username),
        "To connect from this machine, run:",
        f"``kubectl port-forward service/{name} {forwarded_port} -n {ctx.namespace}``",
    ]
    if tls_secret != plan.get_default_tls_secret(name):
        summary.insert(
            1, "TLS clients must connect to a host name or IP address that this certificate names."
        )
    elif settings.service_type != "ClusterIP":
        summary.insert(
            2,
            "Devices outside Kubernetes need a certificate that names this address, in pc_broker_tls_secret.",
        )
    return connection, summary


def _deploy(run: RunContext, members: Members) -> Object:
    ctx, params = run.ctx, run.ctx.params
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
    settings = settings._replace(
        **{key: params[key] for key in ("tls_secret", "service_type") if params[key]}
    )
    settings = plan.apply_expose_option(ctx.kube, settings, params["expose"])
    if params["resources"]:
        resources = validate_resources("resources", params["resources"])
        if sizing.get_memory_limit_bytes(resources) != sizing.get_memory_limit_bytes(
            dict(settings.resources)
        ):
            sizing.reject_limit_below_idle_use(sizing.BROKER, members.spec.profile, resources)
        settings = settings._replace(resources=resources)
    return deploy_broker(
        run, members, settings, params["config"], params["adopt"], parse_size(ctx, "storage_size")
    )


def _is_repair(ctx: ModuleContext) -> bool:
    """Return whether this run may end an outage of MQTT, and therefore needs only a quorum of members."""
    if ctx.params["action"] != "deploy":
        return bool(ctx.params["action"] == "restart")
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    return broker is not None and not broker.has_subscriptions


def _choose_name(ctx: ModuleContext, members: Members) -> str:
    """Return the name under which a broker of this cluster has registered, or else a new broker's name."""
    names = broker_names.list_possible_names(ctx.name)
    pods = {broker.address.partition(".")[0] for broker in members.mqtt.list_brokers()}
    return next((name for name in names if broker_names.get_pod_name(name) in pods), names[0])


def _find_tls_secret(ctx: ModuleContext, broker: Broker, changes: list[ObjectChange]) -> Object | None:
    """Return the broker's TLS Secret, which may be among the objects that are still to be created."""
    name = last_working.get_mounted_tls_secret(broker.template)
    planned = (each.desired for each in changes if each.desired["metadata"]["name"] == name)
    return ctx.kube.get("Secret", name, ctx.namespace) or next(planned, None)


def _warn_about_undeclared_settings(
    ctx: ModuleContext, members: Members, config: str, overrides: Options
) -> None:
    profile = members.spec.profile
    member_config = active_config.read_pod_template_config(ctx.kube, profile, members.statefulset)
    member_settings = preserved_settings.get_effective_settings(profile, member_config)
    if paths := list_undeclared_settings(members.spec, member_settings, config, overrides):
        ctx.warnings.append(
            f"The broker keeps settings that pc_broker_config does not name: {', '.join(paths)}. Add each"
            " setting to that variable: with its value to keep it, or with null to return to the default."
        )


def _check_settings(
    ctx: ModuleContext,
    members: Members,
    current: Broker | None,
    changes: list[ObjectChange],
    needs_start: bool,
) -> Precautions:
    """Check the user's new settings as far as that is possible without a pod, and plan their trial."""
    desired, config = Broker(changes[-1].dry_run_result, None), _get_config(changes)
    if current is None or current.container.get("resources") != desired.container["resources"]:
        plan.check_requests_fit_on_a_node(ctx.kube, desired.container["resources"])
    files = ServerFiles.from_tls_secret(config, _find_tls_secret(ctx, desired, changes))
    precautions = plan_precautions(ctx, current, desired, files, needs_start)
    if ctx.params["action"] == "deploy":
        _warn_about_undeclared_settings(ctx, members, config, ctx.params["config"])
    return precautions


def _get_config(changes: list[ObjectChange]) -> str:
    config_map = next(each.desired for each in changes if each.desired["kind"] == "ConfigMap")
    return str(config_map["data"][broker_names.CONFIG_FILE])


def _keep_stopped(change: ObjectChange, volume: VolumePlan) -> None:
    """Change the StatefulSet to be written, so that only ``lifecycle.start`` creates its pod."""
    change.desired["spec"]["replicas"] = 0
    annotations = change.desired["metadata"]["annotations"]
    annotations[broker_names.RESTART_ANNOTATION] = ""
    is_unchecked = (
        change.current is None or broker_names.OFFSETS_ANNOTATION in Broker(change.current, None).annotations
    )
    if is_unchecked and not volume.is_empty:
        annotations[broker_names.OFFSETS_ANNOTATION] = ""


def _describe_pod_change(current: Broker, needs_start: bool) -> list[str]:
    if needs_start:
        return [
            lifecycle.describe_restart(current.name)
            if current.pod
            else f"start pod {broker_names.get_pod_name(current.name)}"
        ]
    if current.is_ready and current.has_subscriptions:
        is_unfinished = broker_names.RESIZE_ANNOTATION in current.annotations
        return [f"return StatefulSet {current.name} to rolling updates"] if is_unfinished else []
    return [
        (
            "restore the subscriptions of persistent MQTT sessions in broker pod"
            f" {broker_names.get_pod_name(current.name)}"
        )
    ]


def _require_managed_broker(ctx: ModuleContext) -> Broker:
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker is None:
        text = f"Cannot restart the broker: cluster {ctx.name} has no broker that this collection manages."
        raise Refused("set_missing", text, "To restart a broker of your own, delete its pod.")
    return broker


def _move_topics(run: RunContext, members: Members) -> Object:
    lines = move_topics(run, members, _require_managed_broker(run.ctx))
    return {"plan": lines, "summary": _label_steps(run.ctx, lines) or ["There is no topic to move."]}


def _restart(run: RunContext, members: Members) -> Object:
    ctx = run.ctx
    broker = _require_managed_broker(ctx)
    if ctx.check_mode:
        lifecycle.prepare_start(run, members, broker)
    files = last_working.read_files(ctx, broker)
    if broker.is_ready:  # otherwise a failed start returns to the last working certificate
        certificate.check_secret(
            last_working.get_mounted_tls_secret(broker.template), _find_tls_secret(ctx, broker, [])
        )
    precautions = plan_precautions(ctx, broker, broker, files, needs_start=True)
    members, trial_lines = _test_image(run, members, broker, broker, DEFAULT_SECONDS)
    lines = [
        *trial_lines,
        *precautions.describe(),
        lifecycle.describe_restart(broker.name),
        *shared_subscriptions.describe_repair(ctx, members),
    ]
    if run.announce_plan(lines):
        precautions.carry_out(run, members, has_bash=bool(get_scripts(broker.container)))
        lifecycle.restart(run, members, broker)
    return {"plan": lines, "summary": _label_steps(ctx, lines)}


def _add_probes(run: RunContext, members: Members) -> Object:
    ctx, template = run.ctx, members.statefulset["spec"]["template"]
    unchanged: Object = {"plan": [], "summary": []}
    if not restart_protection.is_broker_restart_needed(ctx, members.image_facts, template):
        return unchanged
    if not ctx.kube.is_allowed("patch", "", "secrets", ctx.namespace):  # only the broker's Role has this
        ctx.warnings.append(
            "restarts_unprotected: The broker was not restarted, so it still forgets its subscriptions in a"
            " crash. Grant this account the Role in docs/permissions/broker.yml, and run the playbook again."
        )
        return unchanged
    settings = read_settings(ctx.kube, ctx.namespace, _require_managed_broker(ctx).name)
    missing = find_missing_defaults(settings.config)  # without these, a member's outage stalls clients
    return deploy_broker(run, members, settings, missing) if missing else _restart(run, members)


def _replace_password(run: RunContext, members: Members) -> Object:
    login = plan_login(members, replace_published=True)
    if run.announce_plan(login.describe()):
        login.carry_out(members)
    return {"plan": login.describe(), "summary": _describe_login(run.ctx, login.login.username)}


def _remove(run: RunContext, members: Members) -> Object:
    lines = removal.remove_brokers(run, members)
    return {"plan": lines, "summary": _label_steps(run.ctx, lines) or ["No such broker exists."]}


def _label_steps(ctx: ModuleContext, lines: list[str]) -> list[str]:
    """Return the plan's lines for the summary, each marked as planned or as done."""
    return [f"{'plan' if ctx.check_mode else 'done'}: {line}" for line in lines]


def _describe_outside_access(service: Object | None) -> list[str]:
    if service is None or service["spec"]["type"] == "ClusterIP":
        return []
    if service["spec"]["type"] == "NodePort":
        ports = ", ".join(
            f"{port['nodePort']} ({port.get('name', port['port'])})" for port in service["spec"]["ports"]
        )
        return [f"From outside Kubernetes, MQTT clients connect to any node, on port {ports}."]
    addresses = [
        each.get("hostname") or each["ip"] for each in service["status"]["loadBalancer"].get("ingress", ())
    ]
    return [f"The load balancer's address is {', '.join(addresses) or 'not assigned yet'}."]


def _describe_login(ctx: ModuleContext, username: str) -> list[str]:
    secret = broker_names.get_login_secret_name(ctx.name)
    return [
        f"The MQTT superuser is {username}. This command prints its password:",
        f"``kubectl get secret {secret} -n {ctx.namespace} -o jsonpath='{{.data.password}}' | base64 -d``",
    ]


def _list_warnings(members: Members) -> list[Reason]:
    profile = members.spec.profile
    config = active_config.read_pod_template_config(members.mqtt.kube, profile, members.statefulset)
    return [
        *findings.check_published_password(members.mqtt),
        *findings.check_access_rules(members.mqtt),
        *node_address.list_unsafe_restart_warnings(profile, config, has_single_copies=True),
    ]


ACTIONS: t.Mapping[str, t.Callable[[RunContext, Members], Object]] = {
    "deploy": _deploy,
    "restart": _restart,
    "add_probes": _add_probes,
    "replace_password": _replace_password,
    "remove": _remove,
    "move_topics": _move_topics,
}
