# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The managed broker's part in a restore: its entry in the journal, its plan lines and its start."""

from __future__ import annotations

from ..aliases import Object
from ..backup import manifests
from ..cluster import broker_names
from ..cluster.managed_broker import find_managed_broker, read_broker
from ..cluster.model import Reason
from ..context import ModuleContext
from ..deploy import admin_credentials
from ..deploy.broker import findings, lifecycle
from ..deploy.broker.login import plan_login
from ..deploy.broker.members import Members, read_members
from ..deploy.broker.plan import get_default_tls_secret
from ..deploy.broker.run import deploy_broker
from ..errors import Forbidden, Refused
from ..operation.run_context import RunContext
from ..server.profiles import Profile
from ..server.shards import has_message_storage
from . import objects
from .journal import RestoreJournal


def build_journal_entry(ctx: ModuleContext, manifest: Object, member_settings: Object) -> Object:
    """Return the journal's field ``broker``; empty if neither the cluster nor the backup has a broker.

    :raises Refused: another broker is in the way of the backup's broker.
    """
    current = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    entry = objects.build_broker_entry(manifest, member_settings)
    if not entry:
        return {"name": current.name} if current else {}
    other = current or read_broker(ctx.kube, ctx.namespace, entry["name"])
    if other and not (current and current.name == entry["name"]):
        text = (
            f"Cannot restore the backup's broker {entry['name']}: StatefulSet {other.name} is another broker."
        )
        raise Refused("set_foreign", text, f"Delete StatefulSet {other.name}, then run the playbook again.")
    return entry


def format_plan_lines(journal: RestoreJournal, profile: Profile) -> list[str]:
    """Return the lines that say what happens to the brokers and to the MQTT superuser."""
    if not has_message_storage(profile):
        return []
    restart = (
        lifecycle.describe_restart(journal.broker["name"])
        if journal.broker
        else "after the restore, restart every broker, because brokers load topics and offsets only at"
        " startup"
    )
    secret = broker_names.get_login_secret_name(journal.name)
    return [f"  {restart}", f"  if Secret {secret} exists, its MQTT password replaces the one in the backup"]


def restore_mqtt_service(run: RunContext, manifest: Object) -> tuple[bool, list[Reason]]:
    """Make the MQTT superuser's password log in, and start or recreate the managed broker.

    This follows the journal's end, so that the ``broker`` playbook can repair a broker that does not start.
    Return whether anything changed, and the warnings.
    """
    members = read_members(run.ctx, must_be_healthy=False)
    warnings = findings.check_published_password(members.mqtt)
    try:
        changed = _restore_login(run, members)
    except Forbidden as error:
        changed = False
        run.log(f"the MQTT superuser's password was not checked: {error}")
    if warnings and not findings.check_published_password(members.mqtt):
        text = "The backup had the published MQTT password. The user admin has its Secret's password again."
        warnings = [Reason("mqtt_published", text)]

    ctx, settings = run.ctx, manifests.read_broker_settings(manifest)
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker and (broker.is_restart_due or not broker.has_subscriptions):
        run.take_lease()
        if broker.is_restart_due:
            lifecycle.restart(run, members, broker)
        else:  # a killed run has recreated the broker
            lifecycle.start(run, members, broker.name)
        return True, warnings
    pvc_name = broker_names.get_pvc_name(settings.name) if settings else ""
    if broker or not settings or not ctx.kube.get("PersistentVolumeClaim", pvc_name, ctx.namespace):
        return changed, warnings

    if not ctx.kube.get("Secret", settings.tls_secret, ctx.namespace):
        text = f"TLS Secret {settings.tls_secret} was lost, so the broker has a new, self-signed certificate."
        warnings.append(Reason("tls_secret_invalid", text))
        settings = settings._replace(tls_secret=get_default_tls_secret(settings.name))
    deploy_broker(run, members, settings, {})
    return True, warnings


def _restore_login(run: RunContext, members: Members) -> bool:
    """Return whether anything changed. A cluster that never had the Secret does not get one."""
    login = plan_login(members)
    template = members.statefulset["spec"]["template"]
    if login.new_secret and (login.users_to_set or not admin_credentials.has_mqtt_password(template)):
        return False
    if lines := login.describe():
        run.take_lease()
        run.log("; ".join(lines))
        login.carry_out(members)
    return bool(lines)
