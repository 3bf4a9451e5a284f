# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find, enforce and remove what lets the scheduled Jobs write outside their namespaces."""

from __future__ import annotations

import contextlib

from ...base.aliases import Object
from ...base.errors import Conflict, Forbidden, InvalidObject, Refused, TimedOut
from ...base.wait import describe_wait, poll_until_timeout
from ...cluster import schedule_names
from ...engine.context import ModuleContext
from . import admission
from .admission import POLICY_KIND

ENFORCEMENT_SECONDS, POLL_SECONDS = 60.0, 0.3
OTHER_SCHEDULERS_HINT = "Or schedule backups and restore tests with AWX or cron."


def require_policy_api(ctx: ModuleContext) -> None:
    """Raise Refused if the API server has no admission policies."""
    if not ctx.kube.is_kind_served(POLICY_KIND):
        raise Refused(
            "kubernetes_too_old",
            f"Cannot schedule backups or restore tests: the API server does not offer {POLICY_KIND} in"
            f" {admission.API_VERSION}, so the Jobs could change other teams' volumes and snapshots.",
            f"Upgrade Kubernetes to 1.30 or later. {OTHER_SCHEDULERS_HINT}",
        )


def find_policy(ctx: ModuleContext) -> list[Object]:
    """Return the Jobs' admission policy binding and policy, as far as they exist and may be read."""
    name, found = admission.get_policy_name(ctx.namespace, ctx.name), []
    labels = schedule_names.build_labels(ctx.namespace, ctx.name)
    with contextlib.suppress(Forbidden):  # a status schedule needs no policy
        found = [ctx.kube.get(kind, name) for kind in admission.KINDS]
    return [obj for obj in found if obj and labels.items() <= obj["metadata"].get("labels", {}).items()]


def wait_until_policy_is_enforced(ctx: ModuleContext) -> None:
    """Wait for the API server, which loads a new policy with a delay.

    :raises TimedOut: the policy has no effect, or another error hides the policy's answer.
    """
    name = admission.get_policy_name(ctx.namespace, ctx.name)
    for _attempt in poll_until_timeout(ENFORCEMENT_SECONDS, POLL_SECONDS):
        cause = "The API server accepted a dry run that the policy denies."
        try:
            ctx.kube.create(admission.build_probe(ctx.namespace, ctx.name), dry_run=True)
        except (Conflict, InvalidObject) as error:
            if admission.PROBE_ANSWER in str(error):
                return
            cause = str(error)
        describe_wait(f"{POLICY_KIND} {name} is not in force yet.")
    raise TimedOut(
        f"{POLICY_KIND} {name} is not in force after {ENFORCEMENT_SECONDS:.0f} s, so the Jobs got no new"
        f" permissions. {cause}",
        f"Turn on the API server's admission plugin {POLICY_KIND}. {OTHER_SCHEDULERS_HINT}",
    )


def revoke_cluster_rights(ctx: ModuleContext) -> list[Object]:
    """Delete the Jobs' cluster-wide permissions and then their policy, and return the deleted objects.

    :raises Forbidden: this account may not delete them all. Nothing was deleted.
    """
    selector = schedule_names.build_label_selector(ctx.namespace, ctx.name)
    objects = [
        obj
        for kind in ("ClusterRoleBinding", "ClusterRole")
        for obj in ctx.kube.list_objects(kind, label_selector=selector).items
    ] + find_policy(ctx)
    for obj in objects:
        ctx.kube.delete(obj, dry_run=True)
    for obj in () if ctx.check_mode else objects:
        ctx.kube.delete(obj)
    return objects
