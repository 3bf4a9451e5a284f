# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints of backup, drill and restore, and of the upgrade checks that ask for a backup."""

from __future__ import annotations

import base64
import re

import pytest

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.playbooks.backup_runs import PASSWORD, RESTIC, apply_restic_secret, create_pvc
from tests.integration.support.playbooks.replace_runs import NO_SNAPSHOTS

BACKUP_ID = re.compile(r"\d{8}-\d{6}-[0-9a-f]{4}")


@pytest.mark.long
def test_following_the_hint_fixes_an_old_missing_or_unverifiable_backup_and_an_old_restore_test(new_user):
    new_user.succeed("deploy")
    backup_id = check_backup_too_old_and_proof_too_old(new_user)
    check_backup_missing(new_user)
    check_signature_unknown(new_user, backup_id)


def check_backup_too_old_and_proof_too_old(user):
    """Follow both hints, and return the ID of the new backup."""
    limits = {"pc_env": {"A": "b"}, "pc_backup_max_age": 24, "pc_proof_max_age": 7}
    backup = user.paste(user.fail("backup_too_old", "upgrade", "--check", **limits), ".backup")
    user.paste(user.fail("proof_too_old", "upgrade", "--check", **limits), ".drill")
    assert user.succeed("upgrade", "--check", **limits).changed
    return backup.last_result("pc_backup")["id"]


def check_backup_missing(user):
    mistyped = "20200101-000000-abcd"
    advice = user.fail("backup_missing", "restore", pc_backup_id=mistyped)
    listed = max(set(BACKUP_ID.findall(advice.message)) - {mistyped})
    assert user.succeed("restore", pc_backup_id=listed).last_result("pc_restore")["state"] == "planned"


def check_signature_unknown(user, backup_id):
    key_file = user.folder / "key"
    key_file.write_bytes(base64.b64decode(user.cluster.get("secret", f"{NAME}-backup-key")["data"]["key"]))
    kubectl("delete", "secret", f"{NAME}-backup-key", "-n", user.cluster.namespace)

    for requested, code in ((backup_id, "signature_unknown"), ("latest", "backup_missing")):
        advice = user.fail(code, "restore", pc_backup_id=requested)
        assert "pc_backup_signing_key_file" in advice.hint and "pc_backup_id" not in advice.hint
        plan = user.succeed("restore", pc_backup_id=requested, pc_backup_signing_key_file=str(key_file))
        assert plan.last_result("pc_restore")["state"] == "planned"


@pytest.mark.long
def test_no_snapshot_class_and_repository_password_hints_lead_to_a_successful_backup(new_user):
    new_user.variables |= NO_SNAPSHOTS
    new_user.succeed("deploy")
    advice = new_user.fail("no_snapshot_class", "backup")
    assert all(name in advice.hint for name in ("pc_backup_source", *RESTIC))

    create_pvc(new_user.cluster, "repository", "1Gi", storageClassName=NO_SNAPSHOTS["pc_storage_class"])
    cold = {**RESTIC, "pc_backup_source": "cold"}
    advice = new_user.fail("mover_stuck", "backup", **cold)
    assert f"{NAME}-backup" in advice.message and "Secret" in advice.hint
    apply_restic_secret(new_user.cluster, RESTIC_PASSWORD=PASSWORD)
    assert new_user.succeed("backup", **cold).last_result("pc_backup")["level"] == 2

    apply_restic_secret(new_user.cluster, RESTIC_PASSWORD="another password")
    assert "Secret" in new_user.fail("repository_password", "backup", **cold).hint
    apply_restic_secret(new_user.cluster, RESTIC_PASSWORD=PASSWORD)
    new_user.succeed("backup", **cold, pc_backup_verify=False)
