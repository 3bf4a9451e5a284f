# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a running pod a new server image. Its address, its volume and the agent's Python stay in place.

One patch sets the image and the revision label, so the label is right whenever a run is killed.
"""

from __future__ import annotations

import copy

from ...base.aliases import Object
from ...base.errors import Conflict, PcError, Unauthorized, Unreachable
from ...cluster.health import planned_restart
from ...cluster.history import drop_empty_fields
from ...cluster.names import MEMBER_CONTAINER
from ...k8s.client import Kube
from ...k8s.objects import get_container_status
from ...render.pod_specs import REVISION_LABEL
from ...server.profiles import find_server_container
from .resize_rules import EMPTY_VALUES


def get_image(template: Object) -> str:
    """Return the server's image in a pod or a pod template."""
    return str(find_server_container(template["spec"], MEMBER_CONTAINER)["image"])


def is_image_only_change(old: Object, new: Object) -> bool:
    """Return whether two pod templates differ in the server's image and in nothing else."""
    switched = _replace_image(old, get_image(new))
    return switched != old and drop_empty_fields(switched, EMPTY_VALUES) == drop_empty_fields(
        new, EMPTY_VALUES
    )


def explain_why_pod_cannot_switch(kube: Kube, pod: Object, old_image: str, image: str) -> str:
    """Return why the pod must be replaced to get the image; empty if it need not.

    :param old_image: the image in the template from which the pod was created.
    """
    if get_image(pod) != old_image:  # a webhook that rewrites images may only see new pods
        return f"it has image {get_image(pod)}, and not that of its template"
    if not get_container_status(pod, _get_container_name(pod)).get("ready"):
        return "it is not Ready"
    try:
        switched = switch_image(kube, pod, image, pod["metadata"]["labels"][REVISION_LABEL], dry_run=True)
    except (Conflict, Unauthorized, Unreachable):
        raise
    except PcError as error:
        return str(error)
    if switched["spec"] != _replace_image(pod, image)["spec"]:
        return "an admission webhook alters the change"
    return ""


def switch_image(kube: Kube, pod: Object, image: str, revision: str, dry_run: bool = False) -> Object:
    """Have the kubelet restart the server with this image, unless the pod has changed since it was read."""
    metadata = pod["metadata"]
    record = planned_restart.plan(pod, _get_container_name(pod), image)
    patch = {
        "metadata": {
            "resourceVersion": metadata["resourceVersion"],
            "labels": {REVISION_LABEL: revision},
            "annotations": {planned_restart.ANNOTATION: record.format()},
        },
        "spec": {"containers": _replace_image(pod, image)["spec"]["containers"]},
    }
    return kube.merge_patch("Pod", metadata["namespace"], metadata["name"], patch, dry_run)


def _get_container_name(pod: Object) -> str:
    return str(find_server_container(pod["spec"], MEMBER_CONTAINER)["name"])


def _replace_image(template: Object, image: str) -> Object:
    changed = copy.deepcopy(template)
    find_server_container(changed["spec"], MEMBER_CONTAINER)["image"] = image
    return changed
