# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A login may live shorter than an operation: each goes on with the next one, reading and writing."""

from __future__ import annotations

import pathlib
import typing as t

import pytest

from tests.integration.support.access.expiring_credentials import ExpiringTokens, expiring_tokens
from tests.integration.support.cluster import NAME, Cluster, Object, wait_healthy
from tests.integration.support.playbooks import restore_runs, upgrade_runs
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    SLOW_MOVER,
    add_random_data,
    create_repository,
    read_verified_manifest,
)
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess

ENDS = 3
MIB = 48  # in each volume, so that a copy outlives three logins


@pytest.fixture
def logins(cluster: Cluster, tmp_path: pathlib.Path) -> t.Iterator[ExpiringTokens]:
    upgrade_runs.deploy_cluster(cluster)
    with expiring_tokens(cluster, tmp_path) as made:
        yield made


def goes_on(logins: ExpiringTokens, way: str, begin: t.Callable[[], PlaybookProcess]) -> None:
    """An operation ends well though its login ends three times."""
    cluster = logins.cluster
    cluster.env["K8S_AUTH_KUBECONFIG"] = logins.write_kubeconfig(way)
    try:
        run = begin()
        run.wait_until(lambda: "TASK [" in run.output, "the playbook begins")
        logins.expire_tokens_during(run, ENDS)
        assert run.wait_for_exit(400) == 0, run.output
    finally:
        del cluster.env["K8S_AUTH_KUBECONFIG"]


@pytest.mark.long
def test_an_update_a_backup_and_a_restore_outlive_three_logins_each(logins: ExpiringTokens) -> None:
    cluster = logins.cluster
    goes_on(logins, "exec", lambda: upgrade_runs.start_upgrade(cluster, "0.4.0", pc_stable_seconds=12))
    assert upgrade_runs.read_member_versions(cluster) == ["0.4.0"] * 3

    create_repository(cluster)
    add_random_data(cluster, MIB)
    slow: Object = {**RESTIC, **SLOW_MOVER}
    goes_on(logins, "tokenFile", lambda: upgrade_runs.start_upgrade(cluster, playbook="backup", **slow))
    (backup,) = backups(cluster)
    assert read_verified_manifest(cluster, backup)["id"] == backup

    before = restore_runs.read_bound_pv_names(cluster)
    goes_on(logins, "exec", lambda: restore_runs.start_restore(cluster, backup, **SLOW_MOVER))
    assert not set(before.values()) & set(restore_runs.read_bound_pv_names(cluster).values())
    assert len(wait_healthy(cluster)["members"]) == 3


def backups(cluster: Cluster) -> list[str]:
    """The ids of those whose manifest is there."""
    names = [each["metadata"]["name"] for each in cluster.get("configmap")["items"]]
    return [name.removeprefix(f"{NAME}-b-") for name in names if name.startswith(f"{NAME}-b-")]
