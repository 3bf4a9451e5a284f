# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What backing up and restoring all volumes costs, compared with the release that copied one volume."""

import os
import pathlib
import statistics
import tempfile
import time
import typing as t

from tests.integration.support.cluster import GENERATIONS, Cluster
from tests.integration.support.playbooks import backup_runs, releases
from tests.integration.support.playbooks.restore_runs import restore
from tools.bench.upgrade import say

LIMITS = {"backup": 1.5, "restore": 1.2}


def measure(namespace: str, rounds: int) -> t.Iterator[bool]:
    """Run both releases in turn on one cluster, and compare the medians."""
    profile, image, _groups = GENERATIONS[2]
    cluster = Cluster(namespace)
    run = cluster.play("deploy", pc_profile=profile, pc_image=image)
    assert run.code == 0, run.screen

    # With this variable set, both releases start ansible-playbook in the same way.
    current = {"ANSIBLE_COLLECTIONS_PATH": os.environ["ANSIBLE_COLLECTIONS_PATH"]}
    with tempfile.TemporaryDirectory() as folder:
        earlier = releases.install_release(releases.BACKS_UP_ONE_VOLUME, pathlib.Path(folder))
        pairs = [[_time_both(Cluster(namespace, env)) for env in (current, earlier)] for _ in range(rounds)]

    for operation, limit in LIMITS.items():
        now, before = (
            statistics.median(times[operation] for times in side) for side in zip(*pairs, strict=True)
        )
        yield say(
            f"{operation} of all volumes: {now / before:.2f}x of one volume (limit {limit}x; {now:.1f} s and"
            f" {before:.1f} s)",
            now <= limit * before,
        )


def _time_both(cluster: Cluster) -> dict[str, float]:
    start = time.monotonic()
    backup = backup_runs.made(cluster)
    backed_up = time.monotonic()
    run = restore(cluster, backup["id"])
    assert run.code == 0, run.screen
    return {"backup": backed_up - start, "restore": time.monotonic() - backed_up}
