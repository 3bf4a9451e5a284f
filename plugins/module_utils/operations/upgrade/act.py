# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the API writes of a rolling update, each with a precondition."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from dataclasses import dataclass

from ...base.aliases import Object
from ...base.errors import Conflict, PcError
from ...cluster.model import StatefulSetView
from ...cluster.names import (
    CLIENTS_FLOWED_ANNOTATION,
    FINISHED_ANNOTATION,
    REASON_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ...engine.context import ModuleContext
from ...engine.model import Hold
from . import patches
from .client_gate import ClientGate
from .decide import (
    Action,
    LowerPartition,
    RaisePartition,
    ReachedTarget,
    ReplacePod,
    RestoreStrategy,
)


@dataclass
class UpdateExecutor:
    """Writes to the StatefulSet and deletes pods during one rolling update."""

    ctx: ModuleContext
    client_gate: ClientGate
    state_annotation: str  # the value of the StatefulSet's state annotation during the update
    restart_annotation: str = ""  # the value of the restarting annotation until a restart is done

    def confirm_statefulset(self, sts: StatefulSetView) -> None:
        """Record the update's state before a write to a pod, whose precondition ignores the StatefulSet."""
        self._patch_statefulset(
            self._build_state_annotation_patch(sts.resource_version, self.state_annotation)
        )

    def apply(
        self, action: ReplacePod | LowerPartition | RaisePartition | RestoreStrategy, sts: StatefulSetView
    ) -> None:
        """Carry out the action, with the observed resourceVersion as a precondition."""
        if isinstance(action, ReplacePod) and action.uid:
            self.confirm_statefulset(sts)
            name = f"{self.ctx.name}-{action.ordinal}"
            metadata = {"name": name, "namespace": self.ctx.namespace, "uid": action.uid}
            self.ctx.kube.delete({"kind": "Pod", "metadata": metadata})
            return

        new_state, finished_digest = self.state_annotation, ""
        if isinstance(action, RestoreStrategy):
            new_state = "done"
            finished_digest = sts.template_hash
        patch = self._build_state_annotation_patch(
            sts.resource_version, new_state, finished_digest=finished_digest
        )
        self._patch_statefulset(
            {**patch, "spec": {"updateStrategy": _build_partition_strategy(action.partition)}}
        )

    def record_final_state(self, action: Action) -> str:
        """Write the update's final state, such as ``done``, to the StatefulSet's annotations.

        Return that state, even if the annotations could not be written.
        """
        with contextlib.suppress(PcError):
            self._write_final_state(action)
        return get_final_state_and_reason(action)[0]

    def _write_final_state(self, action: Action) -> None:
        state, reason_code = get_final_state_and_reason(action)
        for _attempt in range(3):
            statefulset = self.ctx.kube.get("StatefulSet", self.ctx.name, self.ctx.namespace)
            if statefulset is None:
                return

            annotations = statefulset["metadata"].get("annotations", {})
            if is_final_state_recorded(annotations, action) or not self.ctx.has_lease:
                return

            finished_digest = annotations.get(STAGED_ANNOTATION, "") if state == "done" else ""
            try:
                self._patch_statefulset(
                    self._build_state_annotation_patch(
                        statefulset["metadata"]["resourceVersion"], state, reason_code, finished_digest
                    )
                )
                return
            except Conflict:
                continue

    def _build_state_annotation_patch(
        self, resource_version: str, state: str, reason_code: str = "", finished_digest: str = ""
    ) -> Object:
        restart_annotation = "" if state == "done" else self.restart_annotation
        patch = patches.build_state_annotation_patch(
            resource_version, state, reason_code, finished_digest, restart_annotation
        )
        marker = "" if state == "done" else self.client_gate.flow_marker
        patch["metadata"]["annotations"][CLIENTS_FLOWED_ANNOTATION] = marker or None
        return patch

    def _patch_statefulset(self, patch: Object) -> None:
        self.ctx.kube.merge_patch("StatefulSet", self.ctx.namespace, self.ctx.name, patch)


def is_final_state_recorded(annotations: Mapping[str, str], action: Action) -> bool:
    """Return whether the StatefulSet's annotations already show an update that ended with this action."""
    state, reason_code = get_final_state_and_reason(action)
    if state == "done" and STATE_ANNOTATION not in annotations:  # no update has ever started
        return annotations.get(STAGED_ANNOTATION) == annotations.get(FINISHED_ANNOTATION)
    return (annotations.get(STATE_ANNOTATION), annotations.get(REASON_ANNOTATION, "")) == (state, reason_code)


def _build_partition_strategy(partition: int) -> Object:
    return {"type": "RollingUpdate", "rollingUpdate": {"partition": partition}}


def get_final_state_and_reason(action: Action) -> tuple[str, str]:
    """Return the values of the state and reason annotations for an update that ended with this action."""
    if isinstance(action, Hold):
        code = action.reasons[0].code
        return ("paused", "") if code == "paused" else ("held", code)
    if isinstance(action, ReachedTarget):
        return "canary", ""
    return "done", ""
