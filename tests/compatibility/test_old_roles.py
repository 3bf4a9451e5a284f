# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Jobs that release 0.6.0 scheduled pass the permission check, and new Jobs get no more than they did."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Target

from tests.compatibility.recordings import load_roles_of_0_6_0

TARGET = Target("robustmq", "placement-center", "scratch")
KIND_BY_NAMESPACE = {"robustmq": "Role", "": "ClusterRole", "scratch": "DrillRole"}
BACKUP = {"list_kept": False, "delete_kept": [], "verify": True, "repository": "pvc:repository"}


def list_ungranted(some_needs, *accounts):
    """Return the permissions of these needs that the recorded roles do not grant."""
    roles = [load_roles_of_0_6_0()[each] for each in accounts]
    return [
        each
        for need in some_needs
        for rule in need.rules
        for each in rule.list_permissions(TARGET)
        if not any(
            each.is_granted_by(old)
            for role in roles
            for old in role.get(KIND_BY_NAMESPACE[each.namespace], ())
        )
    ]


@pytest.mark.parametrize("source", needs.NEEDS_BY_BACKUP_SOURCE)
def test_backup_passes_the_check_with_the_role_of_an_old_job_or_with_the_old_files(source):
    checked = needs.for_backup(
        ModuleOptions.from_params({**BACKUP, "rotate_password": False, "source": source})
    )
    assert list_ungranted(checked, f"{source}-job") == []
    assert list_ungranted(checked, "observe.yml", "backup.yml") == []


def test_restore_test_passes_the_check_with_the_role_of_an_old_job():
    assert (
        list_ungranted(needs.for_drill(ModuleOptions.from_params({"scratch": "scratch"})), "drill-job") == []
    )


@pytest.mark.parametrize("job", ["snapshot", "cold", "live", "drill"])
def test_new_job_gets_no_permission_that_an_old_job_did_not_have(job):
    granted = needs.for_job("drill") if job == "drill" else needs.for_job("backup", job)
    assert list_ungranted(granted, f"{job}-job") == []


def test_new_status_job_only_gains_the_list_of_network_policies():
    gained = list_ungranted(needs.for_job("status"), "status-job")
    assert [(each.verb, each.resource) for each in gained] == [("list", "networkpolicies")]
