# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the source member of a seed stopped for a limited time."""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import names, views
from ..cluster.model import Member, Pod
from ..cluster.observe import Observer
from ..errors import Conflict, Refused, end_sentence
from ..k8s.client import Kube, require_statefulset
from ..operation import helper_pods, pod_specs
from ..operation.member_pods import MemberPods
from ..operation.pending_pods import is_idle
from ..volumes import member_pvcs
from ..wait import poll_until_timeout

POLL_SECONDS = 0.1
CHECK_INTERVAL_SECONDS = 1.0


@dataclass(frozen=True)
class PodSchedulingBlocker:
    """Keeps two members stopped during a volume copy: the source of the copy and the member being replaced.

    It creates a blocker pod, whose anti-affinity prevents new pods of both members from being scheduled.
    The kubelet ends that pod at a deadline. A scheduling gate would need a template change, and would keep
    blocking writes after a killed run.
    """

    kube: Kube
    observer: Observer
    replaced_ordinal: int
    timeout_seconds: float

    @property
    def pods(self) -> MemberPods:
        """The members' pods."""
        return MemberPods(self.kube, self.observer, self.timeout_seconds)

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
        self.pods.dry_run(source.ordinal)

    def block_pod_scheduling(self, source: Member, seconds: int) -> Object:
        """Create and return a blocker pod that keeps a new pod of the source member from being scheduled.

        The block lasts for ``seconds``. The source member's current pod is not affected and keeps serving.

        :raises PcError: the source cannot be blocked, or its pod could not be recreated afterwards.
        """
        blocker_pod = self._create_blocker_pod(source, seconds)
        self._wait_until_node_accepts_pod(blocker_pod, seconds / 2)
        self.pods.dry_run(source.ordinal)
        return blocker_pod

    def require_source_still_stopped(self, source: Member) -> None:
        """Check that the source member is still stopped: its pod must exist and must not be scheduled yet.

        :raises Refused: the block has ended, so the volume may have changed while it was being read.
        """
        pod = self._read_pod(t.cast(Pod, source.pod).name)
        if pod is None or pod["spec"].get("nodeName"):
            text = (
                f"Member {source.ordinal} was stopped to copy its volume, but the copy did not finish within"
                " the write pause that pc_pause_writes allows. The member is starting again."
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
        self.pods.delete(blocker_pod)
        self.pods.start_unblocked(source_ordinal, [self.replaced_ordinal])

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
        pvcs = self.kube.list_objects("PersistentVolumeClaim", self.observer.namespace).items
        self.kube.create(member_pvcs.build_from_statefulset(statefulset, name, pvcs))

    def _wait_until_node_accepts_pod(self, blocker_pod: Object, timeout_seconds: float) -> None:
        """Wait until the kubelet has accepted the blocker pod and has its image.

        The pod's ``activeDeadlineSeconds`` is counting down from then on. The blocker pod uses the source
        member's image, so this also shows that the node can still get that image.
        """
        attempts = poll_until_timeout(timeout_seconds, POLL_SECONDS)
        blocker_pod = helper_pods.wait_for_pod(self.kube, blocker_pod, is_idle, attempts)
        if is_idle(blocker_pod):
            return
        name, cause = blocker_pod["metadata"]["name"], helper_pods.explain_failure(self.kube, blocker_pod)
        raise Refused(
            "pause_impossible",
            end_sentence(
                f"Cannot pause writes to copy a member's volume. Helper pod {name} must keep that member"
                f" stopped during the copy, but the node did not accept the pod: {cause}"
            ),
        )

    def _build_blocker_pod(self, source: Member, seconds: int) -> Object:
        statefulset = self._read_statefulset()
        pod = t.cast(Pod, source.pod)
        blocked_ordinals = (source.ordinal, self.replaced_ordinal)
        metadata = {
            "name": names.get_clone_blocker_pod_name(self.observer.name),
            "labels": {names.SEED_LABEL: self.observer.name},
        }
        return pod_specs.build_helper_pod(
            statefulset,
            metadata,
            pod_specs.build_pod_spec_to_block_scheduling(
                statefulset, self.observer.profile, blocked_ordinals, pod, seconds
            ),
        )

    def _create_blocker_pod(self, source: Member, seconds: int, dry_run: bool = False) -> Object:
        try:
            return self.kube.create(self._build_blocker_pod(source, seconds), dry_run)
        except Conflict as conflict:
            if self.find_blocker_pod():
                raise
            text = (
                "Cannot pause writes: the pause needs a helper pod named"
                f" {names.get_clone_blocker_pod_name(self.observer.name)}, but a pod with that name already"
                " exists and was not created by this collection."
            )
            raise Refused("pause_impossible", text) from conflict

    def _read_statefulset(self) -> Object:
        return require_statefulset(self.kube, self.observer.namespace, self.observer.name)

    def _read_pod(self, name: str) -> Object | None:
        return self.kube.get("Pod", name, self.observer.namespace)
