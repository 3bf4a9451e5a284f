# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out a volume expansion: resizes the PVCs, and recreates the StatefulSet with the new size."""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import dataclass, field, replace

from ..aliases import Log, Object
from ..cluster import evaluation, names
from ..cluster.observe import Observer
from ..cluster.raft import HealthLimits
from ..errors import Conflict, PcError, Refused, retry_on_conflict
from ..k8s.client import Kube, require_statefulset
from ..operation.reconcile import Iteration, Operation
from ..volumes.observe import StorageObserver
from ..wait import Waiter, describe_wait
from . import plan
from .decide import (
    Action,
    Done,
    ExpandHistory,
    ExpandOptions,
    ExpandState,
    RequestResize,
    decide,
    find_data_pvc_template,
    update_expansion_history,
)
from .plan import build_progress_lines

POLL_INTERVAL_SECONDS = 1.0


@dataclass
class VolumeExpansion(Operation[ExpandState]):
    """The operation that expands a cluster's PVCs, as run by the reconcile loop."""

    kube: Kube
    storage_observer: StorageObserver
    observer: Observer
    health_limits: HealthLimits
    options: ExpandOptions
    log: Log
    waiter: Waiter
    is_resumed: bool = False  # an earlier run has already changed something
    logged_phase_by_pvc: dict[str, str] = field(default_factory=dict)  # the phase that was last logged
    resize_requested_at: dict[str, float] = field(default_factory=dict)  # PVC name -> Unix time
    resize_seconds_by_pvc: dict[str, float] = field(default_factory=dict)  # from request to completion
    final_action_types = (Done,)
    poll_interval_seconds = POLL_INTERVAL_SECONDS

    def observe(self, previous: Iteration[ExpandState] | None) -> ExpandState:
        """Observe the PVCs and members, continuing the history of the previous iteration."""
        if previous is None:
            return self.observe_once(ExpandHistory(has_written=self.is_resumed), self.is_resumed)
        return self.observe_once(previous.state.history, previous.did_write)

    def observe_once(self, history: ExpandHistory, did_write: bool) -> ExpandState:
        """Observe the PVCs and members, and return a state that includes the updated history."""
        storage = self.storage_observer.observe()
        observation = self.observer.observe()
        health = evaluation.evaluate_health(observation, self.health_limits)
        state = ExpandState(storage, observation, health, history)
        return replace(state, history=update_expansion_history(history, state, self.options, did_write))

    def decide(self, state: ExpandState) -> Action:
        """Return the next action."""
        return decide(state, self.options)

    def format_progress_lines(self, state: ExpandState, action: Action) -> t.Iterable[str]:
        """Return a line for each PVC whose phase has changed, and record how long finished resizes took."""
        self.logged_phase_by_pvc, lines = build_progress_lines(
            self.logged_phase_by_pvc, state, self.options, action, self.resize_requested_at
        )
        for name, phase in self.logged_phase_by_pvc.items():
            if phase != "grown" or name not in self.resize_requested_at:
                continue
            resize_seconds = round(state.storage.observed_at - self.resize_requested_at[name], 1)
            self.resize_seconds_by_pvc.setdefault(name, resize_seconds)
        return lines

    def wait_for_next_iteration(self, iteration: Iteration[ExpandState]) -> Iteration[ExpandState]:
        """Sleep for one poll interval unless the iteration wrote something. A PVC's status changes slowly."""
        if not iteration.did_write:
            time.sleep(POLL_INTERVAL_SECONDS)
        return iteration

    def act(self, action: Action, state: ExpandState) -> bool:
        """Resize one PVC or recreate the StatefulSet.

        The write fails with a conflict if the object has changed since it was observed.
        """
        if isinstance(action, RequestResize):
            patch = {
                "metadata": {"resourceVersion": action.pvc.resource_version},
                "spec": {"resources": {"requests": {"storage": self.options.size}}},
            }
            self.kube.merge_patch("PersistentVolumeClaim", self.observer.namespace, action.pvc.name, patch)
            self.resize_requested_at[action.pvc.name] = state.storage.observed_at
        else:
            self._recreate_statefulset_if_unchanged(state)
        return True

    def _recreate_statefulset_if_unchanged(self, state: ExpandState) -> None:
        pvc_template = find_data_pvc_template(state.storage)
        statefulset = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        if (
            state.observation.sts is None
            or statefulset["metadata"]["resourceVersion"] != state.observation.sts.resource_version
        ):
            raise Conflict(f"StatefulSet {self.observer.name} has changed since it was last read.")
        try:
            recreate_statefulset(
                self.kube,
                statefulset,
                pvc_template.name if pvc_template else "",
                self.options.size,
                self.log,
                self.waiter,
            )
        except PcError as exc:
            exc.partial_result.setdefault("changed", True)
            raise


# The garbage collector must first remove the owner references from the pods, PVCs and ControllerRevisions.
DELETION_TIMEOUT_SECONDS = 120.0
DELETION_POLL_SECONDS = 0.2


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
    waiter.check()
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
