# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One default deployment for all tests that disturb its members but change none of its objects."""

from __future__ import annotations

import contextlib
import pathlib
import typing as t
import uuid

from tests.integration.support.cluster import NAME, Cluster, Object
from tests.integration.support.playbooks.health_cases import poll_until_healthy
from tools.environment import lock_folder

# Contains the namespace while the cluster exists and is idle. All pytest workers use the same file.
IDLE_CLUSTER_FILE = pathlib.Path(__file__).parents[3] / "tests/output/shared-cluster"


@contextlib.contextmanager
def borrow(has_failed: t.Callable[[Cluster], bool]) -> t.Iterator[Cluster]:
    """Wait until no other test uses the cluster, and deploy it if necessary.

    The next test gets a new cluster if this one failed or was killed. A test that changes the StatefulSet
    fails, because it needs a cluster of its own.
    """
    with lock_folder(IDLE_CLUSTER_FILE), contextlib.ExitStack() as cleanup:
        cluster = _take_idle() or Cluster(f"shared-{uuid.uuid4().hex[:6]}")
        cleanup.callback(cluster.remove)
        if not cluster.find("statefulset", NAME):
            run = cluster.play("deploy")
            assert run.exit_code == 0, run.output
        poll_until_healthy(cluster)
        before = _read_statefulset(cluster)
        yield cluster
        if not has_failed(cluster):
            assert _read_statefulset(cluster) == before
            IDLE_CLUSTER_FILE.write_text(cluster.namespace)
            cleanup.pop_all()


def remove() -> None:
    """Delete the cluster if there is one."""
    with lock_folder(IDLE_CLUSTER_FILE):
        if cluster := _take_idle():
            cluster.remove()


def _take_idle() -> Cluster | None:
    if not IDLE_CLUSTER_FILE.exists():
        return None
    cluster = Cluster(IDLE_CLUSTER_FILE.read_text())
    IDLE_CLUSTER_FILE.unlink()
    return cluster


def _read_statefulset(cluster: Cluster) -> Object:
    statefulset = cluster.get("statefulset", NAME)
    return {"spec": statefulset["spec"], "annotations": statefulset["metadata"]["annotations"]}
