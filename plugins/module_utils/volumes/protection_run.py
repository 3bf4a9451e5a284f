# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_protect``, which manages the admission policy that protects a cluster."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import names
from ..cluster.broker_names import BROKER_LABEL
from ..context import ModuleContext
from ..errors import Conflict
from ..server.shards import has_message_storage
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
        if _extend_to_broker(
            ctx, next(obj for obj in existing_objects if obj["kind"] == protection.POLICY_KIND)
        ):
            return {"changed": True, "summary": f"The protection of {ctx.name} now covers its broker."}
        return {"changed": False, "summary": f"{ctx.name} is already protected from deletion."}

    users = ctx.params["users"] or [ctx.kube.read_username()]
    desired_objects = _build_objects(ctx, users)
    changed_objects = protection.apply_changed_objects(ctx.kube, desired_objects, ctx.check_mode)
    return {
        "changed": bool(changed_objects),
        "summary": f"{ctx.name} can be deleted only by {', '.join(users)}.",
    }


def _build_objects(ctx: ModuleContext, users: list[str]) -> list[Object]:
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    template_name = names.find_data_pvc_template(statefulset) if statefulset else names.DEFAULT_PVC_TEMPLATE
    return protection.build_policy_and_binding(ctx.namespace, ctx.name, template_name, users)


def _extend_to_broker(ctx: ModuleContext, policy: Object) -> bool:
    """Let an earlier release's policy cover the broker, for the same users. Return True for a change."""
    conditions = policy["spec"].get("matchConditions", ())
    if any(BROKER_LABEL in each["expression"] for each in conditions) or not has_message_storage(ctx.profile):
        return False
    desired, _binding = _build_objects(ctx, [])
    desired["spec"]["validations"] = policy["spec"]["validations"]
    try:
        return bool(protection.apply_changed_objects(ctx.kube, [desired], ctx.check_mode))
    except Conflict as error:
        ctx.warnings.append(f"The deletion protection does not cover the managed broker yet. {error}")
        return False
