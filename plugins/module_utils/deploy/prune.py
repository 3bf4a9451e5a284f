# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look after the copies that pod templates name: those that nobody names go, and one that is missing is told
before a pod waits for it.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import history, names
from ..context import ModuleContext
from ..errors import Conflict, Forbidden, Refused
from ..k8s.client import Kube
from ..k8s.pod_references import KindAndName
from ..operation.run_context import run_with_lease
from . import config
from .settings import ClusterSpec


def find_unused_copies(
    kube: Kube, where: ClusterSpec, coming: Object | None, current: t.Container[KindAndName]
) -> list[Object]:
    """Copies that no revision names. Whoever may not look for them leaves them where they are.

    :param coming: a template that is about to be staged. :param current: kind and name of those that hold
        now.
    """
    live = kube.get("StatefulSet", where.name, where.namespace)
    if live is None:
        return []

    selector = ",".join(f"{key}={value}" for key, value in where.labels.items())
    kinds = config.IMMUTABLE_COPY_KINDS if where.profile.admin_credential_env_vars else ("ConfigMap",)
    try:
        there = [each for kind in kinds for each in kube.list_objects(kind, where.namespace, selector).items]
        if not any(_is_outdated_copy(each, where, current) for each in there):
            return []
        revisions = history.list_owned_revisions(
            kube.list_objects("ControllerRevision", where.namespace).items, live
        )
    except Forbidden:
        return []

    templates = [live["spec"]["template"], *map(history.get_revision_template, revisions)]
    if coming:
        templates.append(coming)
    return config.list_unreferenced_copies(there, where.name, templates, current)


def _is_outdated_copy(obj: Object, where: ClusterSpec, current: t.Container[KindAndName]) -> bool:
    """Is it a copy, and not of what holds now?"""
    named = (obj["kind"], obj["metadata"]["name"])
    return names.is_revision_config_copy(obj, where.name) and named not in current


def delete_unused_copies(
    job: ModuleContext, where: ClusterSpec, coming: Object | None, current: t.Container[KindAndName]
) -> list[Object]:
    """Delete them; returns those that went. A staging writes its copies before its template, so it must not
    be at work meanwhile.
    """
    kube = job.kube
    if not find_unused_copies(kube, where, coming, current):
        return []

    gone = []
    try:
        with run_with_lease(job, "prune", lease_wait_seconds=0.0):
            for each in find_unused_copies(kube, where, coming, current):
                kube.delete(each)
                gone.append(each)
    except (Refused, Conflict, Forbidden):
        pass  # the next deployment does it
    return gone
