# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_protect``: creates or deletes the admission policy that protects a cluster."""

from __future__ import annotations

import typing as t

from ..cluster import names
from ..context import ModuleContext
from . import protection


def set_protection(job: ModuleContext) -> dict[str, t.Any]:
    """Make the policy, or take it away."""
    there = protection.find_policy_objects(job.kube, job.namespace, job.name)
    if job.params["state"] == "absent":
        for each in there:
            job.kube.delete(each, dry_run=job.check_mode)
        return {"changed": bool(there), "summary": f"{job.name} is not protected"}

    protection.require_policy_api(job.kube, job.name)
    whole = {each["kind"] for each in there} == {protection.POLICY_KIND, protection.BINDING_KIND}
    if whole and not job.params["users"]:
        return {"changed": False, "summary": f"{job.name} is protected as before"}

    live = job.kube.get("StatefulSet", job.name, job.namespace)
    template = names.find_data_pvc_template(live) if live else names.DEFAULT_PVC_TEMPLATE
    users = job.params["users"] or [job.kube.read_username()]
    wanted = protection.build_policy_and_binding(job.namespace, job.name, template, users)
    written = protection.apply_changed_objects(job.kube, wanted, job.check_mode)
    return {"changed": bool(written), "summary": f"{job.name} may be deleted by {', '.join(users)} alone"}
