# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Get members running: replace stuck pods, adopt orphaned pods, and undo a manual scale-in.

A cluster that has not finished its first start gets a new pod template immediately, without the health checks
of an upgrade. Kubernetes does not replace a pod that has never been Ready, so such a pod is deleted. Its
volume is kept.
"""

from __future__ import annotations

import contextlib
import shlex
from collections.abc import Mapping
from dataclasses import replace

from ....base.aliases import Object
from ....base.errors import Conflict, Refused, TimedOut
from ....base.options import ModuleOptions
from ....base.wait import describe_wait, poll_until_timeout
from ....cluster import names, views
from ....cluster.history import drop_empty_fields, get_revision_template
from ....cluster.names import (
    AUTO_PROFILE,
    DEFAULT_PROFILE,
    DEFAULT_PVC_TEMPLATE,
    is_terminating,
    parse_pvc_ordinal,
)
from ....cluster.volumes import data_annotations
from ....engine.context import ModuleContext
from ....k8s.client import Kube
from ....k8s.objects import get_true_condition_types
from ....records.names import format_pvc_name
from ....render import settings
from ....render.changes import ObjectChange, iter_changed_paths
from ....render.settings import ClusterSpec
from ....server import versions
from ....server.profiles import PROFILES, Profile
from ..plan import MAX_FIELDS_SHOWN, DeployFacts
from . import unused_volumes

CONTROLLER_TIMEOUT_SECONDS = 30.0
NULL_VALUES = (None,)  # some API servers write an unset timestamp as null


def parse_cluster_options(params: ModuleOptions) -> ClusterSpec:
    """Return the cluster as the options alone describe it.

    :raises BadInput: a name, the number of members or the image is invalid.
    """
    profile = PROFILES[DEFAULT_PROFILE if params.profile == AUTO_PROFILE else params.profile]
    cluster = settings.parse_cluster_spec(params, profile)
    if (params.config or params.statefulset) and (image := choose_image_for_profile(params)):
        settings.validate_image(image)
    return cluster


def resolve_cluster_spec(ctx: ModuleContext) -> ClusterSpec:
    """Return the cluster's names, replica count and profile, from the options and the existing cluster.

    The returned server profile can differ from the existing StatefulSet's. A later check rejects such a
    change, unless no member has ever run.
    """
    params, requested_profile = ctx.options, ctx.options.profile
    cluster = parse_cluster_options(params)
    # Creating only a StorageClass must not require permission to read the StatefulSet.
    if not (params.config or params.statefulset):
        return cluster

    image = choose_image_for_profile(params)
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    cluster = replace(cluster, profile=choose_desired_profile(statefulset, requested_profile, image))
    return (
        cluster
        if params.replicas
        else replace(cluster, replicas=_infer_member_count(ctx, statefulset) or cluster.replicas)
    )


def choose_image_for_profile(params: ModuleOptions) -> str:
    """Return the image that selects the profile; empty if there is none.

    A call that writes only the configuration ignores an image of an unknown server. The call that creates the
    members reports that image, unless it names the profile.
    """
    image = settings.get_server_image(params)
    return image if params.statefulset or versions.detect_profile_from_image(image) else ""


def choose_desired_profile(statefulset: Object | None, requested_profile: str, image: str) -> Profile:
    """Return the server profile (the description of a RobustMQ version) to deploy.

    The ``profile`` option takes precedence, then the image, then the existing StatefulSet's profile.

    :param image: empty if the user did not set an image.
    :raises Refused: the profile of a new cluster cannot be detected from its image.
    """
    if statefulset is None:
        return (
            names.get_profile_for_image(image or settings.DEFAULT_IMAGE)
            if requested_profile == AUTO_PROFILE
            else names.choose_profile(None, requested_profile)
        )
    if requested_profile != AUTO_PROFILE:
        differs = any(names.check_server_profile_matches(statefulset, requested_profile))
        return (
            PROFILES[requested_profile] if differs else names.choose_profile(statefulset, requested_profile)
        )

    current_profile = names.choose_profile(statefulset, AUTO_PROFILE)
    current_image = current_profile.find_template_container(statefulset)["image"]
    image_profile = versions.detect_profile_from_image(image)
    is_another_server = image_profile not in (
        "",
        current_profile.name,
        versions.detect_profile_from_image(current_image),
    )
    return PROFILES[image_profile] if is_another_server else current_profile


def _infer_member_count(ctx: ModuleContext, statefulset: Object | None) -> int | None:
    if target := names.get_bootstrap_replica_count(statefulset or {}):
        return target
    return data_annotations.infer_member_count(
        ctx.name, statefulset, ctx.kube.list_objects("PersistentVolumeClaim", ctx.namespace).items
    )


def is_unready_and_outdated(pod: Object | None, revision: str) -> bool:
    """Return whether the pod is not Ready and runs another revision; False if it is gone or Terminating."""
    if pod is None or "deletionTimestamp" in pod["metadata"]:
        return False
    pod_revision = pod["metadata"].get("labels", {}).get("controller-revision-hash")
    return "Ready" not in get_true_condition_types(pod) and pod_revision != revision


def delete_outdated_unready_pods(
    kube: Kube, cluster: ClusterSpec, facts: DeployFacts, template_changed: bool, check_mode: bool
) -> list[Object]:
    """Delete the pods that are not Ready and run an outdated pod template; return the actions.

    :param template_changed: this run changed the pod template, or would change it in check mode.
    :raises TimedOut: the controller does not observe the StatefulSet in time.
    """
    revision = "" if check_mode and template_changed else _wait_for_update_revision(kube, cluster, check_mode)
    pods = views.find_owned_pods(kube.list_objects("Pod", cluster.namespace).items, facts.statefulset)
    outdated = {ordinal: pod for ordinal, pod in pods.items() if is_unready_and_outdated(pod, revision)}
    for ordinal, pod in () if check_mode else outdated.items():
        kube.delete({**pod, "kind": "Pod"})
        if (
            facts.server_never_ran
            and ordinal == cluster.ordinals[0]
            and unused_volumes.has_pod_never_started(pod)
        ):
            _annotate_pvc_with_first_pod(kube, cluster, pod)
    return [
        {"action": "replace", "kind": "Pod", "name": pod["metadata"]["name"]} for pod in outdated.values()
    ]


def _annotate_pvc_with_first_pod(kube: Kube, cluster: ClusterSpec, deleted_pod: Object) -> None:
    """Wait for the pod that replaces ``deleted_pod``, and annotate the PVC with the new pod's UID.

    The annotation shows that no earlier pod ran a server on the PVC. A later deployment may therefore still
    switch to another server profile.
    """
    for _attempt in poll_until_timeout(CONTROLLER_TIMEOUT_SECONDS, 0.2):
        describe_wait("The StatefulSet controller has not recreated the first member's pod yet.")
        pvcs = kube.list_objects("PersistentVolumeClaim", cluster.namespace).items
        pvc = next((pvc for pvc in pvcs if pvc["metadata"]["name"] == cluster.pvcs[0]), None)
        pod = (
            unused_volumes.find_pod_that_mounts_pvc(pvc, kube.list_objects("Pod", cluster.namespace).items)
            if pvc
            else None
        )
        if pvc is None:
            return
        if pod and pod["metadata"]["uid"] != deleted_pod["metadata"]["uid"]:
            with contextlib.suppress(Conflict):
                patch = unused_volumes.build_first_pod_annotation_patch(pvc, pod)
                kube.merge_patch("PersistentVolumeClaim", cluster.namespace, cluster.pvcs[0], patch)
                return


def check_statefulset_not_terminating(statefulset: Object | None) -> list[Refused]:
    """Return an error if the StatefulSet is being deleted; otherwise an empty list.

    Such a StatefulSet is waiting for its pods to be deleted or for a finalizer, so nothing is written to it.
    """
    if statefulset is None or not is_terminating(statefulset):
        return []
    meta = statefulset["metadata"]
    finalizers = ", ".join(meta.get("finalizers") or ()) or "none"
    text = f"StatefulSet {meta['name']} is being deleted (finalizers: {finalizers})."
    return [Refused("set_missing", text, "Wait until the StatefulSet is gone, then run the playbook again.")]


def _wait_for_update_revision(kube: Kube, cluster: ClusterSpec, skip_wait: bool) -> str:
    """Wait until the controller has observed the StatefulSet, then return the revision for new pods."""
    # Poll, because an account that may get a StatefulSet is not always allowed to watch it.
    for _attempt in poll_until_timeout(CONTROLLER_TIMEOUT_SECONDS, 0.1):
        describe_wait(f"The controller has not processed the change to StatefulSet {cluster.name} yet.")
        statefulset = kube.get("StatefulSet", cluster.name, cluster.namespace) or {"metadata": {}}
        status: Object = statefulset.get("status", {})
        if skip_wait or status.get("observedGeneration") == statefulset["metadata"].get("generation"):
            return str(status.get("updateRevision", ""))
    raise TimedOut(
        f"The StatefulSet controller did not process the change to StatefulSet {cluster.name} within"
        f" {CONTROLLER_TIMEOUT_SECONDS:.0f} s.",
        "Check that kube-controller-manager is running.",
    )


def check_orphaned_pods_match(cluster: ClusterSpec, facts: DeployFacts, sts_change: ObjectChange) -> None:
    """Check that the new StatefulSet has the pod template of the orphaned pods.

    The StatefulSet controller then adopts the pods without restarting them. With any other template, it would
    replace the pods one at a time and check only their readiness, not raft health.

    :raises Refused: the template or the number of members differs.
    """
    _check_orphaned_pod_count(cluster, facts)

    revisions = {
        revision["metadata"]["name"]: get_revision_template(revision)
        for revision in facts.controller_revisions
    }
    running_templates = []
    for pod in facts.orphaned_pods.values():
        labels = pod["metadata"].get("labels", {})
        running_templates.append(revisions.get(labels.get("controller-revision-hash", "")))

    desired_template = drop_empty_fields(sts_change.dry_run_result["spec"]["template"], NULL_VALUES)
    changed_paths: set[str] = set()
    for template in running_templates:
        changed_paths.update(
            iter_changed_paths("", drop_empty_fields(template or {}, NULL_VALUES), desired_template)
        )
    if not changed_paths:
        return

    fields = sorted(changed_paths)
    if None in running_templates:
        fields = ["unknown (the pods' ControllerRevision no longer exists)"]
    raise _build_orphaned_pods_error(cluster, facts, fields)


def _check_orphaned_pod_count(cluster: ClusterSpec, facts: DeployFacts) -> None:
    """Raise Refused if the new StatefulSet would add or remove members."""
    ordinals = set(facts.orphaned_pods)
    for name in facts.pvcs:
        ordinal = parse_pvc_ordinal(name, cluster.name, DEFAULT_PVC_TEMPLATE)
        if ordinal is not None:
            ordinals.add(ordinal)

    first = cluster.ordinals[0]
    member_count = max(ordinals) - first + 1
    if member_count != cluster.replicas:
        text = (
            f"The StatefulSet was deleted, and its remaining pods and PVCs show that it had {member_count}"
            f" members. This deployment requests {cluster.replicas} members instead."
        )
        raise Refused(
            "replicas_changed",
            text,
            f"Deploy with the existing number of members: ``pc_replicas={member_count}``.",
        )


def _build_orphaned_pods_error(cluster: ClusterSpec, facts: DeployFacts, fields: list[str]) -> Refused:
    image_by_pod = {
        pod["metadata"]["name"]: cluster.profile.find_container(pod["spec"])["image"]
        for _ordinal, pod in sorted(facts.orphaned_pods.items())
    }
    listing = ", ".join(f"{name} ({image})" for name, image in image_by_pod.items())
    text = (
        f"These pods run without a StatefulSet: {listing}. The new StatefulSet has a different pod template,"
        f" so it would restart them all. Fields that differ: {', '.join(fields[:MAX_FIELDS_SHOWN])}."
    )
    images = sorted(set(image_by_pod.values()))
    image_setting = f"``pc_image={shlex.quote(images[0])}``"
    advice = (
        f"Deploy with the image that the running pods use ({image_setting}) and with the variables that"
        " created those pods. Make your changes in a later run."
    )
    if len(images) > 1:
        advice = "The pods run different images, so no single StatefulSet can adopt them without a restart."
    return Refused(
        "members_orphaned",
        text,
        f"{advice} You can instead use ``robustmq.placement_center.destroy``, which keeps the PVCs, and"
        " then deploy again.",
    )


def is_scaled_in_with_volumes_intact(
    cluster: ClusterSpec, statefulset: Object | None, pvcs: Mapping[str, Object]
) -> bool:
    """Return whether the StatefulSet was scaled in while all member volumes still exist.

    Scaling it back up then does not change the raft membership.

    PVC annotations normally record the cluster's member count. Without that count, the result is False unless
    the StatefulSet is scaled to zero, because the stopped members may have left the cluster permanently.
    """
    replicas = statefulset["spec"].get("replicas", 1) if statefulset else cluster.replicas
    if replicas >= cluster.replicas:
        return False

    member_pvcs = [pvcs[name] for name in cluster.pvcs if name in pvcs]
    intact_pvcs = [pvc for pvc in member_pvcs if pvc["spec"].get("volumeName") and not is_terminating(pvc)]
    if len(intact_pvcs) < len(cluster.pvcs):
        return False

    annotations = [data_annotations.read_data_annotation(pvc) for pvc in intact_pvcs]
    recorded_counts = {annotation.members for annotation in annotations if annotation and annotation.members}
    if recorded_counts:
        return recorded_counts == {cluster.replicas}
    next_pvc_name = format_pvc_name(cluster.name, cluster.ordinals[-1] + 1)
    return not replicas and next_pvc_name not in pvcs


def build_error_for_update_while_scaled_in(cluster: ClusterSpec, change: ObjectChange) -> Refused:
    """Return the error for changing the pod template while the StatefulSet is scaled in.

    The change is rejected because the cluster's health cannot be checked while members are stopped.
    """
    current_spec = (change.current or {})["spec"]
    fields = sorted(
        iter_changed_paths("", current_spec["template"], change.dry_run_result["spec"]["template"])
    )
    text = (
        f"Cannot change the pod template while StatefulSet {cluster.name} is scaled down to"
        f" {current_spec['replicas']} of {cluster.replicas} members. Fields that differ:"
        f" {', '.join(fields[:MAX_FIELDS_SHOWN])}."
    )
    scale_command = (
        f"kubectl scale statefulset {cluster.name} -n {cluster.namespace} --replicas={cluster.replicas}"
    )
    return Refused(
        "template_changed",
        text,
        f"First scale the StatefulSet back up with ``{scale_command}``, then run the playbook again.",
    )


def restore_replica_count(ctx: ModuleContext, cluster: ClusterSpec) -> list[Object]:
    """Scale the StatefulSet back to its full number of members.

    Return the entry for the module's ``actions`` result.
    """
    if not ctx.check_mode:
        patch = {"spec": {"replicas": cluster.replicas}}
        ctx.kube.merge_patch("StatefulSet", cluster.namespace, cluster.name, patch)
    return [{"action": "scale", "kind": "StatefulSet", "name": cluster.name}]
