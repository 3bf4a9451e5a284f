# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a member's volume mounted on its node while the member's pod is replaced.

Otherwise the kubelet gives the volume up with the old pod. The new pod then waits for the kubelet's next
status report, which comes every 10 seconds, or even for the volume to be detached and attached again.
Changing the image in the running pod would avoid that wait only for a new image, and not for every restart.
"""

from __future__ import annotations

import time
from collections.abc import Container, Iterable, Iterator

from ....base.aliases import Object
from ....base.errors import InvalidObject, TimedOut, Unreachable
from ....cluster.health.content import has_incomplete_snapshots
from ....cluster.model import Member, Observation
from ....cluster.names import MOUNT_ROLE
from ....cluster.nodes.observe import read_node_layout
from ....engine.context import ModuleContext
from ....k8s.client import require_statefulset
from . import move_helpers, move_pods, node_changes

MOUNT_TIMEOUT_SECONDS = 30.0
USABLE_SECONDS = 60.0  # an older helper pod might reach its deadline during the restart
DEADLINE_SECONDS = 120  # after a killed run, the volume cannot leave its node for this long


def can_keep_volumes_mounted(ctx: ModuleContext, observation: Observation) -> bool:
    """Return whether helper pods would shorten this cluster's restarts, and the API server admits them."""
    member = next((member for member in observation.members if member.pod and member.pod.node), None)
    if member is None or not has_incomplete_snapshots(ctx.profile.raft_snapshots):
        return False
    try:
        statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        layout = read_node_layout(ctx.kube, statefulset, observation, places=())
        if not node_changes.should_keep_volumes_mounted(layout, observation):
            return False
        for pod in _build_pods(ctx, statefulset, [member]):
            ctx.kube.create(pod, dry_run=True)
    except (InvalidObject, Unreachable):
        return False
    return True


def _build_pods(ctx: ModuleContext, statefulset: Object, members: Iterable[Member]) -> Iterator[Object]:
    for member in members:
        if member.pod and member.pvc:
            settings = move_pods.HelperPod(
                member.pod.node, member.pod.image, DEADLINE_SECONDS, member.pvc.name
            )
            yield move_pods.build_anchor_pod(statefulset, ctx.profile, settings, member.ordinal, MOUNT_ROLE)


class VolumeKeeper:
    """Creates and deletes the helper pods that keep volumes mounted. The run must hold the Lease."""

    def __init__(self, ctx: ModuleContext) -> None:
        self._ctx = ctx
        self._members: list[Member] = []  # as they were before their restart
        self._created_at = 0.0

    @property
    def mounted_ordinals(self) -> frozenset[int]:
        """The members whose volumes would stay mounted during a restart that begins now."""
        is_usable = time.monotonic() - self._created_at < USABLE_SECONDS
        return frozenset(member.ordinal for member in self._members if is_usable)

    def mount(self, observation: Observation, ordinals: Container[int]) -> bool:
        """Mount these members' volumes in helper pods. Log a warning and return False if that fails."""
        ctx = self._ctx
        self.release()
        members = [member for member in observation.members if member.ordinal in ordinals]
        statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        self._created_at = time.monotonic()
        try:
            for pod in _build_pods(ctx, statefulset, members):
                move_helpers.wait_for_mount(ctx, ctx.kube.create(pod), MOUNT_TIMEOUT_SECONDS)
        except (InvalidObject, TimedOut) as error:
            ctx.log(
                "warning: Restarts take longer, because helper pods cannot keep the members' volumes"
                f" mounted while the members restart: {error}"
            )
            self.release()
            return False
        self._members = members
        return True

    def release_if_unneeded(self, observation: Observation) -> None:
        """Delete the helper pods once the new pods run, or at once if a volume must leave its node."""
        if self._members and not node_changes.needs_mounted_volumes(self._members, observation):
            self.release()

    def release(self) -> None:
        """Delete the helper pods."""
        self._members = []
        move_helpers.delete_helper_pods(self._ctx, MOUNT_ROLE)
