# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops the source member of a seed, blocks its restart for a limited time, and recreates member pods."""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import names, views
from ..cluster.model import Member, Pod
from ..cluster.observe import Observer
from ..errors import Conflict, Refused, TimedOut, Unreachable, end_sentence
from ..k8s.client import Kube, require_statefulset
from ..k8s.lookups import list_object_events
from ..operation import pod_specs
from ..operation.stepwise import build_member_pod_at_expected_revision
from ..wait import describe_wait, poll_until_timeout
from .isolation import build_helper_pod
from .pending_pods import explain_pending_pod

POLL_SECONDS = 0.1
CHECK_INTERVAL_SECONDS = 1.0
SCHEDULING_WAIT_SECONDS = 2.0


@dataclass(frozen=True)
class PodSchedulingBlocker:
    """Keeps two members stopped during a volume copy: the source of the copy and the member being replaced.

    It creates a blocker pod, whose anti-affinity prevents new pods of both members from being scheduled.
    """

    kube: Kube
    observer: Observer
    replaced_ordinal: int
    timeout_seconds: float

    def find_blocker_pod(self) -> Pod | None:
        """Return the blocker pod, or None if it does not exist or this collection did not create it."""
        pod = self._read_pod(names.get_clone_blocker_pod_name(self.observer.name))
        is_own_pod = pod is not None and names.is_volume_clone_object(pod, self.observer.name)
        return views.parse_pod(pod, pod_specs.BLOCKER_CONTAINER_NAME) if pod and is_own_pod else None

    def dry_run(self, source: Member) -> None:
        """Check with a server-side dry run that the blocker pod and the source member's pod can be created.

        :raises PcError: one of the two pods would be rejected.
        """
        self._create_blocker_pod(source, 1, dry_run=True)
        self._dry_run_member_pod(source)

    def block_pod_scheduling(self, source: Member, seconds: int) -> Object:
        """Create and return a blocker pod that keeps a new pod of the source member from being scheduled.

        The block lasts for ``seconds``. The source member's current pod is not affected and keeps serving.

        :raises PcError: the source cannot be blocked, or its pod could not be recreated afterwards.
        """
        blocker_pod = self._create_blocker_pod(source, seconds)
        self._wait_until_node_accepts_pod(blocker_pod, seconds / 2)
        self._dry_run_member_pod(source)
        return blocker_pod

    def recreate_pod(self, ordinal: int, pod: Pod) -> None:
        """Delete a member's pod and wait until its replacement exists.

        :raises TimedOut: the old pod does not terminate.
        """
        self._delete_pod(pod)
        self._ensure_pod_exists(ordinal)

    def _ensure_pod_exists(self, ordinal: int) -> None:
        """Wait until the member has a pod that is not terminating, and create the pod if needed.

        This wait continues even if the run is aborted, because the StatefulSet controller might not create
        the pod.
        """
        name = f"{self.observer.name}-{ordinal}"
        for _attempt in poll_until_timeout(self.timeout_seconds, POLL_SECONDS):
            describe_wait(f"Pod {name} has not been replaced yet.")
            with contextlib.suppress(Conflict, Unreachable):
                pod = self._read_pod(name)
                if pod is None:
                    self.create_member_pod(ordinal)
                if pod is None or not names.is_terminating(pod):
                    return
        raise TimedOut(
            f"Timed out waiting for pod {name} to terminate and be recreated.",
            "Check the pod's node, then run the playbook again.",
        )

    def require_source_still_stopped(self, source: Member) -> None:
        """Check that the source member is still stopped: its pod must exist and must not be scheduled yet.

        :raises Refused: the block has ended, so the volume may have changed while it was being read.
        """
        pod = self._read_pod(t.cast(Pod, source.pod).name)
        if pod is None or pod["spec"].get("nodeName"):
            text = (
                f"Member {source.ordinal} was stopped to copy its volume, but the allowed pause ended before"
                " the copy was finished. The member is starting again."
            )
            raise Refused("pause_exceeded", text)

    def build_source_stopped_checker(self, source: Member) -> t.Callable[[], None]:
        """Return a function that raises an error as soon as the source member is no longer kept stopped.

        The function reads the member's pod at most once a second, so it can be called often.
        """
        last_read = time.monotonic()

        def check() -> None:
            nonlocal last_read
            if time.monotonic() - last_read > CHECK_INTERVAL_SECONDS:
                last_read = time.monotonic()
                self.require_source_still_stopped(source)

        return check

    def unblock_pod_scheduling(self, source_ordinal: int) -> None:
        """Delete the blocker pod, so that the blocked members can start."""
        blocker_pod = self.find_blocker_pod()
        if blocker_pod is None:
            return
        self._delete_pod(blocker_pod)
        self._ensure_pod_exists(source_ordinal)

        # Some schedulers do not notice that a pod with anti-affinity is gone (kubernetes/kubernetes#134393).
        for _attempt in poll_until_timeout(SCHEDULING_WAIT_SECONDS, POLL_SECONDS):
            if not self._find_unscheduled_pods(source_ordinal):
                return
        for ordinal, pod in self._find_unscheduled_pods(source_ordinal).items():
            self.recreate_pod(ordinal, pod)

    def _find_unscheduled_pods(self, source_ordinal: int) -> dict[int, Pod]:
        pod_by_ordinal = {}
        for ordinal in (source_ordinal, self.replaced_ordinal):
            pod = self._read_pod(f"{self.observer.name}-{ordinal}")
            if pod and not pod["spec"].get("nodeName"):
                pod_by_ordinal[ordinal] = views.parse_pod(pod, self.observer.profile.container_name)
        return pod_by_ordinal

    def create_member_pod(self, ordinal: int) -> None:
        """Create a member's pod as the StatefulSet controller would.

        :raises Conflict: the controller has already created the pod.
        """
        self.kube.create(self._build_member_pod(ordinal))

    def unfence_replaced_member(self) -> None:
        """Remove the fence, that is, the pod and the annotation that kept the replaced member stopped.

        The fence is no longer needed at this step, because the member's PVC keeps the member from starting.
        """
        name = self.observer.name
        if fence_pod := self._read_pod(names.get_fencing_pod_name(name)):
            self.kube.delete(fence_pod)
        patch = {"metadata": {"annotations": {names.FENCED_ANNOTATION: None}}}
        self.kube.merge_patch("StatefulSet", self.observer.namespace, name, patch)

    def create_member_pvc(self) -> None:
        """Create the PVC of the replaced member.

        :raises Conflict: the StatefulSet controller has already created the PVC.
        """
        statefulset = self._read_statefulset()
        (template,) = statefulset["spec"]["volumeClaimTemplates"]
        name = names.format_pvc_name(self.observer.name, self.replaced_ordinal, template["metadata"]["name"])
        self.kube.create(pod_specs.build_member_pvc(statefulset, template, {"name": name}))

    def _wait_until_node_accepts_pod(self, blocker_pod: Object, timeout_seconds: float) -> None:
        """Wait until the kubelet has accepted the blocker pod and has its image.

        The pod's ``activeDeadlineSeconds`` is counting down from then on. The blocker pod uses the source
        member's image, so this also shows that the node can still get that image.
        """
        name = blocker_pod["metadata"]["name"]
        for _attempt in poll_until_timeout(timeout_seconds, POLL_SECONDS):
            describe_wait(f"The node has not accepted helper pod {name} yet.")
            blocker_pod = self._read_pod(name) or blocker_pod
            if views.parse_pod(blocker_pod, pod_specs.BLOCKER_CONTAINER_NAME).problem_code == "pod_config":
                return

        events = list_object_events(self.kube, self.observer.namespace, blocker_pod["metadata"]["uid"])
        cause = (
            explain_pending_pod(blocker_pod, pod_specs.BLOCKER_CONTAINER_NAME, events)
            or views.parse_pod(blocker_pod, pod_specs.BLOCKER_CONTAINER_NAME).message
            or "Kubernetes reports no reason"
        )
        raise Refused(
            "pause_impossible",
            end_sentence(
                f"Cannot pause writes: the node did not accept blocker pod {name}, which is needed to keep"
                f" the source member stopped: {cause}"
            ),
        )

    def _dry_run_member_pod(self, source: Member) -> None:
        with contextlib.suppress(Conflict):  # the name conflict is reported only after admission has passed
            self.kube.create(self._build_member_pod(source.ordinal), dry_run=True)

    def _build_blocker_pod(self, source: Member, seconds: int) -> Object:
        statefulset = self._read_statefulset()
        pod = t.cast(Pod, source.pod)
        blocked_ordinals = (source.ordinal, self.replaced_ordinal)
        metadata = {
            "name": names.get_clone_blocker_pod_name(self.observer.name),
            "labels": {names.SEED_LABEL: self.observer.name},
        }
        return build_helper_pod(
            statefulset,
            metadata,
            pod_specs.build_pod_spec_to_block_scheduling(
                statefulset, self.observer.profile, blocked_ordinals, pod, seconds
            ),
        )

    def _build_member_pod(self, ordinal: int) -> Object:
        return build_member_pod_at_expected_revision(
            self.kube, self._read_statefulset(), self.observer.profile, ordinal
        )

    def _create_blocker_pod(self, source: Member, seconds: int, dry_run: bool = False) -> Object:
        try:
            return self.kube.create(self._build_blocker_pod(source, seconds), dry_run)
        except Conflict as conflict:
            if self.find_blocker_pod():
                raise
            text = (
                f"Cannot pause writes: pod {names.get_clone_blocker_pod_name(self.observer.name)}"
                " already exists"
                " and was not created by this collection."
            )
            raise Refused("pause_impossible", text) from conflict

    def _read_statefulset(self) -> Object:
        return require_statefulset(self.kube, self.observer.namespace, self.observer.name)

    def _read_pod(self, name: str) -> Object | None:
        return self.kube.get("Pod", name, self.observer.namespace)

    def _delete_pod(self, pod: Pod) -> None:
        metadata = {"name": pod.name, "namespace": self.observer.namespace, "uid": pod.uid}
        self.kube.delete({"kind": "Pod", "metadata": metadata})
