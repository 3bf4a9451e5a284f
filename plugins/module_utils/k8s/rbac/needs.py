# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each module that writes needs from the table of permissions, given its options. Pure.

A possible need depends on the cluster's state. The code that learns the state requires that need, also before
the first write. A module that only reads has no needs: it fails at the first denied request, or reports it.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ...base.options import ModuleOptions
from . import table
from .model import Need

ListNeeds = Callable[[ModuleOptions], Sequence[Need]]

# These write only inside the cluster's namespace.
_OPERATION = (
    *(table.OBSERVE, table.SHOW_STATUS, table.FORWARD_PORTS, table.LIST_NODES, table.LIST_BACKUPS),
    *(table.RUN_MOVERS, table.KEEP_COPIES, table.LIST_QUOTAS, table.LIST_VOLUMES, table.PAUSE, table.OPERATE),
)
_COPYING = (table.OBSERVE, table.LIST_BACKUPS, table.RUN_MOVERS, table.KEEP_COPIES, table.PATCH_VOLUMES)
NEEDS_BY_BACKUP_SOURCE = {
    "snapshot": (table.TAKE_SNAPSHOTS,),
    "cold": (table.STOP_FOR_COPY, table.LIST_NODES),
    "live": (),
}


def _possibly(*needs: Need) -> list[Need]:
    return [need.as_possible() for need in needs]


def _for_signing_key(params: ModuleOptions) -> list[Need]:
    return [] if params.signing_key_file else [table.READ_SIGNING_KEY]


def for_operation(params: ModuleOptions) -> list[Need]:
    """Return the needs of a module that changes the members or the broker."""
    changes_nodes = params.cordon or params.node_off
    return [
        *_OPERATION,
        *([table.CHANGE_NODES] if changes_nodes else []),
        *_possibly(table.CLONE_VOLUMES, table.RESIZE_PODS, table.FIX_ADDRESSES),
    ]


def for_volume_operation(params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_scale`` and ``pc_recover``, which always patch PersistentVolumes."""
    return [*for_operation(params), table.BIND_VOLUMES]


def for_restore(params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_restore``."""
    return [
        *for_volume_operation(params),
        table.FIND_API_SERVER,
        *_possibly(table.CREATE_NAMESPACE, table.IMPORT_SNAPSHOTS),
        *_possibly(table.MANAGE_STORAGE_CLASS, table.CREATE_STORAGE_CLASS),
    ]


def for_apply(params: ModuleOptions) -> list[Need]:
    """Return the needs of the parts that ``pc_apply`` is to write."""
    members = params.statefulset
    is_storage_only = params.storage and not (params.config or members)
    needs = [] if is_storage_only else for_operation(params)
    if params.storage:
        needs += [table.MANAGE_STORAGE_CLASS, *_possibly(table.CREATE_STORAGE_CLASS)]
    if params.config or members:
        needs += _possibly(table.APPLY_NAMESPACE) if params.create_namespace else []
    if members and members["network_policy"] and members["api_server_cidrs"] is None:
        needs.append(table.FIND_API_SERVER)
    return needs


def for_pause(_params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_pause``."""
    return [table.PAUSE]


def for_protect(_params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_protect``."""
    return [table.PROTECT]


def for_backup(params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_backup``."""
    if params.rotate_password:  # the operation adds the Secret, once it knows the name
        return [table.OBSERVE, table.RUN_MOVERS, table.KEEP_COPIES, table.BACK_UP]
    if params.list_kept or params.delete_kept:
        kept = [table.OBSERVE, table.LIST_BACKUPS, table.LIST_VOLUMES, *_for_signing_key(params)]
        return [*kept, *_COPYING, *_possibly(table.TAKE_SNAPSHOTS)] if params.delete_kept else kept
    needs = [*_COPYING, table.BACK_UP, *_for_signing_key(params), *_possibly(table.CREATE_SIGNING_KEY)]
    if params.verify:
        needs.append(table.VERIFY_COPIES)
    if params.source != "auto":
        return [*needs, *NEEDS_BY_BACKUP_SOURCE[params.source]]
    if params.repository:  # on storage without snapshots, the backup is cold
        return [*needs, *_possibly(*NEEDS_BY_BACKUP_SOURCE["snapshot"], *NEEDS_BY_BACKUP_SOURCE["cold"])]
    return [*needs, *NEEDS_BY_BACKUP_SOURCE["snapshot"]]


def for_backup_info(params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_backup_info``, which runs a Job to read a repository."""
    return [table.OBSERVE, table.LIST_BACKUPS, table.RUN_MOVERS] if params.repository else []


def get_test_broker_need(params: ModuleOptions) -> Need:
    """Return what ``pc_drill`` needs for a backup with a broker, and for the test of an upgrade."""
    return table.TEST_BROKER_IN_NAMESPACE if params.scratch else table.TEST_BROKER_ANYWHERE


def for_drill(params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_drill``."""
    return [
        *(*_COPYING, table.DRILL, *_for_signing_key(params)),
        table.DRILL_IN_NAMESPACE if params.scratch else table.DRILL_ANYWHERE,
        get_test_broker_need(params).as_possible(),
    ]


def for_offline_upgrade(params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_offline_upgrade``, which backs up, runs a drill, and may restore."""
    return [*for_restore(params), *for_backup(params), *for_drill(params), get_test_broker_need(params)]


def for_monitoring(params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_monitoring``."""
    operator_needs = [table.CONFIGURE_PROMETHEUS, *_possibly(table.FIND_PROMETHEUS)]
    return [table.MONITOR, *([] if params.dest else operator_needs)]


def for_schedule(params: ModuleOptions) -> list[Need]:
    """Return the needs of ``pc_schedule``. Kubernetes also checks that the account has what it grants."""
    if params.schedules is None:
        return []
    needs = [table.OBSERVE, table.SHOW_STATUS, table.RUN_MOVERS, table.SCHEDULE]
    if "status" in params.schedules:
        needs.append(table.FORWARD_PORTS)
    if "backup" in params.schedules:
        needs += [
            table.CONFINE_JOBS,
            *for_job("backup"),
            *_possibly(table.TAKE_SNAPSHOTS, table.STOP_FOR_COPY),
        ]
    if "drill" in params.schedules and params.variables.get("pc_drill_namespace"):
        needs += [table.CONFINE_JOBS, table.SCHEDULE_DRILL, *for_job("drill")]
    return needs


def for_job(playbook: str, backup_source: str = "live") -> list[Need]:
    """Return what the Role of a scheduled Job grants, apart from the rules for Secrets and the broker's pod.

    That is less than the playbook's file in docs/permissions grants. So the code of ``status``, ``backup``
    and ``drill`` still handles a denied request where it can do without the answer.
    """
    if playbook == "status":
        return [table.OBSERVE, table.SHOW_STATUS]
    needs = [*_COPYING, table.READ_SIGNING_KEY]
    if playbook == "drill":
        return [*needs, table.DRILL, table.DRILL_IN_NAMESPACE, table.TEST_BROKER_IN_NAMESPACE]
    needs += [table.CREATE_SIGNING_KEY, table.BACK_UP, table.VERIFY_COPIES]
    return [*needs, *NEEDS_BY_BACKUP_SOURCE.get(backup_source, ())]
