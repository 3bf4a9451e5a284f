# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops the source of a seed, keeps it from starting for a limited time, and makes the pods that follow."""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import names, views
from ..cluster.model import Member, Pod
from ..cluster.observe import Observer
from ..errors import Conflict, Refused, TimedOut, Unreachable
from ..k8s.client import Kube, require_statefulset
from ..k8s.lookups import list_object_events
from ..operation import pod_specs
from ..operation.stepwise import build_next_member_pod
from ..wait import poll_until_timeout
from .isolation import build_helper_pod
from .pending_pods import explain_pending_pod

POLL_SECONDS = 0.1
CHECK_INTERVAL_SECONDS = 1.0
SCHEDULING_WAIT_SECONDS = 2.0


@dataclass(frozen=True)
class PodBlocker:
    """Holds members of one cluster; ``ordinal`` is replaced, and ``patience`` is in seconds."""

    kube: Kube
    observer: Observer
    replaced_ordinal: int
    timeout_seconds: float

    def find_blocker_pod(self) -> Pod | None:
        """The pod that holds them."""
        live = self._read_pod(names.seed_blocker_pod_name(self.observer.name))
        ours = live is not None and names.is_seed_object(live, self.observer.name)
        return views.parse_pod(live, pod_specs.BLOCKER_CONTAINER_NAME) if live and ours else None

    def dry_run(self, source: Member) -> None:
        """:raises PcError: it could not be held, or not be given its pod again."""
        self._create_blocker_pod(source, 1, dry_run=True)
        self._dry_run_member_pod(source)

    def start_blocking(self, source: Member, seconds: int) -> Object:
        """The pod that holds the next pod of the source for so many seconds; it serves on so far.

        :raises PcError: it cannot be held, or not be given its pod again.
        """
        hold = self._create_blocker_pod(source, seconds)
        self._wait_until_node_accepts_pod(hold, seconds / 2)
        self._dry_run_member_pod(source)
        return hold

    def recreate_pod(self, ordinal: int, pod: Pod) -> None:
        """Delete a member's pod; back when the next one is there. :raises TimedOut: it does not end."""
        self._delete_pod(pod)
        self._ensure_pod_exists(ordinal)

    def _ensure_pod_exists(self, ordinal: int) -> None:
        """Not even a run that is given up leaves before a member has a pod: the controller may make none."""
        name = f"{self.observer.name}-{ordinal}"
        for _attempt in poll_until_timeout(self.timeout_seconds, POLL_SECONDS):
            with contextlib.suppress(Conflict, Unreachable):
                live = self._read_pod(name)
                if live is None:
                    self.create_member_pod(ordinal)
                if live is None or not names.is_pvc_terminating(live):
                    return
        raise TimedOut(
            f"pod {name} does not end, or is not made again", "look after its node; then run again"
        )

    def require_still_blocked(self, source: Member) -> None:
        """:raises Refused: it has a node again, so that what was read of its volume may have changed."""
        live = self._read_pod(t.cast(Pod, source.pod).name)
        if live is None or live["spec"].get("nodeName"):
            text = f"the hold of member {source.ordinal} has ended before its copy was made; it starts again"
            raise Refused("pause_exceeded", text)

    def build_still_blocked_check(self, source: Member) -> t.Callable[[], None]:
        """Return a check that raises once the source is no longer blocked. It reads at most once a second."""
        last_read = time.monotonic()

        def check() -> None:
            nonlocal last_read
            if time.monotonic() - last_read > CHECK_INTERVAL_SECONDS:
                last_read = time.monotonic()
                self.require_still_blocked(source)

        return check

    def stop_blocking(self, source: int) -> None:
        """Let whoever is held start."""
        hold = self.find_blocker_pod()
        if hold is None:
            return
        self._delete_pod(hold)
        self._ensure_pod_exists(source)

        # Some schedulers miss that a pod which kept others away is gone (kubernetes/kubernetes#134393).
        for _attempt in poll_until_timeout(SCHEDULING_WAIT_SECONDS, POLL_SECONDS):
            if not self._find_unscheduled_pods(source):
                return
        for ordinal, pod in self._find_unscheduled_pods(source).items():
            self.recreate_pod(ordinal, pod)

    def _find_unscheduled_pods(self, source: int) -> dict[int, Pod]:
        found = {}
        for ordinal in (source, self.replaced_ordinal):
            live = self._read_pod(f"{self.observer.name}-{ordinal}")
            if live and not live["spec"].get("nodeName"):
                found[ordinal] = views.parse_pod(live, self.observer.profile.container_name)
        return found

    def create_member_pod(self, ordinal: int) -> None:
        """:raises Conflict: the controller was first."""
        self.kube.create(self._build_member_pod(ordinal))

    def remove_fence(self) -> None:
        """That of the member which is replaced; its claim keeps it from starting by now."""
        name = self.observer.name
        if live := self._read_pod(names.fence_pod_name(name)):
            self.kube.delete(live)
        patch = {"metadata": {"annotations": {names.FENCED_ANNOTATION: None}}}
        self.kube.merge_patch("StatefulSet", self.observer.namespace, name, patch)

    def create_member_pvc(self) -> None:
        """That of the member which is replaced. :raises Conflict: the controller was first."""
        live = self._read_statefulset()
        (template,) = live["spec"]["volumeClaimTemplates"]
        name = names.format_pvc_name(self.observer.name, self.replaced_ordinal, template["metadata"]["name"])
        self.kube.create(pod_specs.build_member_pvc(live, template, {"name": name}))

    def _wait_until_node_accepts_pod(self, hold: Object, seconds: float) -> None:
        """Wait until its node counts its time, and has shown that it still gets the source's image."""
        name = hold["metadata"]["name"]
        for _attempt in poll_until_timeout(seconds, POLL_SECONDS):
            hold = self._read_pod(name) or hold
            if views.parse_pod(hold, pod_specs.BLOCKER_CONTAINER_NAME).problem_code == "pod_config":
                return

        events = list_object_events(self.kube, self.observer.namespace, hold["metadata"]["uid"])
        why = (
            explain_pending_pod(hold, pod_specs.BLOCKER_CONTAINER_NAME, events)
            or views.parse_pod(hold, pod_specs.BLOCKER_CONTAINER_NAME).message
            or "nobody says why"
        )
        raise Refused("pause_impossible", f"its node does not take pod {name}, so nobody is held: {why}")

    def _dry_run_member_pod(self, source: Member) -> None:
        with contextlib.suppress(Conflict):  # its name is taken, which is said once it was let in
            self.kube.create(self._build_member_pod(source.ordinal), dry_run=True)

    def _build_blocker_pod(self, source: Member, seconds: int) -> Object:
        live = self._read_statefulset()
        pod = t.cast(Pod, source.pod)
        held = (source.ordinal, self.replaced_ordinal)
        meta = {
            "name": names.seed_blocker_pod_name(self.observer.name),
            "labels": {names.SEED_LABEL: self.observer.name},
        }
        return build_helper_pod(
            live, meta, pod_specs.build_blocker_pod_spec(live, self.observer.profile, held, pod, seconds)
        )

    def _build_member_pod(self, ordinal: int) -> Object:
        return build_next_member_pod(self.kube, self._read_statefulset(), self.observer.profile, ordinal)

    def _create_blocker_pod(self, source: Member, seconds: int, dry_run: bool = False) -> Object:
        try:
            return self.kube.create(self._build_blocker_pod(source, seconds), dry_run)
        except Conflict as taken:
            if self.find_blocker_pod():
                raise
            text = f"the name of pod {names.seed_blocker_pod_name(self.observer.name)} is taken by somebody else's"
            raise Refused("pause_impossible", text) from taken

    def _read_statefulset(self) -> Object:
        return require_statefulset(self.kube, self.observer.namespace, self.observer.name)

    def _read_pod(self, name: str) -> Object | None:
        return self.kube.get("Pod", name, self.observer.namespace)

    def _delete_pod(self, pod: Pod) -> None:
        meta = {"name": pod.name, "namespace": self.observer.namespace, "uid": pod.uid}
        self.kube.delete({"kind": "Pod", "metadata": meta})
