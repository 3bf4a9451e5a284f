# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_protect``, which manages the admission policy that protects a cluster."""

from __future__ import annotations

from ...base.aliases import Object
from ...base.errors import Conflict
from ...cluster import names
from ...cluster.broker.broker_names import BROKER_LABEL
from ...engine.context import ModuleContext
from ...engine.operation import Operation, Plan, run_operation
from ...server.shards import has_message_storage
from . import protection


def set_deletion_protection(ctx: ModuleContext) -> Object:
    """Return the result of ``pc_protect``."""
    return run_operation(Protect(ctx))


class Protect(Operation):
    """Creates, updates or deletes the admission policy. That changes no member, so it needs no Lease."""

    name = "protect"
    uses_lease = False

    def plan(self) -> Plan:
        """Find the objects to apply or to delete."""
        ctx = self.ctx
        existing = protection.find_policy_and_binding(ctx.kube, ctx.namespace, ctx.name)
        policy = next((obj for obj in existing if obj["kind"] == protection.POLICY_KIND), None)
        is_bound = any(obj["kind"] == protection.BINDING_KIND for obj in existing)
        self._to_apply: list[Object] = []
        self._to_delete: list[Object] = []
        if ctx.options.state == "absent":
            self._to_delete, summary = existing, f"{ctx.name} is not protected from deletion."
        else:
            protection.require_admission_policy_api(ctx.kube, ctx.name)
            if policy and is_bound and not ctx.options.users:
                self._to_apply = _plan_extension_to_broker(ctx, policy)
                summary = f"{ctx.name} is already protected from deletion."
                if self._to_apply:
                    summary = f"The protection of {ctx.name} now covers its broker."
            else:
                users = ctx.options.users or [ctx.kube.read_username()]
                self._to_apply = protection.list_changed_objects(ctx.kube, _build_objects(ctx, users))
                summary = f"{ctx.name} can be deleted only by {', '.join(users)}."
        self.result = {"summary": summary}
        return Plan(bool(self._to_apply or self._to_delete), {})

    def check(self) -> None:
        """Send the deletions as dry runs."""
        for obj in self._to_delete:
            self.ctx.kube.delete(obj, dry_run=True)

    def act(self) -> Object:
        """Delete or apply the policy and its binding."""
        for obj in self._to_delete:
            self.ctx.kube.delete(obj)
            self.changed = True
        for obj in self._to_apply:
            self.ctx.kube.apply(obj)
            self.changed = True
        return self.result


def _build_objects(ctx: ModuleContext, users: list[str]) -> list[Object]:
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    template_name = names.find_data_pvc_template(statefulset) if statefulset else names.DEFAULT_PVC_TEMPLATE
    return protection.build_policy_and_binding(ctx.namespace, ctx.name, template_name, users)


def _plan_extension_to_broker(ctx: ModuleContext, policy: Object) -> list[Object]:
    """Return an earlier release's policy, extended to the broker for the same users; empty if unchanged."""
    conditions = policy["spec"].get("matchConditions", ())
    if any(BROKER_LABEL in each["expression"] for each in conditions) or not has_message_storage(ctx.profile):
        return []
    desired, _binding = _build_objects(ctx, [])
    desired["spec"]["validations"] = policy["spec"]["validations"]
    try:
        return protection.list_changed_objects(ctx.kube, [desired])
    except Conflict as error:
        ctx.warnings.append(f"The deletion protection does not cover the managed broker yet. {error}")
        return []
