# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A login may live shorter than an operation: each goes on with the next one, reading and writing."""

from __future__ import annotations

import pathlib
import typing as t

import pytest

from tests.integration.support.access.short_logins import ShortLogins, short_logins
from tests.integration.support.cluster import NAME, Cluster, Object, wait_healthy
from tests.integration.support.playbooks import restore_runs, upgrade_runs
from tests.integration.support.playbooks.backup_runs import LATE, RESTIC, bulk, manifest, repository
from tests.integration.support.playbooks.upgrade_runs import Running

ENDS = 3
MIB = 48  # in each volume, so that a copy outlives three logins


@pytest.fixture
def logins(cluster: Cluster, tmp_path: pathlib.Path) -> t.Iterator[ShortLogins]:
    upgrade_runs.deployed(cluster)
    with short_logins(cluster, tmp_path) as made:
        yield made


def goes_on(logins: ShortLogins, way: str, begin: t.Callable[[], Running]) -> None:
    """An operation ends well though its login ends three times."""
    cluster = logins.cluster
    cluster.env["K8S_AUTH_KUBECONFIG"] = logins.kubeconfig(way)
    try:
        run = begin()
        run.until(lambda: "TASK [" in run.screen, "the playbook begins")
        logins.end_during(run, ENDS)
        assert run.ends(400) == 0, run.screen
    finally:
        del cluster.env["K8S_AUTH_KUBECONFIG"]


@pytest.mark.long
def test_an_update_a_backup_and_a_restore_outlive_three_logins_each(logins: ShortLogins) -> None:
    cluster = logins.cluster
    goes_on(logins, "exec", lambda: upgrade_runs.start(cluster, "0.4.0", pc_stable_seconds=12))
    assert upgrade_runs.images(cluster) == ["0.4.0"] * 3

    repository(cluster)
    bulk(cluster, MIB)
    slow: Object = {**RESTIC, **LATE}
    goes_on(logins, "tokenFile", lambda: upgrade_runs.start(cluster, playbook="backup", **slow))
    (backup,) = backups(cluster)
    assert manifest(cluster, backup)["id"] == backup

    before = restore_runs.bound(cluster)
    goes_on(logins, "exec", lambda: restore_runs.start(cluster, backup, **LATE))
    assert not set(before.values()) & set(restore_runs.bound(cluster).values())
    assert len(wait_healthy(cluster)["members"]) == 3


def backups(cluster: Cluster) -> list[str]:
    """The ids of those whose manifest is there."""
    names = [each["metadata"]["name"] for each in cluster.get("configmap")["items"]]
    return [name.removeprefix(f"{NAME}-b-") for name in names if name.startswith(f"{NAME}-b-")]
