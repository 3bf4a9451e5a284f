# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup that an earlier release signed with the comment of its key file is restored only with consent."""

from __future__ import annotations

import hmac
import json

import pytest

from tests.integration.support.playbooks import backup_runs, releases, restore_runs, upgrade_runs

pytestmark = pytest.mark.long

COMMENT, KEY = "# signing key of the production cluster", "5f1c9a7e3b2d4086af5e6c7d8091a2b3"
WARNING = "signing_key_legacy"


def is_signed_with(cluster, backup_id, key):
    data = cluster.get("configmap", f"placement-center-b-{backup_id}")["data"]
    expected = hmac.new(key.encode(), data["manifest.json"].encode(), "sha256").hexdigest()
    return json.loads(data["seal.json"])["hmac"] == expected


def test_backup_signed_with_a_key_file_comment_restores_only_with_consent_and_new_backups_use_the_key(
    cluster, tmp_path
):
    path = tmp_path / "key"
    path.write_text(f"{COMMENT}\n{KEY}\n")
    key_file = {"pc_backup_signing_key_file": str(path)}
    upgrade_runs.deploy_cluster(cluster)
    cluster.env = releases.install_release("eb03803c", tmp_path)
    old = backup_runs.create_backup(cluster, **key_file)["id"]
    assert is_signed_with(cluster, old, COMMENT)

    cluster.env = {}
    for reason, run in (
        ("signature_unknown", cluster.play("drill", "--check", pc_backup_id=old, **key_file)),
        (
            "backup_too_old",
            upgrade_runs.run_upgrade(cluster, "0.4.0", "--check", pc_backup_max_age="1d", **key_file),
        ),
        ("backup_missing", cluster.play("restore", pc_backup_id="latest", **key_file)),
        ("signature_unknown", restore_runs.run_restore(cluster, old, **key_file)),
    ):
        assert run.failure()["reason"] == reason, run.output
    run = restore_runs.run_restore(cluster, old, pc_accept_unsigned=True, **key_file)
    assert run.exit_code == 0 and WARNING in run.output, run.output
    assert restore_runs.read_journal(cluster)["ended"] == "done"

    new = backup_runs.create_backup(cluster, **key_file)["id"]
    assert is_signed_with(cluster, new, KEY)
    listed = cluster.run_module("pc_backup_info", signing_key_file=str(path))
    assert [(row["id"], row["counts"]) for row in listed["backups"]] == [(new, True), (old, False)]
    assert listed["signing_keys"] == [row["key"] for row in listed["backups"]]

    path.write_text(f"{COMMENT}\n")
    before = cluster.read_resource_versions()
    assert backup_runs.expect_backup_failure(cluster, **key_file)["reason"] == "bad_input"
    assert cluster.read_resource_versions() == before
