# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and delete the immutable ConfigMap and Secret copies that no pod template references."""

from __future__ import annotations

from collections.abc import Container

from ...base.aliases import Object
from ...cluster import history, names
from ...k8s.client import Kube
from ...k8s.pod_references import KindAndName
from ...render import config
from ...render.settings import ClusterSpec


def find_unused_config_copies(
    kube: Kube, cluster: ClusterSpec, pending_template: Object | None, current: Container[KindAndName]
) -> list[Object]:
    """Return the immutable ConfigMap and Secret copies that no StatefulSet revision references.

    :param pending_template: the pod template of an upcoming rolling update, whose copies are kept.
    :param current: kind and name of the copies of the current configuration, which are always kept.
    """
    statefulset = kube.get("StatefulSet", cluster.name, cluster.namespace)
    if statefulset is None:
        return []

    selector = ",".join(f"{key}={value}" for key, value in cluster.labels.items())
    kinds = config.IMMUTABLE_COPY_KINDS if cluster.profile.admin_credential_env_vars else ("ConfigMap",)
    objects = [obj for kind in kinds for obj in kube.list_objects(kind, cluster.namespace, selector).items]
    if not any(_is_outdated_config_copy(obj, cluster, current) for obj in objects):
        return []
    revisions = history.list_owned_revisions(
        kube.list_objects("ControllerRevision", cluster.namespace).items, statefulset
    )

    templates = [statefulset["spec"]["template"], *map(history.get_revision_template, revisions)]
    if pending_template:
        templates.append(pending_template)
    return config.list_unreferenced_config_copies(objects, cluster.name, templates, current)


def _is_outdated_config_copy(obj: Object, cluster: ClusterSpec, current: Container[KindAndName]) -> bool:
    """Return whether the object is an immutable ConfigMap or Secret copy of an earlier configuration."""
    kind_and_name = (obj["kind"], obj["metadata"]["name"])
    return names.is_per_revision_secret_or_config_map(obj, cluster.name) and kind_and_name not in current
