# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a move to another Kubernetes cluster that ``hibernate`` and ``wake`` add to their own."""

from __future__ import annotations

from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import Refused
from ...base.redact import sanitize_line
from ...broker.runtime import lifecycle
from ...broker.runtime.moved_broker import find_marked_pvc, raise_if_moved
from ...broker.storage import volume
from ...cluster import names
from ...cluster.broker.broker_names import BROKER_LABEL, MOVED_ANNOTATION
from ...cluster.broker.managed_broker import find_managed_broker, read_pvc
from ...engine.context import ModuleContext
from ...engine.locking.lock import raise_if_restore_unfinished
from ...engine.operation import Operation, Plan, is_operation_confirmed
from ...k8s.client import require_statefulset
from ...k8s.objects import get_annotations
from ...records.names import BACKUP_ID_PATTERN


def read_last_backup_id(ctx: ModuleContext) -> str:
    """Return the ID of a move's last backup; empty if there is no move, or if it has no such backup yet."""
    pvc = find_marked_pvc(ctx.kube, ctx.namespace, ctx.name)
    backup_id = get_annotations(pvc)[MOVED_ANNOTATION] if pvc else ""
    return backup_id if BACKUP_ID_PATTERN.fullmatch(backup_id) else ""


def _write_mark(ctx: ModuleContext, pvc: Object, backup_id: str | None) -> None:
    """Mark the broker's PVC as moved. None removes the mark."""
    metadata = {
        "uid": pvc["metadata"]["uid"],
        "labels": {BROKER_LABEL: ctx.name},
        "annotations": {MOVED_ANNOTATION: backup_id},
    }
    ctx.kube.merge_patch(
        "PersistentVolumeClaim", ctx.namespace, pvc["metadata"]["name"], {"metadata": metadata}
    )


class BrokerStop(Operation):
    """Stops the broker before the last backup, and keeps every playbook from starting it again."""

    name = "hibernate"

    def plan(self) -> Plan:
        """Find the broker and its PVC."""
        ctx = self.ctx
        raise_if_restore_unfinished(ctx)
        members = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        if names.HIBERNATION_ANNOTATION in get_annotations(members) and not read_last_backup_id(ctx):
            text = f"Cannot move {ctx.name}: it is hibernating, and the last backup needs running members."
            raise Refused("asleep", text)
        broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
        pvc = read_pvc(ctx.kube, ctx.namespace, broker.name) if broker else None
        if broker:
            volume.raise_if_lost(ctx, broker)
            volume.raise_if_terminating(ctx, broker.name)
        if broker is None or pvc is None:
            text = f"Cannot stop the clients of {ctx.name} for a move: the cluster has no managed broker."
            hint = "Stop your own brokers. Then run the ``hibernate`` playbook with ``pc_move=false``."
            raise Refused("bad_input", text, hint)
        self._broker, self._pvc = broker, pvc
        is_running = bool(broker.pod or broker.statefulset["spec"]["replicas"])
        lines = [] if MOVED_ANNOTATION in get_annotations(pvc) else ["keep the broker from starting again"]
        lines += [lifecycle.describe_restart(broker.name, "stop")] if is_running else []
        self.result = {"state": "planned" if ctx.check_mode else "done", "plan": lines}
        return Plan(bool(lines), {})

    def check(self) -> None:
        """Show the plan."""
        self.ctx.progress.log_changes([f"plan: {line}" for line in self.result["plan"]])

    def act(self) -> Object:
        """Write the mark first, so that no playbook starts the broker of a killed run."""
        self.changed = True
        _write_mark(self.ctx, self._pvc, "")
        lifecycle.stop(self.ctx.kube, self._broker, self.ctx.waiter, "move")
        return {**self.result, "summary": "The broker is stopped, and stays stopped."}


class LastBackupRecord(Operation):
    """Checks that the option ``last_backup`` names a backup with every message, and records its ID."""

    name = "hibernate"

    def plan(self) -> Plan:
        """Read the backup's manifest."""
        ctx, backup_id = self.ctx, self.ctx.options.last_backup
        pvc = find_marked_pvc(ctx.kube, ctx.namespace, ctx.name)
        manifest = BackupStore(ctx.kube, ctx.namespace, ctx.name).find_usable_manifest(backup_id)
        if not (pvc and manifest and manifest.moved and manifest.restores_every_member):
            cause = sanitize_line((manifest.broker_omitted if manifest else "") or "")
            text = f"Cannot finish the move: backup {backup_id} may lack stored messages. {cause}"
            hint = "Remove the cause that the backup has reported, and run the playbook again."
            raise Refused("messages_not_covered", text.rstrip(), hint)
        self._pvc = pvc
        return Plan(get_annotations(pvc)[MOVED_ANNOTATION] != backup_id, {})

    def act(self) -> Object:
        """Write the ID into the mark."""
        _write_mark(self.ctx, self._pvc, self.ctx.options.last_backup)
        return {}


class MoveCancellation(Operation):
    """Lets the broker start again, if the user confirms that."""

    name = "wake"

    def plan(self) -> Plan:
        """Find the mark."""
        ctx = self.ctx
        self._pvc = find_marked_pvc(ctx.kube, ctx.namespace, ctx.name)
        if self._pvc and not is_operation_confirmed(ctx):
            raise_if_moved(ctx.kube, ctx.namespace, ctx.name)
        return Plan(self._pvc is not None, {})

    def act(self) -> Object:
        """Remove the mark."""
        if self._pvc:
            _write_mark(self.ctx, self._pvc, None)
        return {}
