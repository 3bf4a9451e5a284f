# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the metrics and monitoring files of an inventory's clusters from overwriting each other.

Prometheus reads these outputs, so their names must be predictable, even while a kubeconfig is unusable. They
are therefore distinguished by inventory host. For other files, see ``local_files.reserve_name``.
"""

from __future__ import annotations

import contextlib
import os
import typing as t
from collections.abc import Iterable, Iterator

from ansible.errors import AnsibleError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object, Options
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.cluster_choice import (
    DEFAULT_NAMES,
)


class _Host(t.NamedTuple):
    """What the inventory and the extra variables set for a host. An unset variable is an empty string."""

    names: tuple[str, ...]
    connection: tuple[str, ...]
    dest: str
    groups: frozenset[str]


def separate_outputs(action: str, args: Object, task_vars: Options) -> Object | None:
    """Add the host's name to a task's arguments if needed. Return a failed result if outputs collide."""
    module, host = action.rpartition(".")[2], task_vars.get("inventory_hostname")
    if module == "pc_health" and args.get("metrics_dest") is not None:
        dest = str(args["metrics_dest"])
        is_file = dest and "://" not in dest and not dest.endswith("/") and not os.path.isdir(dest)
        # Separate files need the label too, because one collector may read both.
        if _is_name_shared(task_vars, "" if is_file else "pc_metrics_dest"):
            args.setdefault("inventory_host", host)
        if is_file:
            return _reject_shared_path("pc_metrics_dest", task_vars)
    elif module == "pc_monitoring":
        if _is_name_shared(task_vars):
            args.setdefault("inventory_host", host)
        if args.get("dest"):
            return _reject_shared_path("pc_monitoring_dest", task_vars)
    elif module == "pc_schedule" and isinstance(args.get("variables"), dict):
        dest = str(args["variables"].get("pc_metrics_dest")).strip()
        if "://" in dest and "#" not in dest and _is_name_shared(task_vars, "pc_metrics_dest"):
            args["variables"] = {**args["variables"], "pc_metrics_dest": f"{dest}#{host}"}
    return None


def _is_name_shared(task_vars: Options, dest_variable: str = "") -> bool:
    """Return whether a cluster in another Kubernetes cluster has the same namespace, name and destination.

    Hosts outside the play count too, so that ``--limit`` changes no label.
    """
    if task_vars["inventory_hostname"] == "localhost":
        return False
    for name, own, other in _compare_hosts(task_vars["groups"]["all"], dest_variable, task_vars):
        # An inventory may also list ordinary servers, which have all the default values.
        is_cluster = (
            any(other.connection) or own.groups & other.groups or name in task_vars["ansible_play_hosts_all"]
        )
        if is_cluster and (own.names, own.dest) == (other.names, other.dest):
            return True
    return False


def _reject_shared_path(variable: str, task_vars: Options) -> Object | None:
    for name, own, other in _compare_hosts(task_vars["ansible_play_hosts_all"], variable, task_vars):
        if own.dest and own.dest == other.dest:
            hint = f"Give each host its own {variable} in the inventory."
            message = (
                f"Cannot write to {own.dest}: the inventory hosts {task_vars['inventory_hostname']} and"
                f" {name} describe different clusters, but both use this path and would overwrite each"
                f" other's output. {hint}"
            )
            return {"failed": True, "changed": False, "reason": "bad_input", "msg": message, "hint": hint}
    return None


def _compare_hosts(
    names: Iterable[str], dest_variable: str, task_vars: Options
) -> Iterator[tuple[str, _Host, _Host]]:
    """Yield a host's name, the task's host and the named host, for each host that is another cluster."""
    own = _read_host(task_vars["inventory_hostname"], dest_variable, task_vars)
    for name in names:
        other = _read_host(name, dest_variable, task_vars)
        if own and other and (own.names, own.connection) != (other.names, other.connection):
            yield name, own, other


def _read_host(name: str, dest_variable: str, task_vars: Options) -> _Host | None:
    """Return None if a variable cannot be evaluated. The host's own tasks report that error."""
    with contextlib.suppress(AnsibleError):
        variables = task_vars["hostvars"][name]

        def read(variable: str) -> str:
            return str(variables.get(variable) or "").strip()

        return _Host(
            tuple(read(variable) or default for variable, default in DEFAULT_NAMES.items()),
            (read("pc_kubeconfig"), read("pc_context")),
            read(dest_variable),
            frozenset(variables["group_names"]),
        )
    return None
