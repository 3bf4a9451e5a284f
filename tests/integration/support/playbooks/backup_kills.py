# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kills a backup at a chosen moment."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Collection

from tests.integration.support.cluster import Cluster

from .backup_runs import list_backup_leftovers, list_running_job_pods
from .upgrade_runs import PlaybookProcess, start_upgrade

# Decides when to kill a run. The last argument has the names of the objects that existed before the run.
Trigger = Callable[[Cluster, PlaybookProcess, Collection[str]], t.Any]


def when_printed(text: str) -> Trigger:
    """Return a trigger that fires when the run has printed this text."""
    return lambda _cluster, run, _old_names: text in run.output


def when_created(kind: str, suffix: str) -> Trigger:
    """Return a trigger that fires when the run has created an object whose name has this suffix."""
    return lambda cluster, _run, old_names: any(
        o.endswith(suffix) and o not in old_names for o in list_names(cluster, kind)
    )


def list_names(cluster: Cluster, kind: str) -> list[str]:
    """Return the names of the objects of this kind."""
    return [o["metadata"]["name"] for o in cluster.get(kind)["items"]]


def when_job_runs(suffix: str) -> Trigger:
    """Return a trigger that fires while a new pod of the Job with this name suffix is running."""
    return lambda cluster, _run, old_names: set(list_running_job_pods(cluster, suffix)) - set(old_names)


def kill_backup_at(cluster: Cluster, kill_point: tuple[str, Trigger], **variables: t.Any) -> None:
    """Start a backup, and kill it with all its child processes when the trigger fires."""
    description, trigger = kill_point
    old_names = [
        name for kind in ("pod", "job", "pvc", "volumesnapshot") for name in list_names(cluster, kind)
    ]
    run = start_upgrade(cluster, playbook="backup", **variables)
    try:
        run.wait_until(lambda: trigger(cluster, run, old_names), description, 300)
    finally:
        run.kill()
    print(f"killed when {description}: {list_backup_leftovers(cluster)}")
