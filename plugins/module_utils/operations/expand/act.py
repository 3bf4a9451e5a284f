# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out a volume expansion: resizes the PVCs, and recreates the StatefulSet with the new size."""

from __future__ import annotations

import contextlib
from dataclasses import replace

from ...base.aliases import Log, Object
from ...base.errors import Conflict, Refused, report_changed_on_error, retry_on_conflict
from ...base.wait import Waiter, describe_wait
from ...cluster import names
from ...engine.context import ModuleContext
from ...k8s.client import Kube, require_statefulset
from . import plan
from .decide import (
    Action,
    ExpandState,
    RequestResize,
    find_data_pvc_template,
)

# The garbage collector must first remove the owner references from the pods, PVCs and ControllerRevisions.
DELETION_TIMEOUT_SECONDS = 120.0
DELETION_POLL_SECONDS = 0.2


def apply_action(ctx: ModuleContext, action: Action, state: ExpandState, size: str) -> None:
    """Resize one PVC or recreate the StatefulSet.

    :raises Conflict: the object has changed since it was observed.
    """
    if isinstance(action, RequestResize):
        patch = {
            "metadata": {"resourceVersion": action.pvc.resource_version},
            "spec": {"resources": {"requests": {"storage": size}}},
        }
        ctx.kube.merge_patch("PersistentVolumeClaim", ctx.namespace, action.pvc.name, patch)
        return

    pvc_template, sts = find_data_pvc_template(state.storage), state.observation.sts
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    if sts is None or statefulset["metadata"]["resourceVersion"] != sts.resource_version:
        raise Conflict(f"StatefulSet {ctx.name} has changed since it was last read.")
    with report_changed_on_error(changed=True):
        template_name = pvc_template.name if pvc_template else ""
        recreate_statefulset(ctx.kube, statefulset, template_name, size, ctx.log, ctx.waiter)


def dry_run_statefulset_recreation(kube: Kube, statefulset: Object, template_name: str, size: str) -> None:
    """Dry-run the deletion and recreation of the StatefulSet, before anything is changed.

    :raises PcError: the API server would reject one of the two requests.
    """
    kube.create(
        plan.rename_statefulset_for_dry_run(
            plan.build_statefulset_with_new_pvc_size(statefulset, template_name, size)
        ),
        dry_run=True,
    )
    kube.delete({**statefulset, "kind": "StatefulSet"}, dry_run=True)


def recreate_statefulset(
    kube: Kube, statefulset: Object, template_name: str, size: str, log: Log, waiter: Waiter
) -> None:
    """Delete the StatefulSet without deleting its pods, and recreate it with the new PVC size.

    :raises Conflict: the StatefulSet has changed since it was read. Nothing was done.
    """
    metadata = statefulset["metadata"]
    desired = plan.build_statefulset_with_new_pvc_size(statefulset, template_name, size)
    mismatch = _find_mismatch_with_running_cluster(kube, desired)
    if mismatch:  # a later run could not finish the recreation from the ConfigMap
        raise Conflict(f"Cannot recreate StatefulSet {metadata['name']} yet: {mismatch}.")
    kube.apply(plan.build_recreation_configmap(statefulset, desired), force=True)
    log(f"deleting StatefulSet {metadata['name']} to recreate it with {size} PVCs; its pods keep running")
    kube.delete({**statefulset, "kind": "StatefulSet"}, orphan=True)
    # Retry, so that a brief API server outage does not leave the members without a StatefulSet.
    replace(waiter, timeout_seconds=DELETION_TIMEOUT_SECONDS).retry(
        lambda: finish_statefulset_recreation(kube, metadata["namespace"], metadata["name"], log, waiter)
    )


def find_recreation_configmap(kube: Kube, namespace: str, name: str) -> Object | None:
    """Return the ConfigMap that stores the StatefulSet's definition while the StatefulSet is recreated.

    Return None if that ConfigMap does not exist.
    """
    return kube.get("ConfigMap", names.get_recreation_state_config_map_name(name), namespace)


def finish_statefulset_recreation(kube: Kube, namespace: str, name: str, log: Log, waiter: Waiter) -> bool:
    """Finish recreating the StatefulSet from the definition that was saved in a ConfigMap.

    Return True if the StatefulSet was missing and had to be created.

    :param waiter: used to wait for the deletion of the old StatefulSet, which can take minutes. It aborts the
        wait if another operation takes over the cluster.
    """
    configmap = find_recreation_configmap(kube, namespace, name)
    if configmap is None:
        return False
    old_uid, desired, managers = plan.parse_recreation_configmap(configmap)
    statefulset = _wait_for_statefulset_deletion(kube, namespace, name, old_uid, waiter)
    was_missing = statefulset is None
    if statefulset is None:
        mismatch = _find_mismatch_with_running_cluster(kube, desired)
        if mismatch:
            text = (
                f"Cannot recreate StatefulSet {name} from the definition in ConfigMap"
                f" {configmap['metadata']['name']}: {mismatch}."
            )
            raise Refused("recreate_pending", text, plan.INVALID_CONFIGMAP_HINT)
        with contextlib.suppress(Conflict):  # another client has already created it
            kube.create(desired)
            log(f"recreated StatefulSet {name}; it adopts its existing pods")
        statefulset = kube.get("StatefulSet", name, namespace)
    if (
        statefulset is not None
        and statefulset["metadata"]["uid"] != old_uid
        and managers
        and plan.needs_managed_fields_restored(statefulset)
    ):
        _restore_field_managers(kube, namespace, name, managers)
    kube.delete({**configmap, "kind": "ConfigMap"})
    return was_missing


def _find_mismatch_with_running_cluster(kube: Kube, desired: Object) -> str:
    """Compare a StatefulSet definition with the cluster's newest ControllerRevision and its pods.

    Return a description of the first mismatch, or an empty string if the definition matches.
    """
    namespace = desired["metadata"]["namespace"]
    revisions = kube.list_objects("ControllerRevision", namespace).items
    return plan.describe_statefulset_mismatch(desired, revisions, kube.list_objects("Pod", namespace).items)


def _wait_for_statefulset_deletion(
    kube: Kube, namespace: str, name: str, uid: str, waiter: Waiter
) -> Object | None:
    """Wait while the StatefulSet with this UID is terminating. Return the current StatefulSet, or None.

    :raises Refused: the deletion does not finish in time.
    """
    for _attempt in waiter.poll(DELETION_POLL_SECONDS, DELETION_TIMEOUT_SECONDS):
        describe_wait(f"StatefulSet {name} is still being deleted.")
        statefulset = kube.get("StatefulSet", name, namespace)
        if (
            statefulset is None
            or statefulset["metadata"]["uid"] != uid
            or "deletionTimestamp" not in statefulset["metadata"]
        ):
            return statefulset

    text = (
        f"Timed out waiting for StatefulSet {name} to be deleted. Its pods are still running, and ConfigMap"
        f" {name}-recreate contains the definition from which to recreate it."
    )
    hint = (
        "Check kube-controller-manager, whose garbage collector must finish the deletion. Then run the"
        " ``expand`` playbook again."
    )
    raise Refused("recreate_pending", text, hint)


def _restore_field_managers(kube: Kube, namespace: str, name: str, managers: list[Object]) -> None:
    def patch_managed_fields() -> None:
        statefulset = kube.get("StatefulSet", name, namespace)
        if statefulset is not None:
            kube.merge_patch(
                "StatefulSet", namespace, name, plan.build_managed_fields_patch(statefulset, managers)
            )

    with contextlib.suppress(Conflict):
        # The controller updates a new StatefulSet's status several times.
        retry_on_conflict(patch_managed_fields, 10)
