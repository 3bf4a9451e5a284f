# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_destroy``: the confirmation, the Lease and the deletion."""

from __future__ import annotations

import typing as t

from ..context import ModuleContext
from ..errors import BadInput, Forbidden
from ..operation.run_context import RunContext
from . import destroy

NO_LEASE_WARNING = (
    "This account may not take the cluster's Lease, so destroy did not check whether another operation was"
    " running. The Role in docs/permissions/deploy.yml has the missing permission."
)


def destroy_cluster(job: ModuleContext) -> dict[str, t.Any]:
    """Refuse without the typed name, or while others are at work; delete what is the cluster's."""
    if job.params["confirm"] != job.name:
        raise BadInput(
            "confirm",
            job.params["confirm"],
            f"is not the cluster's name {job.name}",
            "type the name to destroy it: ``pc_confirm``",
            "not_confirmed",
        )
    with RunContext(job, "destroy") as run:
        run.reject_unfinished_restore()
        found = destroy.find_cluster_resources(job.kube, job.namespace, job.name)
        warnings = []
        if not job.check_mode and (found.objects or found.temporary_copies):
            try:
                run.take_lease()
            except Forbidden:  # an earlier release's Role has no right on Leases
                warnings.append(NO_LEASE_WARNING)
            found = destroy.find_cluster_resources(
                job.kube, job.namespace, job.name
            )  # who had it may have changed much
        return {**destroy.delete_cluster_resources(job, found), "warnings": warnings}
