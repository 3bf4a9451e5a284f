# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out the growth of volumes; makes the StatefulSet anew where its template must change."""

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
from ..wait import Waiter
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
    update_history,
)
from .plan import build_progress_lines

POLL_INTERVAL_SECONDS = 1.0


@dataclass
class VolumeExpansion(Operation[ExpandState]):
    """The growth of a cluster's claims, as ``reconcile`` carries it out."""

    kube: Kube
    storage_observer: StorageObserver
    observer: Observer
    health_limits: HealthLimits
    options: ExpandOptions
    log: Log
    waiter: Waiter
    is_resumed: bool = False  # a run before this one has changed something
    logged_phase_by_pvc: dict[str, str] = field(default_factory=dict)  # claim -> what was last said of it
    resize_requested_at: dict[str, float] = field(
        default_factory=dict
    )  # claim -> Unix time at which it was asked to grow
    resize_seconds_by_pvc: dict[str, float] = field(
        default_factory=dict
    )  # claim -> from being asked to having the size
    final_action_types = (Done,)
    poll_interval_seconds = POLL_INTERVAL_SECONDS

    def observe(self, before: Iteration[ExpandState] | None) -> ExpandState:
        """One look, judged and remembered."""
        if before is None:
            return self.observe_once(ExpandHistory(has_written=self.is_resumed), self.is_resumed)
        return self.observe_once(before.state.history, before.did_write)

    def observe_once(self, memory: ExpandHistory, wrote: bool) -> ExpandState:
        """One look after another that left ``memory``."""
        claims = self.storage_observer.observe()
        seen = self.observer.observe()
        judged = evaluation.evaluate_health(seen, self.health_limits)
        state = ExpandState(claims, seen, judged, memory)
        return replace(state, history=update_history(memory, state, self.options, wrote))

    def decide(self, state: ExpandState) -> Action:
        """The next action."""
        return decide(state, self.options)

    def format_progress_lines(self, state: ExpandState, action: Action) -> t.Iterable[str]:
        """What is news of each claim."""
        self.logged_phase_by_pvc, lines = build_progress_lines(
            self.logged_phase_by_pvc, state, self.options, action, self.resize_requested_at
        )
        for name, phase in self.logged_phase_by_pvc.items():
            if phase != "grown" or name not in self.resize_requested_at:
                continue
            took = round(state.storage.observed_at - self.resize_requested_at[name], 1)
            self.resize_seconds_by_pvc.setdefault(name, took)
        return lines

    def wait_for_next_iteration(self, done: Iteration[ExpandState]) -> Iteration[ExpandState]:
        """A claim tells of its growth by itself, slowly."""
        if not done.did_write:
            time.sleep(POLL_INTERVAL_SECONDS)
        return done

    def act(self, action: Action, state: ExpandState) -> bool:
        """One write, under the version that was observed."""
        if isinstance(action, RequestResize):
            patch = {
                "metadata": {"resourceVersion": action.pvc.resource_version},
                "spec": {"resources": {"requests": {"storage": self.options.size}}},
            }
            self.kube.merge_patch("PersistentVolumeClaim", self.observer.namespace, action.pvc.name, patch)
            self.resize_requested_at[action.pvc.name] = state.storage.observed_at
        else:
            self._recreate_if_unchanged(state)
        return True

    def _recreate_if_unchanged(self, state: ExpandState) -> None:
        template = find_data_pvc_template(state.storage)
        live = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        if (
            state.observation.sts is None
            or live["metadata"]["resourceVersion"] != state.observation.sts.resource_version
        ):
            raise Conflict("the StatefulSet was changed since it was looked at")
        try:
            recreate_statefulset(
                self.kube, live, template.name if template else "", self.options.size, self.log, self.waiter
            )
        except PcError as exc:
            exc.partial_result.setdefault("changed", True)
            raise


DELETION_TIMEOUT_SECONDS = (
    120.0  # the garbage collector takes the set's name from its pods, claims and revisions first
)
DELETION_POLL_SECONDS = 0.2


def dry_run_recreation(kube: Kube, live: Object, template: str, size: str) -> None:
    """Would the API server let it be deleted and made? Asked before anything is changed.

    :raises PcError: it would not; the words are its own.
    """
    kube.create(
        plan.build_dry_run_statefulset(plan.build_resized_statefulset(live, template, size)), dry_run=True
    )
    kube.delete({**live, "kind": "StatefulSet"}, dry_run=True)


def recreate_statefulset(
    kube: Kube, live: Object, template: str, size: str, say: Log, waiter: Waiter
) -> None:
    """Delete exactly this version, leaving its pods, and make it with larger claims.

    :raises Conflict: it was changed since it was read; nothing was done.
    """
    meta = live["metadata"]
    wanted = plan.build_resized_statefulset(live, template, size)
    doubt = _check_saved_statefulset(kube, wanted)
    if doubt:  # whoever had to finish it from the note could not
        raise Conflict(f"StatefulSet {meta['name']} cannot be made again yet: {doubt}")
    kube.apply(plan.build_recreation_configmap(live, wanted), force=True)
    say(f"{meta['name']}: deleted without its pods, to be made again with claims of {size}")
    kube.delete({**live, "kind": "StatefulSet"}, orphan=True)
    # An API server that is away for a moment is no reason to leave the members without a set.
    replace(waiter, timeout_seconds=DELETION_TIMEOUT_SECONDS).retry(
        lambda: finish_recreation(kube, meta["namespace"], meta["name"], say, waiter)
    )


def find_recreation_configmap(kube: Kube, namespace: str, name: str) -> Object | None:
    """The note of a set that is to be made again."""
    return kube.get("ConfigMap", names.recreate_config_map_name(name), namespace)


def finish_recreation(kube: Kube, namespace: str, name: str, say: Log, waiter: Waiter) -> bool:
    """Finish it from the note; True where the set was not there.

    :param waiter: stops the wait when another operation has the cluster: the old set may take minutes to go.
    """
    found = find_recreation_configmap(kube, namespace, name)
    if found is None:
        return False
    uid, wanted, managers = plan.parse_recreation_configmap(found)
    live = _wait_for_statefulset_deletion(kube, namespace, name, uid, waiter)
    made = live is None
    waiter.check()
    if live is None:
        doubt = _check_saved_statefulset(kube, wanted)
        if doubt:
            text = f"ConfigMap {found['metadata']['name']} is not followed: {doubt}"
            raise Refused("recreate_pending", text, plan.INVALID_CONFIGMAP_HINT)
        with contextlib.suppress(Conflict):  # somebody was quicker
            kube.create(wanted)
            say(f"{name}: made again; its pods are its own as before")
        live = kube.get("StatefulSet", name, namespace)
    if live is not None and live["metadata"]["uid"] != uid and managers and plan.is_newly_recreated(live):
        _restore_field_managers(kube, namespace, name, managers)
    kube.delete({**found, "kind": "ConfigMap"})
    return made


def _check_saved_statefulset(kube: Kube, wanted: Object) -> str:
    """Why this is not the set that the members have, or had."""
    namespace = wanted["metadata"]["namespace"]
    revisions = kube.list_objects("ControllerRevision", namespace).items
    return plan.describe_statefulset_mismatch(wanted, revisions, kube.list_objects("Pod", namespace).items)


def _wait_for_statefulset_deletion(
    kube: Kube, namespace: str, name: str, uid: str, waiter: Waiter
) -> Object | None:
    """The set that is there, if it is not one that is just being deleted.

    :raises Refused: it does not go.
    """
    for _attempt in waiter.poll(DELETION_POLL_SECONDS, DELETION_TIMEOUT_SECONDS):
        live = kube.get("StatefulSet", name, namespace)
        if live is None or live["metadata"]["uid"] != uid or "deletionTimestamp" not in live["metadata"]:
            return live

    text = (
        f"StatefulSet {name} is being deleted and does not go; its pods run on, and ConfigMap {name}-recreate"
        " has what is to be made"
    )
    hint = "look after the controller manager, whose garbage collector lets it go; then run expand again"
    raise Refused("recreate_pending", text, hint)


def _restore_field_managers(kube: Kube, namespace: str, name: str, managers: list[Object]) -> None:
    def write() -> None:
        live = kube.get("StatefulSet", name, namespace)
        if live is not None:
            kube.merge_patch("StatefulSet", namespace, name, plan.build_managed_fields_patch(live, managers))

    with contextlib.suppress(Conflict):
        retry_on_conflict(write, 10)  # the controller writes the status of a new set several times at first
