# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Credentials may expire during an operation, which then continues to read and write with new ones."""

from __future__ import annotations

import pathlib
from collections.abc import Callable, Iterator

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

EXPIRY_COUNT = 3
DATA_MIB = 48  # in each volume, so that a copy outlasts three tokens


@pytest.fixture
def tokens(cluster: Cluster, tmp_path: pathlib.Path) -> Iterator[ExpiringTokens]:
    upgrade_runs.deploy_cluster(cluster)
    with expiring_tokens(cluster, tmp_path) as issued_tokens:
        yield issued_tokens


def check_survives_token_expiry(
    tokens: ExpiringTokens, token_source: str, start: Callable[[], PlaybookProcess]
) -> None:
    """Assert that an operation succeeds although its token expires three times."""
    cluster = tokens.cluster
    cluster.env["K8S_AUTH_KUBECONFIG"] = tokens.write_kubeconfig(token_source)
    try:
        run = start()
        run.wait_until(lambda: "TASK [" in run.output, "the playbook begins")
        tokens.expire_tokens_during(run, EXPIRY_COUNT)
        assert run.wait_for_exit(400) == 0, run.output
    finally:
        del cluster.env["K8S_AUTH_KUBECONFIG"]


@pytest.mark.long
def test_upgrade_backup_and_restore_each_succeed_while_the_token_expires_three_times(
    tokens: ExpiringTokens,
) -> None:
    cluster = tokens.cluster
    check_survives_token_expiry(
        tokens, "exec", lambda: upgrade_runs.start_upgrade(cluster, "0.4.0", pc_stable_seconds=12)
    )
    assert upgrade_runs.read_member_versions(cluster) == ["0.4.0"] * 3

    create_repository(cluster)
    add_random_data(cluster, DATA_MIB)
    slow_backup: Object = {**RESTIC, **SLOW_MOVER}
    check_survives_token_expiry(
        tokens, "tokenFile", lambda: upgrade_runs.start_upgrade(cluster, playbook="backup", **slow_backup)
    )
    (backup_id,) = list_backup_ids(cluster)
    assert read_verified_manifest(cluster, backup_id)["id"] == backup_id

    before = restore_runs.read_bound_pv_names(cluster)
    check_survives_token_expiry(
        tokens, "exec", lambda: restore_runs.start_restore(cluster, backup_id, **SLOW_MOVER)
    )
    assert not set(before.values()) & set(restore_runs.read_bound_pv_names(cluster).values())
    assert len(wait_healthy(cluster)["members"]) == 3


def list_backup_ids(cluster: Cluster) -> list[str]:
    """Return the IDs of the backups that have a manifest."""
    names = [each["metadata"]["name"] for each in cluster.get("configmap")["items"]]
    return [name.removeprefix(f"{NAME}-b-") for name in names if name.startswith(f"{NAME}-b-")]
