# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Default deployments for all tests that disturb the members but change none of the objects."""

from __future__ import annotations

import contextlib
import pathlib
import uuid
from collections.abc import Callable, Iterator

from tests.integration.support.cluster import NAME, Cluster, Object
from tests.integration.support.playbooks.health_cases import poll_until_healthy
from tools.environment import lock_folder

# Has an empty file for the namespace of each idle cluster. All pytest workers use the same folder.
IDLE_FOLDER = pathlib.Path(__file__).parents[3] / "tests/output/idle-clusters"
MAX_IDLE_CLUSTERS = 2  # an idle cluster also uses processor time


@contextlib.contextmanager
def borrow(has_failed: Callable[[Cluster], bool]) -> Iterator[Cluster]:
    """Yield a cluster that no other test is using. Deploy one if none is idle.

    A cluster is not used again after its test failed or was killed. A test that changes the StatefulSet
    fails, because it needs a cluster of its own.
    """
    with contextlib.ExitStack() as cleanup:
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
            if _try_to_keep_idle(cluster):
                cleanup.pop_all()


def remove() -> None:
    """Delete the idle clusters."""
    while cluster := _take_idle():
        cluster.remove()


def _take_idle() -> Cluster | None:
    with lock_folder(IDLE_FOLDER):
        path = next(IDLE_FOLDER.glob("*"), None)
        if path is None:
            return None
        path.unlink()
        return Cluster(path.name)


def _try_to_keep_idle(cluster: Cluster) -> bool:
    with lock_folder(IDLE_FOLDER):
        IDLE_FOLDER.mkdir(exist_ok=True)
        is_below_limit = len(list(IDLE_FOLDER.iterdir())) < MAX_IDLE_CLUSTERS
        if is_below_limit:
            (IDLE_FOLDER / cluster.namespace).touch()
        return is_below_limit


def _read_statefulset(cluster: Cluster) -> Object:
    statefulset = cluster.get("statefulset", NAME)
    return {"spec": statefulset["spec"], "annotations": statefulset["metadata"]["annotations"]}
