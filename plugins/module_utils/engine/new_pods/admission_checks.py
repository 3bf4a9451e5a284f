# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dry-run the objects that a plain server-side dry run cannot cover.

These are objects whose namespace does not exist yet, and the pods and PVCs that the StatefulSet controller
will create.
"""

from __future__ import annotations

import contextlib
import re
import typing as t
from collections.abc import Callable, Iterable, Iterator

from ...base.aliases import Object
from ...base.errors import Conflict, Forbidden, InvalidObject, PcError, end_sentence
from ...base.run_guard import cleaning_up
from ...base.wait import poll_until_timeout
from ...cluster.volumes import member_pvcs
from ...k8s.client import Kube
from ...render.changes import ObjectChange
from ...render.pod_specs import build_owner_reference
from ...render.settings import MAX_CLUSTER_NAME_LENGTH

# Policy denials. They can depend on the namespace, so a denial in one namespace says nothing about another.
POLICY_DENIAL_PATTERN = re.compile(r"denied|admission webhook|\bis forbidden: ")
# Errors that affect only the dry run: a webhook that does not support dry runs, and a default ServiceAccount
# that Kubernetes has not created yet.
DRY_RUN_UNSUPPORTED_PATTERN = re.compile(r"does not support dry.?run", re.IGNORECASE)
MISSING_SERVICE_ACCOUNT_PATTERN = re.compile(r"service ?account .*not found", re.IGNORECASE)
# Kind -> label selector of the objects which show that a namespace is in use. ConfigMaps need a selector
# because Kubernetes creates some in every namespace.
NAMESPACE_IN_USE_SELECTORS = {"ConfigMap": "app=robustmq", "PersistentVolumeClaim": "", "Pod": ""}
QUOTA_EXCEEDED_TEXT = "exceeded quota"  # a quota counts a member for as long as its pod runs
SERVICE_ACCOUNT_TIMEOUT_SECONDS = 5.0
POLL_SECONDS = 0.1


def dry_run_before_namespace_exists(kube: Kube, obj: Object) -> ObjectChange:
    """Validate an object whose namespace does not exist yet.

    The object is validated by a dry run in the ``default`` namespace. Policy denials there are ignored.

    :raises InvalidObject: the API server rejects the object.
    """
    kind = obj["kind"]
    if kind != "Secret":  # never send a Secret's data to another namespace
        try:
            kube.apply(build_copy_for_default_namespace(obj), dry_run=True, force=True)
        except Forbidden:
            pass  # the dry run is repeated after the namespace is created
        except InvalidObject as exc:
            if not POLICY_DENIAL_PATTERN.search(str(exc)):
                raise
    return ObjectChange(obj, None, obj)


def create_namespace_and_dry_run_objects(
    kube: Kube, changes: list[ObjectChange], dry_run: Callable[[list[Object]], list[ObjectChange]]
) -> list[ObjectChange]:
    """Create the planned namespace, dry-run all objects in it, and return the updated changes.

    This must happen before anything else is written. If the dry run fails, the namespace is deleted again.

    :raises PcError: the dry run failed.
    """
    namespace_change = next((change for change in changes if change.desired["kind"] == "Namespace"), None)
    if namespace_change is None or namespace_change.current is not None:
        return changes
    created = None
    with contextlib.suppress(Conflict):  # another client created it first, so it must not be deleted
        created = kube.create(namespace_change.desired)

    namespaced_objects = [change.desired for change in changes if "namespace" in change.desired["metadata"]]
    try:
        checked_changes = dry_run(namespaced_objects)
        check_pod_and_pvc_admission(kube, checked_changes)
    except PcError as exc:
        if created is not None:
            _delete_namespace_if_unused(kube, created, exc)
        raise
    return [change for change in changes if "namespace" not in change.desired["metadata"]] + checked_changes


@cleaning_up()
def _delete_namespace_if_unused(kube: Kube, namespace: Object, error: PcError) -> None:
    """Delete a namespace that this run created, unless another deployment has started to use it.

    If the namespace is not deleted, the reason is appended to ``error``.
    """
    name = namespace["metadata"]["name"]
    prefix = (
        f"{end_sentence(str(error))} Namespace {name} was created for this deployment and was not deleted"
    )
    try:
        if any(
            kube.list_objects(kind, name, selector).items
            for kind, selector in NAMESPACE_IN_USE_SELECTORS.items()
        ):
            error.args = (f"{prefix}: another workload now uses it.",)
        else:
            kube.delete({**namespace, "kind": "Namespace"})
    except PcError as exc:
        error.args = (f"{prefix}: {exc}",)


def build_copy_for_default_namespace(obj: Object) -> Object:
    """Return a renamed copy of the object for a dry run in the ``default`` namespace, which always exists."""
    suffix = "-rehearsal"
    name = obj["metadata"]["name"][: MAX_CLUSTER_NAME_LENGTH - len(suffix)] + suffix
    return {**obj, "metadata": {**obj["metadata"], "name": name, "namespace": "default"}}


class PodAdmission(t.NamedTuple):
    """The API server's answer to a dry run of a StatefulSet's pod. All fields are empty if it gives none."""

    pod: Object | None = None  # with the changes that admission makes
    error: str = ""  # why the real pod would be rejected too
    quota_error: str = ""  # proves nothing by itself, because the dry run adds a pod and replaces none


def dry_run_pod(kube: Kube, statefulset: Object) -> PodAdmission:
    """Return how the API server would treat a new pod of this StatefulSet.

    Typical causes of an error are a new admission policy, or a deleted ServiceAccount or PriorityClass.
    """
    pod = build_dry_run_pod(statefulset)
    try:
        return PodAdmission(kube.create(pod, dry_run=True))
    except InvalidObject as exc:
        if QUOTA_EXCEEDED_TEXT in str(exc):
            return PodAdmission(quota_error=str(exc))
        return PodAdmission(error="" if DRY_RUN_UNSUPPORTED_PATTERN.search(str(exc)) else str(exc))


def _is_error_specific_to_dry_run(message: str, already_in_quota: bool) -> bool:
    """Return whether this error affects only the dry run and not the real request.

    :param already_in_quota: the real object exists and already counts against the ResourceQuota. A quota
        error then arises only because the dry run adds a second object.
    """
    return bool(DRY_RUN_UNSUPPORTED_PATTERN.search(message)) or (
        already_in_quota and QUOTA_EXCEEDED_TEXT in message
    )


def build_dry_run_pod(statefulset: Object) -> Object:
    """Return a pod as the StatefulSet controller would create it, but with a generated name."""
    template, meta = statefulset["spec"]["template"], statefulset["metadata"]
    volumes = list(template["spec"].get("volumes") or [])
    for pvc_template in statefulset["spec"].get("volumeClaimTemplates") or []:
        name = pvc_template["metadata"]["name"]
        volumes.append({"name": name, "persistentVolumeClaim": {"claimName": f"{name}-{meta['name']}"}})
    pod_metadata: Object = {"generateName": f"{meta['name']}-rehearsal-", "namespace": meta["namespace"]}
    if "uid" in meta:  # the owner reference identifies the pod as a member
        pod_metadata["ownerReferences"] = [{**build_owner_reference(statefulset), "controller": True}]
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {**(template.get("metadata") or {}), **pod_metadata},
        "spec": {**template["spec"], "volumes": volumes},
    }


def build_dry_run_pvcs(statefulset: Object) -> Iterator[Object]:
    """Yield PVCs as the StatefulSet controller would create them, but with generated names."""
    for pvc_template in statefulset["spec"].get("volumeClaimTemplates") or []:
        yield member_pvcs.fill_in_template(
            statefulset, pvc_template, generateName=f"{pvc_template['metadata']['name']}-rehearsal-"
        )


def check_pod_and_pvc_admission(
    kube: Kube, changes: Iterable[ObjectChange], already_in_quota: bool = False
) -> None:
    """Check by dry run that the API server admits a pod and the PVCs of a new StatefulSet.

    The controller creates these objects, so a rejection would otherwise appear only in its Events.

    :param already_in_quota: some pods or PVCs are reused, and the ResourceQuota already counts them.
    :raises InvalidObject: an admission policy, a quota, a LimitRange or a missing class causes a rejection.
    """
    sts_changes = [change for change in changes if change.desired["kind"] == "StatefulSet"]
    new_sts = next((change.dry_run_result for change in sts_changes if change.current is None), None)
    if new_sts is None:
        return
    for obj in (build_dry_run_pod(new_sts), *build_dry_run_pvcs(new_sts)):
        _dry_run_create(kube, obj, already_in_quota)


def _dry_run_create(kube: Kube, obj: Object, already_in_quota: bool) -> None:
    for _attempt in poll_until_timeout(SERVICE_ACCOUNT_TIMEOUT_SECONDS, POLL_SECONDS):
        try:
            kube.create(obj, dry_run=True)
        except InvalidObject as exc:
            message = str(exc)
            if _is_error_specific_to_dry_run(message, already_in_quota):
                return
            if not MISSING_SERVICE_ACCOUNT_PATTERN.search(message):
                raise
        else:
            return
