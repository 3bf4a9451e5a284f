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
from .decide import Action, Ask, Done, Goal, Memory, State, chosen, decide, remember
from .plan import progress_lines

LOOK_SECONDS = 1.0


@dataclass
class Expansion(Operation[State]):
    """The growth of a cluster's claims, as ``reconcile`` carries it out."""

    kube: Kube
    storage: StorageObserver
    observer: Observer
    limits: HealthLimits
    options: Goal
    say: Log
    waiter: Waiter
    resumed: bool = False  # a run before this one has changed something
    phases: dict[str, str] = field(default_factory=dict)  # claim -> what was last said of it
    asked: dict[str, float] = field(default_factory=dict)  # claim -> Unix time at which it was asked to grow
    seconds: dict[str, float] = field(default_factory=dict)  # claim -> from being asked to having the size
    final_action_types = (Done,)
    poll_interval_seconds = LOOK_SECONDS

    def observe(self, before: Iteration[State] | None) -> State:
        """One look, judged and remembered."""
        if before is None:
            return self.look(Memory(wrote=self.resumed), self.resumed)
        return self.look(before.state.memory, before.did_write)

    def look(self, memory: Memory, wrote: bool) -> State:
        """One look after another that left ``memory``."""
        claims = self.storage.observe()
        seen = self.observer.observe()
        judged = evaluation.evaluate_health(seen, self.limits)
        state = State(claims, seen, judged, memory)
        return replace(state, memory=remember(memory, state, self.options, wrote))

    def decide(self, state: State) -> Action:
        """The next action."""
        return decide(state, self.options)

    def format_progress_lines(self, state: State, action: Action) -> t.Iterable[str]:
        """What is news of each claim."""
        self.phases, lines = progress_lines(self.phases, state, self.options, action, self.asked)
        for name, phase in self.phases.items():
            if phase != "grown" or name not in self.asked:
                continue
            took = round(state.claims.observed_at - self.asked[name], 1)
            self.seconds.setdefault(name, took)
        return lines

    def wait_for_next_iteration(self, done: Iteration[State]) -> Iteration[State]:
        """A claim tells of its growth by itself, slowly."""
        if not done.did_write:
            time.sleep(LOOK_SECONDS)
        return done

    def act(self, action: Action, state: State) -> bool:
        """One write, under the version that was observed."""
        if isinstance(action, Ask):
            patch = {
                "metadata": {"resourceVersion": action.claim.resource_version},
                "spec": {"resources": {"requests": {"storage": self.options.size}}},
            }
            self.kube.merge_patch("PersistentVolumeClaim", self.observer.namespace, action.claim.name, patch)
            self.asked[action.claim.name] = state.claims.observed_at
        else:
            self._recreate(state)
        return True

    def _recreate(self, state: State) -> None:
        template = chosen(state.claims)
        live = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        if state.seen.sts is None or live["metadata"]["resourceVersion"] != state.seen.sts.resource_version:
            raise Conflict("the StatefulSet was changed since it was looked at")
        try:
            recreate(
                self.kube, live, template.name if template else "", self.options.size, self.say, self.waiter
            )
        except PcError as exc:
            exc.partial_result.setdefault("changed", True)
            raise


LEAVE_SECONDS = 120.0  # the garbage collector takes the set's name from its pods, claims and revisions first
GONE_SECONDS = 0.2


def rehearse(kube: Kube, live: Object, template: str, size: str) -> None:
    """Would the API server let it be deleted and made? Asked before anything is changed.

    :raises PcError: it would not; the words are its own.
    """
    kube.create(plan.trial(plan.again(live, template, size)), dry_run=True)
    kube.delete({**live, "kind": "StatefulSet"}, dry_run=True)


def recreate(kube: Kube, live: Object, template: str, size: str, say: Log, waiter: Waiter) -> None:
    """Delete exactly this version, leaving its pods, and make it with larger claims.

    :raises Conflict: it was changed since it was read; nothing was done.
    """
    meta = live["metadata"]
    wanted = plan.again(live, template, size)
    doubt = _doubt(kube, wanted)
    if doubt:  # whoever had to finish it from the note could not
        raise Conflict(f"StatefulSet {meta['name']} cannot be made again yet: {doubt}")
    kube.apply(plan.note(live, wanted), force=True)
    say(f"{meta['name']}: deleted without its pods, to be made again with claims of {size}")
    kube.delete({**live, "kind": "StatefulSet"}, orphan=True)
    # An API server that is away for a moment is no reason to leave the members without a set.
    replace(waiter, timeout_seconds=LEAVE_SECONDS).retry(
        lambda: repair(kube, meta["namespace"], meta["name"], say, waiter)
    )


def pending(kube: Kube, namespace: str, name: str) -> Object | None:
    """The note of a set that is to be made again."""
    return kube.get("ConfigMap", names.recreate_config_map_name(name), namespace)


def repair(kube: Kube, namespace: str, name: str, say: Log, waiter: Waiter) -> bool:
    """Finish it from the note; True where the set was not there.

    :param waiter: stops the wait when another operation has the cluster: the old set may take minutes to go.
    """
    found = pending(kube, namespace, name)
    if found is None:
        return False
    uid, wanted, managers = plan.read(found)
    live = _once_gone(kube, namespace, name, uid, waiter)
    made = live is None
    waiter.check()
    if live is None:
        doubt = _doubt(kube, wanted)
        if doubt:
            text = f"ConfigMap {found['metadata']['name']} is not followed: {doubt}"
            raise Refused("recreate_pending", text, plan.REPAIR)
        with contextlib.suppress(Conflict):  # somebody was quicker
            kube.create(wanted)
            say(f"{name}: made again; its pods are its own as before")
        live = kube.get("StatefulSet", name, namespace)
    if live is not None and live["metadata"]["uid"] != uid and managers and plan.fresh(live):
        _give_back(kube, namespace, name, managers)
    kube.delete({**found, "kind": "ConfigMap"})
    return made


def _doubt(kube: Kube, wanted: Object) -> str:
    """Why this is not the set that the members have, or had."""
    namespace = wanted["metadata"]["namespace"]
    revisions = kube.list_objects("ControllerRevision", namespace).items
    return plan.doubts(wanted, revisions, kube.list_objects("Pod", namespace).items)


def _once_gone(kube: Kube, namespace: str, name: str, uid: str, waiter: Waiter) -> Object | None:
    """The set that is there, if it is not one that is just being deleted.

    :raises Refused: it does not go.
    """
    for _attempt in waiter.poll(GONE_SECONDS, LEAVE_SECONDS):
        live = kube.get("StatefulSet", name, namespace)
        if live is None or live["metadata"]["uid"] != uid or "deletionTimestamp" not in live["metadata"]:
            return live

    text = (
        f"StatefulSet {name} is being deleted and does not go; its pods run on, and ConfigMap {name}-recreate"
        " has what is to be made"
    )
    hint = "look after the controller manager, whose garbage collector lets it go; then run expand again"
    raise Refused("recreate_pending", text, hint)


def _give_back(kube: Kube, namespace: str, name: str, managers: list[Object]) -> None:
    def write() -> None:
        live = kube.get("StatefulSet", name, namespace)
        if live is not None:
            kube.merge_patch("StatefulSet", namespace, name, plan.given_back(live, managers))

    with contextlib.suppress(Conflict):
        retry_on_conflict(write, 10)  # the controller writes the status of a new set several times at first
