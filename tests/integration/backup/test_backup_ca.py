# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A repository with a self-signed certificate fails a backup promptly, and works once its CA is set."""

from __future__ import annotations

import pathlib
import time

import pytest

from tests.integration.support.cluster import Cluster, wait_healthy
from tests.integration.support.playbooks.backup_runs import create_backup, expect_backup_failure
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.s3 import deploy_self_signed_s3


@pytest.mark.long
def test_repository_with_a_self_signed_certificate_is_trusted_only_with_pc_backup_ca(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    variables = deploy_self_signed_s3(cluster, tmp_path)
    start = time.monotonic()
    failure = expect_backup_failure(cluster, **variables, pc_step_timeout=300)
    assert failure["reason"] == "repository_untrusted" and "pc_backup_ca" in failure["hint"], failure
    assert time.monotonic() - start < 300, "the failure is reported before the step timeout"
    certificate = tmp_path / "tls.crt"
    backup = create_backup(cluster, **variables, pc_backup_ca=str(certificate))
    drill = cluster.play("drill", **variables, pc_backup_ca=certificate.read_text())
    assert drill.exit_code == 0 and drill.last_result("pc_drill")["id"] == backup["id"], drill.output
