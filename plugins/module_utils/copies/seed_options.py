# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of every operation that may clone a volume or discard one."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ..base.aliases import Object
from ..base.errors import BadInput
from ..base.untrusted import parse_non_negative_int
from ..cluster import names
from ..cluster.object_defaults import OBJECT_DEFAULTS_SPEC
from ..cluster.volumes.observe import StorageObserver
from ..engine.context import ModuleContext
from ..engine.loop import WAIT_SPEC
from ..engine.observers import create_operation_observer
from .live_clone import LiveFileCopier
from .mover_options import RCLONE_SPEC, build_rclone_config
from .snapshot_clone import VolumeCopier

SEED_SPEC: dict[str, t.Any] = {
    "snapshot_class": {"type": "str", "default": ""},
    "discard_messages": {"type": "list", "elements": "str", "default": []},
    **RCLONE_SPEC,
    **WAIT_SPEC,
    **OBJECT_DEFAULTS_SPEC,
}


def parse_discard_messages_option(ctx: ModuleContext, pods: Sequence[str] | None = None) -> frozenset[int]:
    """Return the ordinals of the members whose stored messages the user has agreed to discard.

    :param pods: the value, if it is not the module's option ``discard_messages``.
    :raises BadInput: an entry is not the name of a pod of this StatefulSet.
    """
    ordinals = set()
    for pod in filter(None, map(str.strip, ctx.options.discard_messages if pods is None else pods)):
        ordinal = parse_non_negative_int(pod.rpartition("-")[2])
        if ordinal is None or pod != f"{ctx.name}-{ordinal}":
            hint = f"Set ``pc_discard_messages`` to pod names such as {ctx.name}-1, separated by commas."
            raise BadInput(
                "discard_messages", pod, f"it is not a pod of StatefulSet {ctx.name}.", hint, "not_confirmed"
            )
        ordinals.add(ordinal)
    return frozenset(ordinals)


def build_volume_copier(
    ctx: ModuleContext, statefulset: Object | None, copies_files: bool = False
) -> VolumeCopier:
    """Return the volume copier that fits the storage and the module options.

    :param copies_files: copy the files even if the storage has snapshots.
    """
    mover = build_rclone_config(
        ctx, {names.SEED_LABEL: ctx.name}, statefulset["spec"]["template"]["spec"] if statefulset else {}
    )
    copies_live_files = copies_files or (
        statefulset
        and not ctx.options.snapshot_class
        and not ctx.profile.identity_files  # such a server never starts on a copy
        and StorageObserver(ctx.kube, ctx.namespace, ctx.name).is_sure_of_no_snapshot_class()
    )
    copier = LiveFileCopier if copies_live_files else VolumeCopier
    return copier(
        ctx.kube, create_operation_observer(ctx), ctx.options.snapshot_class, ctx.log, ctx.waiter, mover
    )
