# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates or updates the broker's objects, and starts its pod if that is needed."""

from __future__ import annotations

from ..base.aliases import Object, Options
from ..base.errors import raise_first
from ..cluster.broker import broker_names
from ..cluster.broker.broker_names import BrokerSettings
from ..cluster.broker.managed_broker import Broker, read_broker
from ..cluster.broker.server_files import ServerFiles
from ..cluster.health import sizing
from ..cluster.history import has_unfinished_rollout
from ..cluster.model import Reason
from ..copies.trial.run import ImageTrial
from ..engine.context import ModuleContext
from ..engine.messages import message_placement
from ..engine.new_pods import capacity_check
from ..engine.new_pods.image_digests import list_running_images
from ..engine.new_pods.placeholders import check_requests_fit_on_a_node
from ..engine.volumes.broker_pvc_act import describe_missing_guard, read_view
from ..k8s.objects import replace_pod_template
from ..render import active_config, preserved_settings
from ..render.agent import has_outdated_agent
from ..render.broker import exposure
from ..render.broker.config import list_undeclared_settings
from ..render.changes import ObjectChange
from ..render.redacted_diff import build_diff
from ..render.writes import apply_changes
from ..server.mqtt_records import PUBLISHED_LOGIN
from . import findings, plan
from .address import plan_address
from .listeners import certificate_copy
from .listeners.services import plan_services
from .members import Members
from .messages import shared_subscriptions
from .messages.placement import plan_placement
from .messages.retention import plan_retention
from .operation import BrokerOperation
from .runtime import in_place, last_working, lifecycle, outages
from .runtime.image_change import approve_image, list_broker_protections
from .runtime.pod import build_template, keeps_agent, require_broker
from .runtime.precautions import Precautions, plan_precautions
from .storage.growth import plan_growth
from .storage.growth_rules import get_known_size
from .storage.volume import VolumePlan, plan_reclaim_policy, plan_volume, raise_if_terminating
from .summary import describe_connection, label_steps
from .users.login import LoginPlan, plan_login
from .users.revocation import explain_restart
from .users.user_store import record_users


class Deployment(BrokerOperation):
    """Creates or updates the broker, and waits until it serves."""

    corrects_users = True

    settings: BrokerSettings

    def __init__(
        self,
        ctx: ModuleContext,
        settings: BrokerSettings | None = None,
        overrides: Options | None = None,
        is_restore: bool = False,
    ) -> None:
        """Prepare the deployment. Nothing is read yet.

        :param settings: None if a subclass sets them before it lists the steps.
        :param is_restore: there are no variables for the broker, and no running broker to protect.
        """
        super().__init__(ctx)
        if settings is not None:
            self.settings = settings
        self.overrides: Options = overrides or {}
        self.adopts, self.size = False, ""
        self._is_restore = is_restore
        self._may_resize = ctx.options.in_place is not False  # the running pod may get new resources

    def list_steps(self) -> list[str]:
        """Plan the broker's objects, login, volume and pod."""
        self._current = read_broker(self.ctx.kube, self.ctx.namespace, self.settings.name)
        self._plan_objects()
        self._plan_pod()
        self._stored_certificate = certificate_copy.read_copy(self.members.mqtt)
        self._certificate = self._stored_certificate.update(
            find_tls_secret(self.ctx, self._desired, self._changes), self.ctx.options.include_secrets
        )
        return self._describe_steps()

    def _plan_objects(self) -> None:
        ctx, members, settings, current = self.ctx, self.members, self.settings, self._current
        self._login = plan_login(members)
        if any(user.username == PUBLISHED_LOGIN.username for user in self._login.users_to_set):
            for reason in findings.check_published_password(members.mqtt):  # clients may use that password
                raise reason.to_error()
        image = _choose_image(ctx, members, current)
        self._address = plan_address(ctx, members, settings)
        self._changes = plan.plan_objects(
            members,
            settings,
            self._login.login,
            self.overrides,
            self.adopts,
            self.size,
            image,
            bool(self._address.service),
        )
        self._differing = [change for change in self._changes if change.action != "unchanged"]
        self._desired = Broker(self._changes[-1].dry_run_result, None)
        config = _get_config(self._changes)
        self._services = plan_services(members, exposure.replace_config(settings, config), self.adopts)
        is_on_broker = message_placement.is_wanted(members.spec.profile, members.statefulset, config)
        self._roles = plan_placement(members, is_on_broker)
        self._retention = plan_retention(ctx, members, current, is_on_broker)
        self._volume = plan_volume(ctx, members, settings.name, current)
        self._growth = plan_growth(ctx, settings.name, current, self.size)

    def _plan_pod(self) -> None:
        ctx, members, current, desired = self.ctx, self.members, self._current, self._desired
        revoked = [*self._login.revoked, *(self.users.outdated if ctx.check_mode else ())]
        self._restart_cause = explain_restart(members, current, revoked)
        is_repair = self._is_restore or (current is not None and not current.is_ready)
        self._reclaim_lines = plan_reclaim_policy(ctx, members, self._volume, desired, is_repair)
        must_restart = (
            bool(self._volume.describe() or self._restart_cause or lifecycle.describe_new_agent(current))
            or self._growth.needs_restart
            or self._retention.needs_duty
            or last_working.needs_certificate(ctx, current, find_tls_secret(ctx, desired, self._changes))
        )
        self._pod = in_place.plan_pod(ctx, current, desired, self._may_resize and not must_restart)
        self._needs_start = must_restart or self._pod.needs_start
        self._may_switch = bool(ctx.options.in_place) and not must_restart
        if self._needs_start:
            raise_if_terminating(ctx, self.settings.name)
        self._precautions = (
            Precautions(current, desired)
            if self._is_restore
            else _check_settings(ctx, members, current, self._changes, self._needs_start)
        )
        objects = [change.desired for change in self._changes]
        if self._needs_start:  # the start adds the agent, and gives its init container the new resources
            template = build_template(ctx, members, desired)
            desired = Broker(replace_pod_template(desired.statefulset, template), None)
        self._fit = lifecycle.check_new_pod(ctx, current if self._needs_start else None, desired, objects)

    def _describe_steps(self) -> list[str]:
        cause, users = self._restart_cause, self.users
        return [
            *self._fit.describe(),
            *self._precautions.describe(),
            *self._login.describe(),
            *([f"disconnect the clients with old credentials, because {cause}"] if cause else ()),
            *users.describe_ledger(users.corrected, is_due=bool(self._login.users_to_set)),
            *self._roles.lines,
            *shared_subscriptions.describe_repair(self.ctx, self.members),
            *self._volume.describe(),
            *self._growth.lines,
            *self._retention.describe(),
            *self._certificate.describe_write(self._stored_certificate),
            *describe_missing_guard(self.ctx, self.members.statefulset),
            *self._services.describe(),
            *(
                f"{each.action} {each.desired['kind']} {each.desired['metadata']['name']}"
                for each in self._differing
            ),
            *self._address.describe(),
            *self._reclaim_lines,
            *lifecycle.describe_new_agent(self._current),
            *self._pod.lines,
            *(_describe_pod_change(self._current, self._needs_start) if self._current else ()),
        ]

    def check_steps(self) -> None:
        """Test the image of a broker that is to start."""
        if self._needs_start and not self._is_restore:
            self.members, trial_lines = try_image(
                self.ctx, self.members, self._current, self._desired, self._retention.seconds
            )
            self.steps[:0] = trial_lines

    def carry_out(self) -> None:
        """Write the objects, and start the broker if that is needed."""
        ctx, members, current, desired = self.ctx, self.members, self._current, self._desired
        if current and self._pod.is_in_place and not in_place.resize_pod(ctx, current, desired):
            self._may_resize = False
            self.plan_again_and_carry_out()
            return
        prepared = lifecycle.prepare_start(ctx, members, desired, self._volume) if self._needs_start else None
        self._fit.carry_out(ctx)
        self._precautions.carry_out(ctx, members)

        self.changed = True
        self._roles.carry_out(ctx, members, lambda: shared_subscriptions.reserve_for_new_broker(ctx, members))
        self._services.carry_out(members)  # before the broker stops, because a dry run accepts any node port
        # The password changes after the StatefulSet is written, because a revocation annotates it.
        if prepared:
            self._write_and_start(prepared)
        else:
            self._write_without_start()
        record_users(ctx, members)
        self._retention.carry_out(members)
        # Only now, because the broker may reject a new certificate.
        certificate_copy.replace_copy(members.mqtt, self._stored_certificate, self._certificate)
        self.steps += self._growth.finish(ctx)

    def _write_and_start(self, prepared: lifecycle.PreparedStart) -> None:
        ctx, members = self.ctx, self.members
        self._growth.grow_before_start(ctx)
        running = self._find_switchable_broker(prepared)
        annotations = self._changes[-1].desired["metadata"]["annotations"]
        annotations[broker_names.RESTART_ANNOTATION] = ""
        if self._current:
            annotations |= outages.build_stop_annotation(
                self._current, self._describe_cause(self._current), ctx.kube.now()
            )
        with lifecycle.scale_up_on_error(ctx, members, prepared):
            if running:
                in_place.write_objects_keeping_pod(ctx, running, self._changes)
            else:
                _keep_stopped(self._changes[-1], self._volume)
                apply_changes(ctx.kube, self._differing, force=True)
            self._address.carry_out(ctx)
            self._volume.carry_out(ctx)
            _set_login(ctx, members, self._login)
        lifecycle.start(ctx, members, prepared, is_in_place=bool(running))

    def _describe_cause(self, current: Broker) -> str:
        if current.container["image"] != self._desired.container["image"]:
            return outages.NEW_IMAGE
        if has_outdated_agent(current.statefulset["spec"]["template"]["spec"]):
            return "new agent"
        return "new settings" if self._differing else outages.describe_running_operation(self.ctx)

    def _find_switchable_broker(self, prepared: lifecycle.PreparedStart) -> Broker | None:
        """Return the broker if it only needs a new image. The image's trial has chosen the duties by now."""
        ctx, template = self.ctx, self._desired.template
        if not (self._may_switch and self._current) or prepared.rewinds or self._current.needs_offset_check:
            return None
        broker = Broker(self._current.statefulset, require_broker(ctx, prepared.name).pod)
        return (
            broker
            if keeps_agent(ctx, self.members, self._desired)
            and in_place.can_switch_image(ctx, broker, template)
            else None
        )

    def _write_without_start(self) -> None:
        ctx, name = self.ctx, self.settings.name
        if self._current and self._pod.is_in_place:
            in_place.write_objects(ctx, self._current, self._changes)
        else:
            apply_changes(ctx.kube, self._differing, force=True)
        self._address.carry_out(ctx)
        _set_login(ctx, self.members, self._login)
        if self._login.revoked and require_broker(ctx, name).is_restart_due:  # a client has come meanwhile
            self.steps.append(lifecycle.describe_restart(name))
        lifecycle.finish_start(ctx, self.members, name)

    def describe(self, lines: list[str]) -> Object:
        """Return the diff and how clients connect, and warn about the Services and the sizes."""
        ctx, services = self.ctx, self._services
        warnings = services.list_warnings(ctx.check_mode)
        warnings += _check_sizes(ctx, self.members, self._desired, self.size, self._needs_start)
        ctx.warnings.extend(sizing.format_warnings(warnings))
        connection, summary = describe_connection(ctx, services, self._login.login.username)
        if self._current:  # what clients notice
            notable = {*self._login.describe(), lifecycle.describe_restart(self._current.name)}
            summary = label_steps(ctx, [line for line in lines if line in notable]) + summary
        changes = (*services.differing, *self._differing)
        return {
            "diff": [build_diff(each.current, each.dry_run_result) for each in changes],
            "connection": connection,
            "summary": label_steps(ctx, lines) if ctx.check_mode else summary + self._retention.summarize(),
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
    precautions = plan_precautions(ctx, members, current, desired, files, needs_start)
    if ctx.options.action == "deploy":
        _warn_about_undeclared_settings(ctx, members, config, ctx.options.config or {})
    return precautions


def _get_config(changes: list[ObjectChange]) -> str:
    config_map = next(each.desired for each in changes if each.desired["kind"] == "ConfigMap")
    return str(config_map["data"][broker_names.CONFIG_FILE])


def _keep_stopped(change: ObjectChange, volume: VolumePlan) -> None:
    """Change the StatefulSet to be written, so that only ``lifecycle.start`` creates its pod."""
    change.desired["spec"]["replicas"] = 0
    is_unchecked = change.current is None or Broker(change.current, None).needs_offset_check
    if is_unchecked and not volume.is_empty:
        change.desired["metadata"]["annotations"][broker_names.OFFSETS_ANNOTATION] = ""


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
