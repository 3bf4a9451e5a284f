# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare desired objects with existing ones: immutable fields, and fields to preserve. Does no I/O."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator

from ...base.aliases import Object
from ...base.errors import Refused
from ...base.options import StatefulSetOptions
from ...cluster import history
from ...cluster.names import DEFAULT_PVC_TEMPLATE
from ...cluster.volumes import data_annotations
from ...k8s.objects import get_desired_ordinals
from ...k8s.quantities import parse_quantity
from ...k8s.security import get_openshift_project_uid
from ...server.profiles import Profile, find_server_container

IMMUTABLE_STATEFULSET_FIELDS = ("serviceName", "selector", "podManagementPolicy")


def check_immutable_fields(statefulset: Object, desired: Object, pvcs: Iterable[Object]) -> Iterator[Refused]:
    """Yield an error for each immutable field in which the StatefulSet differs from the desired one.

    :param pvcs: the member PVCs that exist.
    """
    yield from _check_pvc_template_unchanged(
        statefulset, desired["spec"]["volumeClaimTemplates"][0]["spec"], pvcs
    )
    for key in IMMUTABLE_STATEFULSET_FIELDS:
        current_value = statefulset["spec"].get(key)
        if current_value != desired["spec"][key]:
            text = (
                f"Cannot change {key} of the StatefulSet from {current_value!r} to {desired['spec'][key]!r}."
            )
            yield Refused(
                "set_immutable",
                text,
                "Kubernetes does not allow this field to change while the StatefulSet exists.",
            )


def check_start_ordinal_unchanged(statefulset: Object, desired: Object) -> Iterator[Refused]:
    """Yield an error if the StatefulSet's first ordinal would change, because raft ids depend on it."""
    current_start, desired_start = (get_desired_ordinals(sts).start for sts in (statefulset, desired))
    if current_start != desired_start:
        text = (
            f"Cannot deploy: the StatefulSet starts at ordinal {current_start}, but this deployment would"
            f" start it at ordinal {desired_start}. That would change the members' raft ids."
        )
        hint = (
            "If you changed spec.ordinals.start of the StatefulSet, change it back. If you did not, you"
            " cannot use ``robustmq.placement_center.deploy`` on this cluster, but all other playbooks"
            " work."
        )
        yield Refused("set_immutable", text, hint)


def would_new_template_change_raft_ids(profile: Profile) -> bool:
    """Return whether switching to this collection's pod template would change the members' raft ids.

    That template uses the pod ordinal as the raft id. An adopted cluster may number its members differently.
    """
    return (
        profile.node_id_env_var is not None
        and profile.member_id(profile.first_ordinal) != profile.first_ordinal
    )


def build_raft_id_mismatch_error(profile: Profile) -> Refused:
    """Return the error for a StatefulSet whose raft ids differ from its ordinals."""
    text = (
        "Cannot replace the pod template: the members' raft ids would change. The pod with ordinal"
        f" {profile.first_ordinal} has raft id 1 now. It would get raft id {profile.first_ordinal}, because"
        " this collection's template uses the ordinal as the raft id."
    )
    hint = (
        "Set ``pc_adopt=true`` (module option ``adopt``) to keep the existing pod template. To change that"
        " template later, use the ``robustmq.placement_center.upgrade`` playbook."
    )
    return Refused("set_immutable", text, hint)


def _check_pvc_template_unchanged(
    statefulset: Object, desired_spec: Object, pvcs: Iterable[Object]
) -> Iterator[Refused]:
    templates = statefulset["spec"].get("volumeClaimTemplates") or []
    template_names = [template["metadata"]["name"] for template in templates]
    if template_names != [DEFAULT_PVC_TEMPLATE]:
        text = (
            "Cannot deploy: the StatefulSet must have exactly one volumeClaimTemplate, named"
            f" {DEFAULT_PVC_TEMPLATE}, but it has: {', '.join(template_names) or 'none'}."
        )
        hint = (
            "You cannot use ``robustmq.placement_center.deploy`` on this StatefulSet, because its"
            " volumeClaimTemplates are immutable. All other playbooks work."
        )
        yield Refused("claim_template_changed", text, hint)
        return

    current_spec = templates[0]["spec"]
    current_class = get_storage_class_name(current_spec, pvcs)
    if current_class != desired_spec["storageClassName"]:
        text = (
            f"Cannot change the StorageClass of the PVCs from {current_class} to"
            f" {desired_spec['storageClassName']}."
        )
        hint = "The StorageClass of a PVC is immutable."
        if current_class:
            hint += f" To keep the class, set ``pc_storage_class={current_class}``."
        hint += (
            " To move the data, take a backup, destroy the cluster, and restore the backup with"
            ' ``pc_restore_storage_class``: see "Move to another StorageClass" in'
            " docs/docsite/rst/restore.rst."
        )
        yield Refused("claim_template_changed", text, hint)

    current_size = current_spec["resources"]["requests"]["storage"]
    desired_size = desired_spec["resources"]["requests"]["storage"]
    if parse_quantity(current_size) == parse_quantity(desired_size):
        return
    hint = "PVCs cannot shrink."
    if parse_quantity(desired_size) > parse_quantity(current_size):
        hint = "To enlarge the PVCs, use the ``expand`` playbook."
    hint = f"Keep the current size with ``pc_storage_size={current_size}``. {hint}"
    yield Refused(
        "claim_template_changed",
        f"Cannot change the size of the PVCs from {current_size} to {desired_size} by deploying again.",
        hint,
    )


def get_storage_class_name(template_spec: Object, pvcs: Iterable[Object]) -> str | None:
    """Return the StorageClass of a StatefulSet's PVCs; None if it cannot be determined.

    If the template names no class, Kubernetes has assigned the default class, so it is read from the PVCs.
    """
    if "storageClassName" in template_spec:
        return str(template_spec["storageClassName"])
    class_names = {pvc["spec"].get("storageClassName") for pvc in pvcs}
    return class_names.pop() if len(class_names) == 1 else None


def preserve_existing_fields(desired: Object, current: Object | None) -> Object:
    """Return the desired object, adjusted so that it can be applied over the existing one.

    A StatefulSet keeps the entire spec of its existing volumeClaimTemplates, including unset fields. If the
    existing PodDisruptionBudget sets ``minAvailable``, ``maxUnavailable`` is left out, because Kubernetes
    does not accept both.
    """
    current_spec = (current or {}).get("spec") or {}
    if desired["kind"] == "PodDisruptionBudget" and "minAvailable" in current_spec:
        spec = {key: value for key, value in desired["spec"].items() if key != "maxUnavailable"}
        return {**desired, "spec": spec}
    if desired["kind"] == "StatefulSet" and current_spec.get("volumeClaimTemplates"):
        pairs = zip(desired["spec"]["volumeClaimTemplates"], current_spec["volumeClaimTemplates"])
        pvc_templates = [
            {**desired_template, "spec": current_template["spec"]}
            for desired_template, current_template in pairs
        ]
        return {**desired, "spec": {**desired["spec"], "volumeClaimTemplates": pvc_templates}}
    return desired


def keep_current_image(
    members: StatefulSetOptions, statefulset: Object | None, container_name: str
) -> StatefulSetOptions:
    """Return the options with the StatefulSet's current image. Used if the user did not set an image."""
    if not statefulset:
        return members
    container = find_server_container(statefulset["spec"]["template"]["spec"], container_name)
    return members | {"image": container["image"]}


def keep_current_storage_size(
    members: StatefulSetOptions, statefulset: Object | None, pvcs: Iterable[Object]
) -> StatefulSetOptions:
    """Return the options with a ``storage_size``: the user's, the StatefulSet's, or the smallest PVC's."""
    if members["storage_size"] is not None:
        return members
    templates = statefulset["spec"].get("volumeClaimTemplates") if statefulset else None
    sizes = [pvc["spec"]["resources"]["requests"]["storage"] for pvc in templates or pvcs]
    return members | {"storage_size": min(sizes, key=parse_quantity, default=None)}


def add_openshift_user(
    members: StatefulSetOptions, namespace: Object | None, statefulset: Object | None
) -> StatefulSetOptions:
    """Return the options with a ``user`` that the OpenShift project allows, unless the user has set one.

    :param statefulset: the existing StatefulSet, if its members have written data. Its UID is then kept.
    """
    project_uid = get_openshift_project_uid(namespace)
    if members["user"] is not None or project_uid is None:
        return members
    pod_spec = statefulset["spec"]["template"]["spec"] if statefulset else {}
    return members | {"user": (pod_spec.get("securityContext") or {}).get("runAsUser", project_uid)}


def check_unfinished_image_update(statefulset: Object, pvcs: Iterable[Object], image: str) -> Refused | None:
    """Return an error if an image update has reached only some members; otherwise None.

    This is called when the user changes the pod template without setting an image. Rolling out that change
    would also finish the image update, for example after a canary, and the user did not ask for that.

    :param pvcs: the member PVCs, whose annotations record the image that writes to them.
    :param image: the image in the pod template.
    """
    annotations = [data_annotations.read_data_annotation(pvc) for pvc in pvcs]
    other_images = sorted({annotation.image for annotation in annotations if annotation} - {image})
    if not other_images or not history.has_unfinished_rollout(statefulset):
        return None
    text = (
        f"The rolling update from {', '.join(other_images)} to {image} is not finished. This run does not"
        " set pc_image, so it cannot tell whether to finish or undo that update."
    )
    hint = (
        f"Set the image that all members should run: ``pc_image={shlex.quote(image)}``, or"
        f" ``pc_image={other_images[0]}``."
    )
    return Refused("image_unnamed", text, hint)
