# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Suspends the CronJobs of a destroyed cluster, so that they do not back up its empty successor."""

from __future__ import annotations

from ..base.aliases import Object
from ..cluster import schedule_names
from ..cluster.model import Reason
from ..k8s.http.rest import FIELD_MANAGER
from ..render import field_ownership
from .context import ModuleContext


def list_cronjobs(ctx: ModuleContext) -> list[Object]:
    """Return the cluster's CronJobs."""
    selector = schedule_names.build_label_selector(ctx.namespace, ctx.name)
    return ctx.kube.list_objects("CronJob", ctx.namespace, selector).items


def is_suspended_by_destroy(cronjob: Object) -> bool:
    """Return whether this collection, and not a user, has set the CronJob's ``spec.suspend``."""
    managers = {
        manager for manager, _operation in field_ownership.list_field_owners(cronjob, ("spec", "suspend"))
    }
    return bool(cronjob["spec"].get("suspend")) and managers == {FIELD_MANAGER}


def set_suspended(ctx: ModuleContext, cronjob: Object, is_suspended: bool) -> None:
    """Suspend or resume a CronJob. In check mode, send a dry run."""
    metadata = cronjob["metadata"]
    patch = {"metadata": {"uid": metadata["uid"]}, "spec": {"suspend": is_suspended}}
    ctx.kube.merge_patch("CronJob", ctx.namespace, metadata["name"], patch, ctx.check_mode)


def warn_about_suspended_schedules(ctx: ModuleContext) -> list[Reason]:
    """Return a warning if CronJobs have been suspended since the cluster was destroyed."""
    suspended = [each["metadata"]["name"] for each in list_cronjobs(ctx) if is_suspended_by_destroy(each)]
    text = (
        f"These CronJobs were suspended when the cluster was destroyed: {', '.join(suspended)}. Once the"
        " cluster has its data, run the schedule playbook with your pc_schedules to resume them."
    )
    return [Reason("schedule_stopped", text)] if suspended else []
