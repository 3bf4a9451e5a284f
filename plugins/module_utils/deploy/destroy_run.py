# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``pc_destroy`` module: check the confirmation, take the Lease and delete the cluster."""

from __future__ import annotations

import typing as t

from ..context import ModuleContext
from ..errors import BadInput, Forbidden
from ..operation.run_context import RunContext
from . import destroy

NO_LEASE_WARNING = (
    "This account is not allowed to acquire the Lease that locks the cluster, so the destroy playbook did not"
    " check whether another operation was running. The Role in docs/permissions/deploy.yml grants the missing"
    " permission."
)


def destroy_cluster(ctx: ModuleContext) -> dict[str, t.Any]:
    """Delete the cluster and return the module result.

    :raises BadInput: ``confirm`` is not the name of the cluster.
    :raises Refused: another operation is running, or a restore is unfinished.
    """
    if ctx.params["confirm"] != ctx.name:
        raise BadInput(
            "confirm",
            ctx.params["confirm"],
            f"it must be the name of the cluster, {ctx.name}.",
            "To destroy the cluster, set ``pc_confirm`` to its name.",
            "not_confirmed",
        )
    with RunContext(ctx, "destroy") as run:
        run.raise_if_restore_unfinished()
        resources = destroy.find_cluster_resources(ctx.kube, ctx.namespace, ctx.name)
        warnings = []
        if not ctx.check_mode and (resources.objects or resources.temporary_copies):
            try:
                run.take_lease()
            except Forbidden:  # the Role of an earlier release has no permissions on Leases
                warnings.append(NO_LEASE_WARNING)
            # Read again, because the previous owner of the Lease may have changed the cluster.
            resources = destroy.find_cluster_resources(ctx.kube, ctx.namespace, ctx.name)
        return {**destroy.delete_cluster_resources(ctx, resources), "warnings": warnings}
