# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data annotation, which records on each PVC the server image and cluster size that wrote its data. Pure.

The PVC outlives the StatefulSet. The annotation is checked before a new StatefulSet reuses the PVC.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...base.aliases import Object
from ...base.errors import Refused
from ...base.untrusted import try_parse_record
from ...k8s.objects import get_desired_ordinals
from ...records.annotations import DataAnnotation
from ...records.formats import serialize_record
from ...records.names import format_pvc_name
from ...records.state_annotations import MAX_PLAUSIBLE_MEMBERS
from ...server import versions
from ...server.profiles import Profile
from ..model import Observation, Pod, StatefulSetView
from ..names import (
    KEY_PREFIX,
    PROFILE_ANNOTATION,
    PVC_RECORD_ANNOTATION,
    filter_cluster_pvcs,
    find_data_pvc_template,
    is_terminating,
)
from ..views import parse_pod, parse_statefulset

DATA_ANNOTATION_KEY = f"{KEY_PREFIX}data"


def read_data_annotation(pvc: Object) -> DataAnnotation | None:
    """Return the server image and the member count that are recorded in a PVC's data annotation.

    Return None if the annotation is absent or invalid.
    """
    text = (pvc["metadata"].get("annotations") or {}).get(DATA_ANNOTATION_KEY)
    return try_parse_record(DataAnnotation, text)


def infer_member_count(cluster_name: str, statefulset: Object | None, pvcs: Iterable[Object]) -> int | None:
    """Return how many members the cluster should have, from its PVC annotations or its StatefulSet.

    The PVC annotations take precedence, because they do not change when the StatefulSet is scaled by hand.
    Only an odd member count is valid. Return None if neither source has an odd count.
    """
    replicas = statefulset["spec"].get("replicas", 1) if statefulset else 0
    return read_recorded_member_count(cluster_name, statefulset, pvcs) or (replicas if replicas % 2 else None)


def read_recorded_member_count(
    cluster_name: str, statefulset: Object | None, pvcs: Iterable[Object]
) -> int | None:
    """Return the largest member count in the PVCs' annotations; None if there is none, or if it is even."""
    annotations = [
        read_data_annotation(pvc) for pvc in filter_cluster_pvcs(pvcs, cluster_name, statefulset, ())
    ]
    annotated_counts = {
        annotation.members
        for annotation in annotations
        if annotation and annotation.members <= MAX_PLAUSIBLE_MEMBERS
    }
    count = max(annotated_counts, default=0)
    return count if count % 2 else None


def build_annotation_patch(pvc: Object, annotation: DataAnnotation) -> Object | None:
    """Return the merge patch that sets a PVC's data annotation, guarded by the PVC's resourceVersion.

    Return None if the PVC already has this annotation or is being deleted.
    """
    if is_terminating(pvc) or read_data_annotation(pvc) == annotation:
        return None
    value = serialize_record(annotation)
    resource_version = pvc["metadata"]["resourceVersion"]
    return {"metadata": {"resourceVersion": resource_version, "annotations": {DATA_ANNOTATION_KEY: value}}}


def _resolve_pod_image(pod: Pod, sts: StatefulSetView | None) -> str:
    """Return the server image to record for a pod.

    For an up-to-date pod, return the image in the StatefulSet's template, because an admission webhook may
    have rewritten the pod's image to another registry or a digest. For any other pod, return its own image.

    A pod counts as up to date only after the controller has observed the current template. Until then, the
    StatefulSet's update revision still refers to the previous template.
    """
    if sts and sts.generation_observed and pod.revision and pod.revision == sts.update_revision:
        return sts.image
    return pod.image


def build_pvc_annotations_from_members(observation: Observation) -> dict[str, DataAnnotation]:
    """Return the annotation (server image and member count) for each member's PVC, by PVC name.

    Members whose server has never run are left out.
    """
    member_count = len(observation.members)
    return {
        member.pvc.name: DataAnnotation(_resolve_pod_image(member.pod, observation.sts), member_count)
        for member in observation.members
        if member.pvc and member.pod and (member.pod.container_running or member.pod.last_exit)
    }


def is_bootstrap_incomplete(statefulset: Object, volume_names: Sequence[str]) -> bool:
    """Return whether the cluster's first deployment was interrupted before the cluster formed.

    That is the case if no more than half of the members ever had a volume. The raft membership then contains
    only the first members, and those members do have a volume.

    :param volume_names: the volume of each existing PVC; an empty string for an unbound PVC.
    """
    annotations = statefulset["metadata"].get("annotations") or {}
    replicas = statefulset["spec"].get("replicas", 1)
    if PROFILE_ANNOTATION not in annotations:
        # Another tool created the StatefulSet, so a volume that is missing now may have existed before.
        return len(volume_names) == 1 < replicas
    return PVC_RECORD_ANNOTATION not in annotations and 2 * len(list(filter(None, volume_names))) <= replicas


def build_pvc_annotations_from_pods(
    pods: Iterable[Object], pvcs: Sequence[Object], profile: Profile, statefulset: Object | None = None
) -> dict[str, DataAnnotation]:
    """Return the annotation (server image and member count) for each PVC that the pods mount, by PVC name.

    Use this function when the cluster's health has not been checked.

    If a PVC's annotation already has a member count, that count is kept. Otherwise the count is the number of
    PVCs or of the StatefulSet's replicas, whichever is larger. The count is 0 if the cluster's first
    deployment never finished.

    :param statefulset: the pods' StatefulSet, or None if it no longer exists.
    """
    current_annotations = {pvc["metadata"]["name"]: read_data_annotation(pvc) for pvc in pvcs}
    member_count = max(len(current_annotations), statefulset["spec"].get("replicas", 1) if statefulset else 0)
    has_recorded_count = any(annotation and annotation.members for annotation in current_annotations.values())
    volume_names = [pvc["spec"].get("volumeName", "") for pvc in pvcs]
    if statefulset and not has_recorded_count and is_bootstrap_incomplete(statefulset, volume_names):
        member_count = 0
    new_annotations = {}
    for pod in pods:
        pod_view = parse_pod(pod, profile.container_name)
        mounted_pvc_names = {
            volume.get("persistentVolumeClaim", {}).get("claimName")
            for volume in pod["spec"].get("volumes", ())
        }
        for pvc_name in (
            mounted_pvc_names & current_annotations.keys()
            if pod_view.container_running or pod_view.last_exit
            else ()
        ):
            annotation = current_annotations[pvc_name]
            sts = parse_statefulset(statefulset, profile) if statefulset else None
            new_annotations[pvc_name] = DataAnnotation(
                _resolve_pod_image(pod_view, sts), (annotation.members if annotation else 0) or member_count
            )
    return new_annotations


def check_pvcs_can_be_reused(
    profile: Profile, pvcs: Iterable[Object], desired: DataAnnotation, is_image_explicit: bool
) -> Iterator[Refused]:
    """Yield the reasons why a new StatefulSet cannot reuse these PVCs. Unbound PVCs have no data to check.

    :param desired: the image and the number of members of the new StatefulSet.
    :param is_image_explicit: whether the user chose the image; False if it is the default image.
    """
    annotations_by_pvc = {
        pvc["metadata"]["name"]: read_data_annotation(pvc) for pvc in pvcs if pvc["spec"].get("volumeName")
    }
    annotations = {annotation for annotation in annotations_by_pvc.values() if annotation}
    images = {annotation.image for annotation in annotations}

    def get_version_sort_key(image: str) -> tuple[object, str]:
        return versions.parse_image_version(image) or (0, 0, 0), image

    # After an unfinished update between storage formats, no image fits all PVCs. Allow what a rollback does.
    oldest_image = min(filter(versions.parse_image_version, images), key=get_version_sort_key, default="")
    images = {image for image in images if not versions.check_storage_format(profile, [image], oldest_image)}
    newest_image = max(images, key=get_version_sort_key, default="")
    message_prefix = f"Cannot deploy on the existing PVCs {', '.join(sorted(annotations_by_pvc))}"
    image_hint = f"Deploy with the image that last used the PVCs: ``pc_image={newest_image or 'IMAGE:TAG'}``."

    if annotations_by_pvc and not is_image_explicit and images != {desired.image}:
        data_origin = (
            f"their data was written by {newest_image}"
            if newest_image
            else "the image that wrote their data is not recorded"
        )
        message = (
            f"{message_prefix}: {data_origin}, and no image is specified for this deployment. The default"
            " image might not be compatible with the data."
        )
        yield Refused("image_unnamed", message, image_hint)
        return

    for error in (
        versions.check_version_change(profile, images, desired.image, False, False) if images else ()
    ):
        message = (
            f"{message_prefix}: their data was written by {newest_image}, and it is not safe to start"
            f" {desired.image} directly on that data."
        )
        next_step = (
            f"A later upgrade to {desired.image} is not possible either, because that version stores its data"
            " in a different format."
            if versions.check_storage_format(profile, images, desired.image)
            else "Then change the image with the ``upgrade`` playbook."
        )
        yield Refused(error.reason, message, f"{image_hint} {next_step}")

    other_member_counts = {annotation.members for annotation in annotations} - {0, desired.members}
    if other_member_counts:
        previous_count = max(other_member_counts)
        message = (
            f"{message_prefix}: they belong to a cluster of {previous_count} members, but this deployment has"
            f" {desired.members}."
        )
        yield Refused(
            "replicas_changed",
            message,
            f"Deploy with the previous number of members: ``pc_replicas={previous_count}``.",
        )


def build_result_entries_for_annotated_pvcs(pvc_names: Iterable[str]) -> list[dict[str, str]]:
    """Return the entries that report the annotated PVCs in the ``actions`` list of a deployment's result."""
    return [{"action": "record", "kind": "PersistentVolumeClaim", "name": name} for name in pvc_names]


def list_pvcs_needing_annotation(
    statefulset: Object, profile: Profile, pvcs_by_name: Mapping[str, Object]
) -> list[str]:
    """Return the names of the member PVCs whose data annotation (image and member count) must be written.

    A PVC is included if its annotation is absent or outdated, or if the PVC does not exist yet.
    """
    spec = statefulset["spec"]
    statefulset_name = statefulset["metadata"]["name"]
    container = profile.find_container(spec["template"]["spec"])
    annotation = DataAnnotation(container["image"], spec["replicas"])

    template_name = find_data_pvc_template(statefulset)
    expected_names = [
        format_pvc_name(statefulset_name, ordinal, template_name)
        for ordinal in get_desired_ordinals(statefulset)
    ]
    return [
        name
        for name in expected_names
        if name not in pvcs_by_name or build_annotation_patch(pvcs_by_name[name], annotation)
    ]


def was_created_with_data(pvc: Object | None) -> bool:
    """Return whether a tool such as Velero seems to have restored the PVC with its data.

    Such a PVC has a data source. Or it is a copy of an annotated PVC, and does not wait for an empty volume.
    """
    if pvc is None or is_terminating(pvc) or pvc.get("status", {}).get("phase") == "Lost":
        return False
    spec = pvc["spec"]
    has_volume = spec.get("volumeName") or spec.get("selector")
    return bool(
        spec.get("dataSource") or spec.get("dataSourceRef") or (has_volume and read_data_annotation(pvc))
    )
