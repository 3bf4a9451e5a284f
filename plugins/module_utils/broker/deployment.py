# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates or updates the broker's objects, and starts its pod if that is needed."""

from __future__ import annotations

from ..aliases import Object, Options
from ..cluster import broker_names, certificate_copy, sizing
from ..cluster.broker_names import BrokerSettings
from ..cluster.history import has_unfinished_rollout
from ..cluster.managed_broker import Broker, read_broker
from ..cluster.model import Reason
from ..cluster.server_files import ServerFiles
from ..context import ModuleContext
from ..definition import active_config, message_placement, preserved_settings
from ..definition.changes import ObjectChange
from ..definition.redacted_diff import build_diff
from ..definition.writes import apply_changes
from ..errors import raise_first, report_changed_on_error
from ..nodes import capacity_check
from ..nodes.placeholders import check_requests_fit_on_a_node
from ..server.mqtt_records import PUBLISHED_LOGIN
from ..trial.image_check import list_running_images
from ..trial.run import ImageTrial
from ..volumes.broker_pvc_act import describe_missing_guard, read_view
from . import findings, plan
from .config import list_undeclared_settings
from .listeners import exposure
from .listeners.services import plan_services
from .members import Members
from .messages import shared_subscriptions
from .messages.placement import plan_placement
from .messages.retention import plan_retention
from .runtime import last_working, lifecycle, resize
from .runtime.image_change import approve_image, list_broker_protections
from .runtime.pod import require_broker
from .runtime.precautions import Precautions, plan_precautions
from .storage.growth import plan_growth
from .storage.growth_rules import get_known_size
from .storage.volume import VolumePlan, plan_reclaim_policy, plan_volume, raise_if_terminating
from .summary import describe_connection, label_steps
from .users.login import LoginPlan, plan_login
from .users.revocation import explain_restart
from .users.user_store import read_user_store, record_users


def deploy_broker(
    ctx: ModuleContext,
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
    name = settings.name
    users = read_user_store(members)
    corrections = users.correct(ctx)  # first, because the superuser's plan depends on the stored users
    current = read_broker(ctx.kube, ctx.namespace, name)
    login = plan_login(members)
    if any(user.username == PUBLISHED_LOGIN.username for user in login.users_to_set):
        for reason in findings.check_published_password(members.mqtt):  # clients may use that password
            raise reason.to_error()
    changes = plan.plan_objects(
        members, settings, login.login, overrides, adopt, size, _choose_image(ctx, members, current)
    )
    services = plan_services(members, exposure.replace_config(settings, _get_config(changes)), adopt)
    differing = [change for change in changes if change.action != "unchanged"]
    is_on_broker = message_placement.is_wanted(
        members.spec.profile, members.statefulset, _get_config(changes)
    )
    roles = plan_placement(members, is_on_broker)
    retention = plan_retention(ctx, members, current, is_on_broker)
    volume = plan_volume(ctx, members, name, current)
    growth = plan_growth(ctx, name, current, size)
    desired = Broker(changes[-1].dry_run_result, None)
    revoked = [*login.revoked, *(users.outdated if ctx.check_mode else ())]
    restart_cause = explain_restart(members, current, revoked)
    is_repair = is_restore or (current is not None and not current.is_ready)
    reclaim_lines = plan_reclaim_policy(ctx, members, volume, desired, is_repair)
    must_restart = bool(volume.describe() or restart_cause) or growth.needs_restart or retention.needs_script
    pod_plan = resize.plan_pod(ctx, current, desired, may_resize and not must_restart)
    needs_start = must_restart or pod_plan.needs_start
    if needs_start:
        raise_if_terminating(ctx, name)
    precautions = (
        Precautions(current, desired)
        if is_restore
        else _check_settings(ctx, members, current, changes, needs_start)
    )
    objects = [change.desired for change in changes]
    fit = lifecycle.check_new_pod(ctx, current if needs_start else None, desired, objects)
    trial_lines: list[str] = []
    if needs_start and not is_restore:
        members, trial_lines = try_image(ctx, members, current, desired, retention.seconds)
    stored_copy = certificate_copy.read_copy(members.mqtt)
    new_copy = stored_copy.update(find_tls_secret(ctx, desired, changes), ctx.params.get("include_secrets"))
    lines = [
        *trial_lines,
        *fit.describe(),
        *precautions.describe(),
        *login.describe(),
        *([f"disconnect the clients with old credentials, because {restart_cause}"] if restart_cause else ()),
        *users.describe_ledger(users.corrected, is_due=bool(login.users_to_set)),
        *roles.lines,
        *shared_subscriptions.describe_repair(ctx, members),
        *volume.describe(),
        *growth.lines,
        *retention.describe(),
        *new_copy.describe_write(stored_copy),
        *describe_missing_guard(ctx, members.statefulset),
        *services.describe(),
        *(f"{each.action} {each.desired['kind']} {each.desired['metadata']['name']}" for each in differing),
        *reclaim_lines,
        *pod_plan.lines,
        *(_describe_pod_change(current, needs_start) if current else ()),
    ]
    if ctx.announce_plan(lines):
        if current and pod_plan.is_in_place and not resize.resize_pod(ctx, current, desired):
            return deploy_broker(ctx, members, settings, overrides, adopt, size, is_restore, may_resize=False)
        prepared = lifecycle.prepare_start(ctx, members, desired, volume) if needs_start else None
        fit.carry_out(ctx)
        precautions.carry_out(ctx, members, has_bash=bool(prepared and prepared.scripts))
        with report_changed_on_error(changed=True):
            roles.carry_out(ctx, members)
            shared_subscriptions.reserve_for_new_broker(ctx, members)
            services.carry_out(members)  # before the broker stops, because a dry run accepts any node port
            # The password changes after the StatefulSet is written, because a revocation annotates it.
            if prepared:
                growth.grow_before_start(ctx)
                _keep_stopped(changes[-1], volume)
                with lifecycle.scale_up_on_error(ctx, members, prepared):
                    apply_changes(ctx.kube, differing, force=True)
                    volume.carry_out(ctx)
                    _set_login(ctx, members, login)
                lifecycle.start(ctx, members, prepared)
            else:
                if current and pod_plan.is_in_place:
                    resize.write_objects(ctx, current, changes)
                else:
                    apply_changes(ctx.kube, differing, force=True)
                _set_login(ctx, members, login)
                if login.revoked and require_broker(ctx, name).is_restart_due:  # a client has come meanwhile
                    lines.append(lifecycle.describe_restart(name))
                lifecycle.finish_start(ctx, members, name)
            record_users(ctx, members)
            retention.carry_out(members)
            # Only now, because the broker may reject a new certificate.
            certificate_copy.replace_copy(members.mqtt, stored_copy, new_copy)
            lines += growth.finish(ctx)

    lines = corrections + lines
    warnings = services.list_warnings(ctx.check_mode) + _check_sizes(ctx, members, desired, size, needs_start)
    ctx.warnings.extend(sizing.format_warnings(warnings))
    connection, summary = describe_connection(ctx, services, login.login.username)
    return {
        "plan": lines,
        "diff": [build_diff(each.current, each.dry_run_result) for each in (*services.differing, *differing)],
        "connection": connection,
        "summary": label_steps(ctx, lines) if ctx.check_mode else summary + retention.summarize(),
    }


def _set_login(ctx: ModuleContext, members: Members, login: LoginPlan) -> None:
    """Store the superuser. A replaced password is recorded at once, because it outlasts a failed start."""
    login.carry_out(ctx, members)
    if login.revoked:
        record_users(ctx, members)


def _choose_image(ctx: ModuleContext, members: Members, current: Broker | None) -> str:
    """Return the members' image, unless they may still be rolled back to the image that the broker runs."""
    image = str(members.container["image"])
    if current and current.container["image"] != image and has_unfinished_rollout(members.statefulset):
        image = current.container["image"]
        ctx.warnings.append(
            f"revisions_differ: The broker keeps image {image}, because an update of the members is"
            " unfinished. Finish or roll back that update, and run the broker playbook again."
        )
    return image


def try_image(
    ctx: ModuleContext, members: Members, current: Broker | None, desired: Broker, retention_seconds: int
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
    trial = ImageTrial(ctx, members.image_facts, members.statefulset, image, running)
    protections = list_broker_protections(current, retention_seconds)
    statefulset, lines = approve_image(trial, members.statefulset, protections)
    return members._replace(statefulset=statefulset), lines


def _check_sizes(
    ctx: ModuleContext, members: Members, broker: Broker, size: str, needs_start: bool
) -> list[Reason]:
    added_env = sizing.list_missing_allocator_env(broker.container) if needs_start else []  # by the start
    container = {**broker.container, "env": [*broker.container.get("env", ()), *added_env]}
    pvc, profile = read_view(ctx, broker.name), members.spec.profile
    size = size or (pvc.requested_size if pvc else get_known_size(broker.statefulset))
    return [
        *sizing.check_memory(sizing.BROKER, profile, container),
        *sizing.check_volume(sizing.BROKER, profile, size),
    ]


def find_tls_secret(ctx: ModuleContext, broker: Broker, changes: list[ObjectChange]) -> Object | None:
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
        raise_first(check_requests_fit_on_a_node(ctx.kube, desired.container, sizing.BROKER))
    if current is None:
        capacity_check.warn_now(
            ctx, capacity_check.check_new_pods(ctx, sizing.BROKER, desired.statefulset, 1)
        )
    files = ServerFiles.from_tls_secret(config, find_tls_secret(ctx, desired, changes))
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
    is_unchecked = change.current is None or Broker(change.current, None).needs_offset_check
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
