# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two operations that start at the same moment exclude each other, from the first check to the last write."""

from __future__ import annotations

import contextlib
import itertools
import json
import subprocess
from collections.abc import Callable, Iterator

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.playbooks.upgrade_runs import (
    PlaybookProcess,
    deploy_cluster,
    read_annotation,
    read_member_versions,
    run_upgrade,
    start_upgrade,
)
from tests.support.phrases import Phrase

LEASE = f"{NAME}-operation"


@pytest.mark.long
def test_backup_that_starts_with_an_upgrade_never_stores_a_template_that_has_not_run(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster, pc_network_policy=False)
    check_run_without_changes_takes_no_lease(
        cluster, lambda: deploy_cluster(cluster, pc_network_policy=False)
    )
    check_upgrade_holds_the_lease_from_staging_to_the_last_restart(cluster)
    check_run_without_changes_takes_no_lease(
        cluster, lambda: run_upgrade(cluster, "0.4.0").last_result("pc_stage")
    )
    check_backup_refuses_a_template_that_is_staged_while_it_waits_for_the_lease(cluster)


def check_run_without_changes_takes_no_lease(cluster: Cluster, run: Callable[[], object]) -> None:
    before = cluster.get("lease", LEASE), cluster.read_resource_versions()
    run()
    assert (cluster.get("lease", LEASE), cluster.read_resource_versions()) == before


@contextlib.contextmanager
def watch_lease_holders(cluster: Cluster) -> Iterator[list[str]]:
    """Yield a list that gets the operation of each successive holder when the block ends; "" for none."""
    columns = "-o=custom-columns=:.spec.holderIdentity"
    command = ["kubectl", "get", "lease", LEASE, "-n", cluster.namespace, "--watch", "--no-headers", columns]
    operations: list[str] = []
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as watch:
        try:
            yield operations
        finally:
            watch.terminate()
        lines = watch.communicate()[0].splitlines()
    operations += [
        name for name, _same in itertools.groupby(line.partition(" ")[2].strip() for line in lines)
    ]


def check_upgrade_holds_the_lease_from_staging_to_the_last_restart(cluster: Cluster) -> None:
    with watch_lease_holders(cluster) as holders:
        backup, upgrade = PlaybookProcess(cluster, "backup", {}), start_upgrade(cluster, "0.4.0")
        exit_codes = upgrade.wait_for_exit(600), backup.wait_for_exit(600)
        assert 0 in exit_codes, upgrade.output + backup.output
        for run, exit_code in zip((upgrade, backup), exit_codes):
            assert not exit_code or "operation_running" in run.output, run.output
        if exit_codes[0]:
            assert not read_annotation(cluster, "staged"), "the refused upgrade has staged its template"
            assert run_upgrade(cluster, "0.4.0").exit_code == 0
    assert holders[holders.index("stage") + 1] == "update", holders
    assert read_member_versions(cluster) == ["0.4.0"] * 3


def check_backup_refuses_a_template_that_is_staged_while_it_waits_for_the_lease(cluster: Cluster) -> None:
    def patch(kind: str, name: str, spec: object) -> None:
        kubectl(
            "patch", kind, name, "-n", cluster.namespace, "--type=merge", "-p", json.dumps({"spec": spec})
        )

    patch("lease", LEASE, {"holderIdentity": "host:1:0 stage", "leaseDurationSeconds": 60, "renewTime": None})
    backup = PlaybookProcess(cluster, "backup", {})
    backup.wait_for_output(Phrase.WAITING_FOR_LEASE)
    strategy = {"type": "RollingUpdate", "rollingUpdate": {"partition": 3}}
    template = {"metadata": {"annotations": {"never": "ran"}}}
    patch("statefulset", NAME, {"updateStrategy": strategy, "template": template})
    patch("lease", LEASE, {"holderIdentity": None})
    assert backup.wait_for_exit() != 0 and "revisions_differ" in backup.output, backup.output
