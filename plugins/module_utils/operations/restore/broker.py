# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The managed broker's part in a restore: its entry in the journal, its plan lines and its start."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from ...backups import manifests
from ...backups.catalog import parse_datetime
from ...base.aliases import Object
from ...base.errors import InvalidObject, PcError, Refused, end_sentence
from ...base.spelling.durations import format_seconds
from ...broker import findings
from ...broker.deployment import Deployment
from ...broker.listeners.services import plan_services
from ...broker.members import Members, build_members, read_members
from ...broker.messages.retention import RetentionPlan, read_stored_seconds
from ...broker.runtime import hold, lifecycle
from ...broker.runtime.pod import require_managed_broker
from ...broker.storage import volume
from ...broker.summary import show_steps
from ...broker.users import user_store
from ...broker.users.login import plan_login
from ...cluster.broker import broker_names
from ...cluster.broker.broker_names import BrokerSettings
from ...cluster.broker.broker_service import EXTERNAL_LABEL, INTERNAL_PORTS
from ...cluster.broker.managed_broker import (
    Broker,
    find_managed_broker,
    read_broker,
    read_services,
    read_settings,
)
from ...cluster.model import Reason
from ...cluster.observe import COMPARE_OFF
from ...engine.context import ModuleContext
from ...engine.observers import create_observer
from ...engine.operation import Operation, Plan, run_operation
from ...k8s.client import require_statefulset
from ...records.journal import JournalBroker, RestoreJournal
from ...records.manifest import Manifest
from ...render import admin_credentials
from ...render.broker import exposure
from ...server.profiles import Profile
from ...server.protocol import MalformedReply
from ...server.retention import DEFAULT_SECONDS
from ...server.shards import has_message_storage
from .broker_certificate import CertificatePlan, restore_certificate


def complete_journal_entry(ctx: ModuleContext, entry: JournalBroker | None) -> JournalBroker | None:
    """Return the journal's field ``broker``; None if neither the cluster nor the backup has a broker.

    :param entry: the plan of the broker's volume; None if the backup has none.
    :raises Refused: another broker is in the way of the backup's broker.
    """
    current = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if not entry:
        return JournalBroker(current.name) if current else None
    with contextlib.suppress(PcError, MalformedReply):  # the members may be down, or gone
        entry = replace(entry, retention_seconds=_read_current_retention(ctx))
    other = current or read_broker(ctx.kube, ctx.namespace, entry.name)
    if other and not (current and current.name == entry.name):
        text = (
            f"Cannot restore the backup's broker {entry.name}: a different broker already exists, as"
            f" StatefulSet {other.name}."
        )
        raise Refused("set_foreign", text, f"Delete StatefulSet {other.name}, then run the playbook again.")
    return entry


def _read_current_retention(ctx: ModuleContext) -> int:
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    observer = replace(create_observer(ctx), content=COMPARE_OFF)
    return read_stored_seconds(build_members(observer, observer.observe(), statefulset))


def _get_retention_to_keep(journal: RestoreJournal) -> int:
    """Return the message retention from before the restore; 0 if it is unknown."""
    seconds = journal.broker.retention_seconds if journal.broker else 0
    return seconds if 0 < seconds <= DEFAULT_SECONDS else 0


def list_plan_lines(ctx: ModuleContext, journal: RestoreJournal, profile: Profile) -> list[str]:
    """Return the lines that say what happens to the brokers and to the MQTT superuser."""
    if not has_message_storage(profile):
        return []
    if not journal.broker:
        step = (
            "after the restore, restart every broker, because brokers load topics and offsets only at startup"
        )
    elif find_managed_broker(ctx.kube, ctx.namespace, ctx.name):
        step = lifecycle.describe_restart(journal.broker.name)
    else:
        step = f"StatefulSet/{journal.broker.name} is missing and will be recreated"
    secret = broker_names.get_login_secret_name(journal.name)
    lines = [f"  {step}", f"  if Secret {secret} exists, its MQTT password replaces the one in the backup"]
    ledger = user_store.get_secret_name(journal.name)
    lines.append(
        f"  MQTT users that were removed or changed after the backup stay so, as Secret {ledger} records"
        if ctx.kube.exists("Secret", ledger, ctx.namespace)
        else f"  the backup's MQTT users return, also those that were removed later, because Secret {ledger}"
        " is missing; the broker playbook with your pc_broker_users removes them"
    )
    if journal.broker_settings:
        seconds = _get_retention_to_keep(journal)
        current = f", or than the current {format_seconds(seconds)} if that is longer" if seconds else ""
        lines.append(f"  the broker deletes messages that are older than the backup's retention{current}")
    return lines


class MqttService(Operation):
    """Makes the MQTT superuser's password log in, and starts or recreates the broker with its certificate.

    The operation follows the journal's end, so that the ``broker`` playbook can repair a broker that does not
    start. Its result has the ``lines`` that describe the changes, and the ``warnings``.
    """

    name = "broker"

    def __init__(
        self,
        ctx: ModuleContext,
        manifest: Manifest,
        journal: RestoreJournal,
        certificate: CertificatePlan,
        is_repeated: bool,
    ) -> None:
        """:param is_repeated: an earlier run restored the members, which may be stopped by now."""
        super().__init__(ctx)
        self._manifest, self._journal, self._certificate = manifest, journal, certificate
        self._is_repeated = is_repeated
        self._held: _HeldBroker | None = None

    def start_held(self) -> None:
        """Prepare and start the broker before the journal's end, if a rollback could undo all of that."""
        ctx = self.ctx
        if self._certificate.is_due:
            return
        members = read_members(ctx, must_be_healthy=False)
        if lifecycle.can_start_held(ctx, members, require_managed_broker(ctx)):
            lines, warnings = self._restore_records(ctx, members)
            broker = require_managed_broker(ctx)
            lifecycle.start_held(ctx, members, broker)
            ctx.log("starting the broker, which lets no client in until the members are verified")
            self._held = _HeldBroker(broker.name, members, lines, warnings)

    def admit_clients(self) -> None:
        """End the hold at once. If that fails, ``act`` tries again."""
        if self._held:
            with contextlib.suppress(PcError):
                hold.end(self._held.members.mqtt)

    def plan(self) -> Plan:
        """Make a pass in check mode, because each step depends on the writes of those before it."""
        if not self._is_repeated and not self.ctx.check_mode:
            return Plan(True, {})  # the broker is stopped or held
        result = self._run_steps(self.ctx.with_check_mode(True))
        return Plan(result["changed"], result)

    def act(self) -> Object:
        """Wait for a held broker, or else carry out all steps."""
        if held := self._held:
            lifecycle.finish_start(self.ctx, held.members, held.name)
            return {"changed": True, "lines": held.lines, "warnings": held.warnings}
        return self._run_steps(self.ctx)

    def _run_steps(self, ctx: ModuleContext) -> Object:
        try:
            members = read_members(ctx, must_be_healthy=False)
        except Refused as error:
            if not self._is_repeated:
                raise
            return {"changed": False, "lines": [], "warnings": [Reason(error.reason, str(error))]}
        lines, warnings = self._restore_records(ctx, members)
        settings = manifests.read_broker_settings(self._manifest)
        if broker := find_managed_broker(ctx.kube, ctx.namespace, ctx.name):
            lines += _start_broker(ctx, members, broker)
        elif settings and ctx.kube.get(
            "PersistentVolumeClaim", broker_names.get_pvc_name(settings.name), ctx.namespace
        ):
            settings = settings._replace(tls_secret=self._certificate.secret_name)
            settings, service_warnings = _restore_service(ctx, members, settings)
            warnings += service_warnings
            lines += run_operation(Deployment(ctx, settings, is_restore=True))["plan"]
        return {"changed": bool(lines), "lines": lines, "warnings": warnings}

    def _restore_records(self, ctx: ModuleContext, members: Members) -> tuple[list[str], list[Reason]]:
        """Correct the certificate, the users and the retention. Return the lines and the warnings."""
        lines, warnings = restore_certificate(ctx, members, self._manifest, self._certificate)
        broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
        is_unfinished = broker is None or broker.is_restart_due or not self._is_repeated
        backup_time = parse_datetime(self._manifest.created).timestamp() if is_unfinished else None
        lines += user_store.read_user_store(members, backup_time).correct(ctx)
        try:
            lines += _restore_login(ctx, members)
        except Refused as error:  # the broker must start all the same
            warnings.append(Reason(error.reason, f"The MQTT superuser's password was not set. {error}"))
        warnings += findings.check_published_password(members.mqtt)
        if is_unfinished:
            lines += _keep_longer_retention(ctx, members, _get_retention_to_keep(self._journal))
        return lines, warnings


class _HeldBroker(t.NamedTuple):
    name: str
    members: Members
    lines: list[str]
    warnings: list[Reason]


def _keep_longer_retention(ctx: ModuleContext, members: Members, seconds: int) -> list[str]:
    """Undo the return to a shorter retention, under which the broker would delete restored messages."""
    if not seconds:
        return []
    restored_seconds = read_stored_seconds(members)
    plan = RetentionPlan(restored_seconds, max(seconds, restored_seconds))
    if show_steps(ctx, plan.describe()):
        plan.carry_out(members)
    return plan.describe()


def _restore_service(
    ctx: ModuleContext, members: Members, saved: BrokerSettings
) -> tuple[BrokerSettings, list[Reason]]:
    """Recreate a lost external Service if possible. Return the settings to deploy, and the warnings.

    An existing Service or NetworkPolicy stays as it is.
    """
    current = read_settings(ctx.kube, ctx.namespace, saved.name)
    settings = saved._replace(policy=current.policy or saved.policy)
    is_external_lost = current.service_type == "ClusterIP" and any(
        each and EXTERNAL_LABEL in each["metadata"].get("labels", {})
        for each in read_services(ctx.kube, ctx.namespace, saved.name)
    )
    if is_external_lost and saved.service and saved.service_type != "ClusterIP":
        settings = settings._replace(service={**saved.service, INTERNAL_PORTS: current.service["ports"]})
    elif current.service:
        return settings._replace(service=current.service, service_type=current.service_type), []
    if settings.service_type == "ClusterIP":
        return settings, []

    cause = "The backup does not have the Service's ports, annotations and source ranges."
    if settings.service:
        settings = exposure.confine_plaintext(settings)
        try:
            services = plan_services(members, settings)
            if show_steps(ctx, services.describe()):
                services.carry_out(members)
        except InvalidObject as error:  # a node port is unavailable, or a quota is exhausted
            cause = end_sentence(str(error))
        else:
            return settings, []
    text = (
        f"MQTT clients outside Kubernetes cannot connect: the broker's {saved.service_type} Service was not"
        f" recreated. {cause}"
    )
    return exposure.limit_to_cluster(settings), [Reason("service_not_restored", text)]


def _start_broker(ctx: ModuleContext, members: Members, broker: Broker) -> list[str]:
    if broker.has_subscriptions and not broker.is_restart_due:
        return []
    lines = [f"start pod {broker_names.get_pod_name(broker.name)}"]
    if show_steps(ctx, lines):
        if broker.is_restart_due or not broker.is_ready:
            lifecycle.restart(ctx, members, broker)
        else:  # Kubernetes has started the broker
            volume.raise_if_lost(ctx, broker)
            lifecycle.finish_start(ctx, members, broker.name)
    return lines


def _restore_login(ctx: ModuleContext, members: Members) -> list[str]:
    """Return the changes. A cluster that never had the Secret does not get one."""
    login = plan_login(members)
    template = members.statefulset["spec"]["template"]
    if login.new_secret and (login.users_to_set or not admin_credentials.has_mqtt_password(template)):
        return []
    if show_steps(ctx, login.describe()):
        login.carry_out(ctx, members)
    return login.describe()
