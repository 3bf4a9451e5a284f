# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Short forms of the steps that the storage tests share."""

from tests.integration.support.cluster import NAME
from tests.integration.support.playbooks.replace_runs import run_replace
from tests.integration.support.services.local_path import LOCAL_PATH_CLASS, install_local_path
from tests.integration.support.services.s3 import S3

RAFT_WRITE_PAUSE_SECONDS = 0.01  # about 100 writes a second


def use_class(name):
    return {"pc_storage_class": name, "pc_storage_class_managed": False}


def start_repository(members):
    """Start an S3 service, and return the only variable that a backup without snapshots needs."""
    install_local_path()
    variables = S3(members, storage_class=LOCAL_PATH_CLASS).backup_variables
    return {"pc_backup_repository": variables["pc_backup_repository"]}


def list_codes(result):
    return [concern["code"] for concern in result["concerns"]]


def replace_healthy_member(members, ordinal, **variables):
    run = run_replace(members, ordinal, pc_discard=f"{NAME}-{ordinal}", pc_step_timeout=300, **variables)
    assert run.exit_code == 0, run.output
    return run


def delete_kept(members, *names):
    return members.play("backup", pc_delete_kept=list(names), pc_confirm=NAME)
