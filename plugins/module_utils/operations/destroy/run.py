# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operation ``destroy``."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable
from dataclasses import replace

from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import BadInput, Forbidden
from ...base.wait import Waiter
from ...broker import removal
from ...cluster.names import get_signing_key_secret_name
from ...engine import schedules
from ...engine.context import ModuleContext
from ...engine.locking.lock import raise_if_restore_unfinished
from ...engine.operation import Operation, Plan, run_operation
from ..schedule.cluster_rights import revoke_cluster_rights
from . import cluster_objects

NAMED_KINDS = {"StatefulSet": "StatefulSet", "PersistentVolumeClaim": "PVC"}


def destroy_cluster(ctx: ModuleContext) -> dict[str, t.Any]:
    """Delete the cluster and return the module result.

    :raises BadInput: ``confirm`` is not the name of the cluster.
    :raises Refused: another operation is running, or a restore is unfinished.
    """
    if ctx.options.confirm != ctx.name:
        raise BadInput(
            "confirm",
            ctx.options.confirm,
            f"it must be the name of the cluster, {ctx.name}.",
            "To destroy the cluster, set ``pc_confirm`` to its name. Add --check to see only the plan.",
            "not_confirmed",
        )
    return run_operation(Destroy(ctx))


class Destroy(Operation):
    """Deletes the members and the managed broker, and suspends the schedules."""

    name = "destroy"
    may_run_during_offline_upgrade = True

    def plan(self) -> Plan:
        """Find the cluster's objects. Without any, there is nothing to lock, but PVCs may be left."""
        ctx = self.ctx
        raise_if_restore_unfinished(ctx)  # also if that restore has not created the StatefulSet yet
        self._resources = cluster_objects.find_cluster_resources(ctx.kube, ctx.namespace, ctx.name)
        self._secrets = _choose_secrets_to_delete(ctx, self._resources.kept_secrets)
        kept = tuple(each for each in self._resources.kept_secrets if each not in self._secrets)
        self._resources = replace(self._resources, kept_secrets=kept)
        self.uses_lease = bool(self._resources.objects or self._resources.temporary_copies)
        return Plan(True, {})

    def build_preview(self, plan: Plan) -> Object:
        """Return what a real run would delete. In check mode, each step only sends dry runs."""
        return self.act()

    def act(self) -> Object:
        """Delete the objects."""
        ctx = self.ctx
        broker_pvcs = removal.find_pvcs(ctx)
        result = cluster_objects.delete_cluster_resources(ctx, self._resources, broker_pvcs)
        result = _delete_secrets(ctx, self._secrets, _delete_broker(ctx, broker_pvcs, result))
        summary = f"{_describe_deletions(result['actions'], ctx.check_mode)} {result['summary']}".strip()
        result = _suspend_schedules(ctx, {"warnings": [], **result, "summary": summary})
        return _revoke_schedule_rights(ctx, result)


def _choose_secrets_to_delete(ctx: ModuleContext, secrets: Iterable[Object]) -> list[Object]:
    """Return the Secrets for the option ``purge``. The signing key stays while backups need it."""
    if not ctx.options.purge:
        return []
    has_backups = bool(BackupStore(ctx.kube, ctx.namespace, ctx.name).list_backups(None))
    needed = get_signing_key_secret_name(ctx.name) if has_backups else ""
    return [secret for secret in secrets if secret["metadata"]["name"] != needed]


def _delete_secrets(ctx: ModuleContext, secrets: list[Object], result: Object) -> Object:
    """Delete the Secrets, and add that to the result."""
    for secret in secrets:
        ctx.kube.delete(secret, dry_run=ctx.check_mode)
    actions = [*result["actions"], *cluster_objects.build_action_entries("delete", secrets)]
    return {**result, "changed": result["changed"] or bool(secrets), "actions": actions}


def _describe_deletions(actions: list[Object], is_dry_run: bool) -> str:
    """Return a sentence that names the deleted StatefulSets and PVCs, and counts the other objects."""
    deleted = [each for each in actions if each["action"] == "delete"]
    parts = [f"{NAMED_KINDS[each['kind']]} {each['name']}" for each in deleted if each["kind"] in NAMED_KINDS]
    if count := len(deleted) - len(parts):
        parts.append(f"{count} {'other ' if parts else ''}object(s)")
    return f"{'Would delete' if is_dry_run else 'Deleted'}: {', '.join(parts)}." if parts else ""


def _suspend_schedules(ctx: ModuleContext, result: Object) -> Object:
    """Suspend the cluster's CronJobs, and add that to the result."""
    active = [each for each in schedules.list_cronjobs(ctx) if not each["spec"].get("suspend")]
    if not active:
        return result
    for cronjob in active:
        schedules.set_suspended(ctx, cronjob, is_suspended=True)
    return {
        **result,
        "changed": True,
        "actions": [*result["actions"], *cluster_objects.build_action_entries("suspend", active)],
        "summary": (
            f"{result['summary']} The schedules stay suspended until the schedule playbook runs again."
        ),
    }


def _revoke_schedule_rights(ctx: ModuleContext, result: Object) -> Object:
    """Delete the suspended CronJobs' cluster-wide permissions and policy, and add that to the result."""
    cronjobs = schedules.list_cronjobs(ctx)
    if not cronjobs or any(each.get("status", {}).get("active") for each in cronjobs):
        return result  # a running restore test still has volumes to delete
    try:
        deleted = revoke_cluster_rights(ctx)
    except Forbidden:
        warning = (
            "The schedules' ClusterRoles and their admission policy stay, because this account lacks the"
            " roles in docs/permissions/admin.yml. To remove them, run the schedule playbook with those"
            " roles and pc_schedules={}."
        )
        return {**result, "warnings": [*result["warnings"], warning]}
    actions = [*result["actions"], *cluster_objects.build_action_entries("delete", deleted)]
    return {**result, "changed": result["changed"] or bool(deleted), "actions": actions}


def _delete_broker(ctx: ModuleContext, pvcs: list[Object], result: Object) -> Object:
    """Delete the managed broker, and add that to the result. Its PVC goes or stays with the members' PVCs."""
    deleted = [*removal.find_objects(ctx), *(pvcs if ctx.options.delete_claims else ())]
    if not deleted:
        return result
    removal.delete_objects(ctx, deleted, Waiter(ctx.options.wait_timeout))
    return {
        **result,
        "changed": True,
        "actions": [*result["actions"], *cluster_objects.build_action_entries("delete", deleted)],
        "summary": f"{result['summary']} Deleting the broker disconnects all MQTT clients.",
    }
