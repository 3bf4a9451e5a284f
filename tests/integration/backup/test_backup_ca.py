# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A storage whose certificate a company has signed itself: told at once, and trusted once it is given."""

from __future__ import annotations

import pathlib
import time

import pytest

from tests.integration.support.cluster import Cluster, wait_healthy
from tests.integration.support.playbooks.backup_runs import create_backup, expect_backup_failure
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.s3 import deploy_self_signed_s3


@pytest.mark.long
def test_a_storage_with_a_certificate_of_ones_own(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    given = deploy_self_signed_s3(cluster, tmp_path)
    began = time.monotonic()
    unknown = expect_backup_failure(cluster, **given, pc_step_timeout=300)
    assert unknown["reason"] == "repository_untrusted" and "pc_backup_ca" in unknown["hint"], unknown
    assert time.monotonic() - began < 300, "it is told before the time for a step is up"
    certificate = tmp_path / "tls.crt"
    backup = create_backup(cluster, **given, pc_backup_ca=str(certificate))
    drill = cluster.play("drill", **given, pc_backup_ca=certificate.read_text())
    assert drill.exit_code == 0 and drill.last_result("pc_drill")["id"] == backup["id"], drill.output
