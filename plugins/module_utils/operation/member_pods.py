# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes to the members' pods: deletes and creates them, and permits a start on an empty volume."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import dataclass

from ..cluster import views
from ..cluster.model import Pod
from ..cluster.observe import Observer
from ..cluster.volume_guard import PERMIT_ANNOTATION
from ..errors import Conflict, PcError, TimedOut, Unreachable
from ..k8s.client import Kube, require_statefulset
from ..wait import describe_wait, poll_until_timeout
from .empty_start import GrantPermit, PermitAction, RecreateBlockedPod
from .stepwise import build_member_pod_at_expected_revision

POLL_SECONDS = 0.1
SCHEDULING_WAIT_SECONDS = 1.0


def change_permit(kube: Kube, namespace: str, action: PermitAction) -> None:
    """Carry out the action on exactly the observed pod.

    :raises Conflict: that pod is gone.
    """
    metadata = {"name": action.pod.name, "namespace": namespace, "uid": action.pod.uid}
    if isinstance(action, RecreateBlockedPod):
        kube.delete({"kind": "Pod", "metadata": metadata})
        return
    annotations = {PERMIT_ANNOTATION: "true" if isinstance(action, GrantPermit) else ""}
    patch = {"metadata": metadata | {"annotations": annotations}}
    try:
        kube.merge_patch("Pod", namespace, action.pod.name, patch)
    except PcError as error:  # the API server reports another UID as an invalid change
        current = kube.get("Pod", action.pod.name, namespace)
        if current and current["metadata"]["uid"] == action.pod.uid:
            raise
        raise Conflict(f"Pod {action.pod.name} has been deleted.") from error


@dataclass(frozen=True)
class MemberPods:
    """Does the StatefulSet controller's work, which creates no pod while a lower ordinal is not Ready.

    The waits continue even if the run is aborted, because a stopped member must start again.
    """

    kube: Kube
    observer: Observer
    timeout_seconds: float

    def read(self, ordinal: int) -> Pod | None:
        """Return a member's pod, or None if it has none."""
        pod = self.kube.get("Pod", f"{self.observer.name}-{ordinal}", self.observer.namespace)
        return views.parse_pod(pod, self.observer.profile.container_name) if pod else None

    def delete(self, pod: Pod) -> None:
        """Delete a pod, unless it has been replaced."""
        metadata = {"name": pod.name, "namespace": self.observer.namespace, "uid": pod.uid}
        self.kube.delete({"kind": "Pod", "metadata": metadata})

    def create(self, ordinal: int, dry_run: bool = False) -> None:
        """Create a member's pod.

        :raises Conflict: the pod exists.
        """
        statefulset = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        pod = build_member_pod_at_expected_revision(self.kube, statefulset, self.observer.profile, ordinal)
        self.kube.create(pod, dry_run)

    def dry_run(self, ordinal: int) -> None:
        """Raise an error if the API server would reject the next pod of a running member."""
        with contextlib.suppress(Conflict):  # the name conflict is reported only after admission
            self.create(ordinal, dry_run=True)

    def recreate(self, ordinal: int, pod: Pod) -> None:
        """Delete a member's pod and wait until its replacement exists."""
        self.delete(pod)
        self.ensure_exists(ordinal)

    def ensure_exists(self, ordinal: int) -> None:
        """Wait until the member has a pod that is not terminating, and create the pod if needed.

        :raises TimedOut: the old pod does not terminate.
        """
        name = f"{self.observer.name}-{ordinal}"
        for _attempt in poll_until_timeout(self.timeout_seconds, POLL_SECONDS):
            describe_wait(f"Pod {name} has not been replaced yet.")
            with contextlib.suppress(Conflict, Unreachable):
                pod = self.read(ordinal)
                if pod is None:
                    self.create(ordinal)
                if pod is None or not pod.terminating:
                    return
        raise TimedOut(
            f"Timed out waiting for pod {name} to terminate and be recreated.",
            "Check the pod's node, then run the playbook again.",
        )

    def start_unblocked(self, stopped: int, also_blocked: t.Sequence[int] = ()) -> None:
        """Get members scheduled after the helper pod that blocked them was deleted.

        Some schedulers do not notice that a pod with anti-affinity is gone (kubernetes/kubernetes#134393).
        """
        self.ensure_exists(stopped)
        unscheduled: dict[int, Pod] = {}
        for _attempt in poll_until_timeout(SCHEDULING_WAIT_SECONDS, POLL_SECONDS):
            pods = {ordinal: self.read(ordinal) for ordinal in (stopped, *also_blocked)}
            unscheduled = {ordinal: pod for ordinal, pod in pods.items() if pod and not pod.node}
            if not unscheduled:
                return
        for ordinal, pod in unscheduled.items():
            self.recreate(ordinal, pod)
