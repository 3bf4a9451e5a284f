# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_protect``, which manages the admission policy that protects a cluster."""

from __future__ import annotations

import typing as t

from ..cluster import names
from ..context import ModuleContext
from . import protection


def set_deletion_protection(ctx: ModuleContext) -> dict[str, t.Any]:
    """Create, update or delete the admission policy, and return the result of ``pc_protect``."""
    existing_objects = protection.find_policy_and_binding(ctx.kube, ctx.namespace, ctx.name)
    if ctx.params["state"] == "absent":
        for obj in existing_objects:
            ctx.kube.delete(obj, dry_run=ctx.check_mode)
        return {"changed": bool(existing_objects), "summary": f"{ctx.name} is not protected from deletion."}

    protection.require_admission_policy_api(ctx.kube, ctx.name)
    is_protected = {obj["kind"] for obj in existing_objects} == {
        protection.POLICY_KIND,
        protection.BINDING_KIND,
    }
    if is_protected and not ctx.params["users"]:
        return {"changed": False, "summary": f"{ctx.name} is already protected from deletion."}

    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    template_name = names.find_data_pvc_template(statefulset) if statefulset else names.DEFAULT_PVC_TEMPLATE
    users = ctx.params["users"] or [ctx.kube.read_username()]
    desired_objects = protection.build_policy_and_binding(ctx.namespace, ctx.name, template_name, users)
    changed_objects = protection.apply_changed_objects(ctx.kube, desired_objects, ctx.check_mode)
    return {
        "changed": bool(changed_objects),
        "summary": f"{ctx.name} can be deleted only by {', '.join(users)}.",
    }
