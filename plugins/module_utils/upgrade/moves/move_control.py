# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls where and when restarted members start: keeps them on their nodes, or pauses writes for a move.

To pause writes while a member moves, a second member stops until the moved member's volume has arrived. An
anchor pod keeps the second member's volume mounted meanwhile, so that this member is back within seconds.
"""

from __future__ import annotations

import contextlib
import time
import typing as t

from ...aliases import Object
from ...cluster import members, views
from ...cluster.model import Member, Observation, Pod
from ...context import ModuleContext
from ...errors import Forbidden, InvalidObject, PcError, Refused, TimedOut, Unreachable
from ...k8s.client import require_statefulset
from ...observers import create_operation_observer
from ...operation import pod_specs
from ...operation.member_pods import MemberPods
from ...operation.pending_pods import has_ended
from ...wait import describe_wait, poll_until_timeout
from . import move_helpers, move_pods
from .move_helpers import POLL_SECONDS
from .move_pods import ANCHOR_ROLE, PAUSE_ROLE, HelperPod

ANCHOR_SECONDS = 300  # long enough for an old pod to terminate and for its successor to be scheduled
ANCHOR_MOUNT_TIMEOUT_SECONDS = 60.0
NEW_POD_TIMEOUT_SECONDS = 60.0


class MoveControl:
    """Creates and removes the helper pods of one rolling update. The run must hold the Lease."""

    def __init__(self, ctx: ModuleContext) -> None:
        self._ctx = ctx
        self._kube = ctx.kube
        self._pods = MemberPods(ctx.kube, create_operation_observer(ctx), NEW_POD_TIMEOUT_SECONDS)

    def keep_on_nodes(self, observation: Observation, ordinals: t.Iterable[int]) -> None:
        """Make the scheduler prefer these members' current nodes for their next pods.

        :raises Refused: the API server rejects the anchor pod.
        """
        self.delete_helper_pods()
        statefulset = self._read_statefulset()
        for ordinal in ordinals:
            pod = _require_pod(observation, ordinal)
            settings = HelperPod(pod.node, pod.image, ANCHOR_SECONDS)
            try:
                self._kube.create(
                    move_pods.build_anchor_pod(statefulset, self._ctx.profile, settings, ordinal)
                )
            except InvalidObject as error:
                raise Refused(
                    "pod_cannot_be_created",
                    f"Cannot create the helper pod that keeps member {ordinal} on node {pod.node}: {error}",
                    "Change the namespace's quota or admission policy to allow one small helper pod, which"
                    " keeps the member on its node. On another node, the restarted member might be down for"
                    " too long to catch up from the raft log.",
                ) from error

    def prepare_pause(self, observation: Observation, moving: int, stopped: int, seconds: int) -> None:
        """Anchor the member that is stopped to pause writes, and test the other pods with a dry run.

        :raises Refused: writes cannot be paused. No member has stopped.
        """
        self.delete_helper_pods()
        statefulset, pod = self._read_statefulset(), _require_pod(observation, stopped)
        pvc_name = views.parse_statefulset(statefulset, self._ctx.profile).pvc_name(stopped)
        settings = HelperPod(pod.node, pod.image, seconds + ANCHOR_SECONDS, pvc_name)
        try:
            anchor = self._kube.create(
                move_pods.build_anchor_pod(statefulset, self._ctx.profile, settings, stopped)
            )
            pause_pod = self._build_pause_pod(
                statefulset, moving, _require_pod(observation, moving), stopped, seconds
            )
            self._kube.create(pause_pod, dry_run=True)
            self._pods.dry_run(stopped)
            move_helpers.wait_for_mount(self._ctx, anchor, ANCHOR_MOUNT_TIMEOUT_SECONDS)
        except (Forbidden, InvalidObject, TimedOut) as error:
            raise Refused(
                "pause_impossible", f"Cannot pause writes while member {moving} moves: {error}"
            ) from error

    def pause_writes_during_move(
        self, observation: Observation, moving: int, stopped: int, seconds: int
    ) -> None:
        """Keep a second member stopped until the member whose pod was just deleted runs on its new node.

        :param seconds: the longest time for which the second member is kept stopped.
        """
        log = self._ctx.log
        new_pod = self._wait_until_scheduled(moving, _require_pod(observation, moving).uid)
        if new_pod is None:
            log(f"warning: Writes are not paused, because member {moving} has no pod on another node yet.")
            return

        old_pod = _require_pod(observation, stopped)
        pause_pod = self._kube.create(
            self._build_pause_pod(self._read_statefulset(), moving, new_pod, stopped, seconds)
        )
        log(f"pausing writes: member {stopped} stops until member {moving} runs on node {new_pod.node}")
        started_at = time.monotonic()
        try:
            self._pods.delete(old_pod)
            if not self._wait_for_end_of_move(pause_pod, seconds, stopped, moving):
                log(
                    f"warning: Member {moving} did not start within {seconds} s, so the write pause ends now."
                )
        finally:
            self._start_stopped_member(stopped)
        log(f"ending the write pause after {time.monotonic() - started_at:.0f} s: member {stopped} starts")

    def finish_interrupted_pause(self, observation: Observation) -> bool:
        """Wait for the end of a write pause that a killed run has started. Return whether there was one."""
        unscheduled = [
            member.ordinal for member in observation.members if not (member.pod and member.pod.node)
        ]
        pauses = [
            (pod, ordinal)
            for pod in (move_helpers.list_helper_pods(self._ctx, PAUSE_ROLE) if unscheduled else ())
            for ordinal in unscheduled
            if pod_specs.is_blocking_pod(pod, f"{self._ctx.name}-{ordinal}")
        ]
        if not pauses:
            return False

        self._ctx.take_lease()
        self._ctx.log("waiting for the end of the write pause that an interrupted run has started")
        pause_pod, stopped = pauses[0]
        age_seconds = self._kube.now() - (
            views.parse_timestamp(pause_pod["metadata"]["creationTimestamp"]) or 0
        )
        seconds_left = pause_pod["spec"].get("activeDeadlineSeconds", 0) - age_seconds
        self._wait_for_end_of_move(pause_pod, min(seconds_left, self._ctx.waiter.timeout_seconds), stopped)
        self._start_stopped_member(stopped)
        return True

    def delete_helper_pods(self) -> None:
        """Delete the anchor pods and pause pods, including those of a killed run."""
        move_helpers.delete_helper_pods(self._ctx, ANCHOR_ROLE, PAUSE_ROLE)

    def _wait_until_scheduled(self, ordinal: int, old_uid: str) -> Pod | None:
        """Return the member's new pod once it has a node, or None on a timeout."""
        for _attempt in poll_until_timeout(NEW_POD_TIMEOUT_SECONDS, POLL_SECONDS / 2):
            describe_wait(f"The new pod of member {ordinal} has no node yet.")
            with contextlib.suppress(Unreachable):
                pod = self._pods.read(ordinal)
                if pod and pod.uid != old_uid and pod.node:
                    return pod
        return None

    def _wait_for_end_of_move(
        self, pause_pod: Object, seconds: float, stopped: int, moving: int | None = None
    ) -> bool:
        """Wait until the moved volume has arrived, and return False on a timeout.

        This wait continues even if the run is aborted, because the stopped member must start on time.
        """
        for _attempt in poll_until_timeout(seconds, POLL_SECONDS):
            describe_wait("Writes are paused until the moving member's volume is attached to its new node.")
            with contextlib.suppress(PcError):  # the next round tries again
                if self._pods.read(stopped) is None:
                    self._pods.create(stopped)
            with contextlib.suppress(Unreachable):
                current = self._kube.get("Pod", pause_pod["metadata"]["name"], self._ctx.namespace)
                if current is None or has_ended(current):
                    return True
                if moving is not None and (pod := self._pods.read(moving)) and pod.container_running:
                    return True
        return False

    def _start_stopped_member(self, ordinal: int) -> None:
        """End the pause, and remove the anchor pod once the stopped member runs again."""
        move_helpers.delete_helper_pods(self._ctx, PAUSE_ROLE)
        is_unblocked = False
        for _attempt in poll_until_timeout(NEW_POD_TIMEOUT_SECONDS, POLL_SECONDS / 2):
            with contextlib.suppress(PcError):  # the next round tries again
                pod = self._pods.read(ordinal)
                if not is_unblocked or pod is None or pod.terminating:
                    self._pods.start_unblocked(ordinal)
                    is_unblocked = True
                elif pod.container_running or (pod.node and not self._has_anchor_on(pod.node)):
                    break
        self.delete_helper_pods()

    def _has_anchor_on(self, node: str) -> bool:
        anchors = move_helpers.list_helper_pods(self._ctx, ANCHOR_ROLE)
        return any(anchor["spec"].get("nodeName") == node for anchor in anchors)

    def _build_pause_pod(
        self, statefulset: Object, moving: int, pod: Pod, stopped: int, seconds: int
    ) -> Object:
        pvc_name = views.parse_statefulset(statefulset, self._ctx.profile).pvc_name(moving)
        settings = HelperPod(pod.node, pod.image, seconds, pvc_name)
        return move_pods.build_pause_pod(statefulset, self._ctx.profile, settings, stopped)

    def _read_statefulset(self) -> Object:
        return require_statefulset(self._kube, self._ctx.namespace, self._ctx.name)


def _require_pod(observation: Observation, ordinal: int) -> Pod:
    """Return the pod of a member that the decision has found to be serving."""
    return t.cast(Pod, t.cast(Member, members.find_member(observation, ordinal)).pod)
