# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the volumes that another tool has restored for a hibernated cluster, before any member starts.

A check after the start would pass an old or empty volume, because raft refills it, but without its messages.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterable

from ...base.aliases import Object
from ...base.errors import Refused, TimedOut, end_sentence
from ...base.run_guard import cleaning_up
from ...base.wait import describe_wait
from ...cluster import names
from ...copies.verification import CopyContents, VolumeCopyVerifier
from ...engine.context import ModuleContext
from ...engine.observers import create_operation_observer
from ...engine.steps import PVC_KIND, StepState
from ...k8s.rbac import table
from ...k8s.storage.snapshots import VolumeSnapshotClient
from ...records.state_annotations import HibernationRecord
from ...render import config
from . import decide


def check_restored_volumes(ctx: ModuleContext, state: StepState, ordinals: Iterable[int]) -> None:
    """Open each volume with an isolated server, and compare its raft logs with the hibernation's record.

    :raises Refused: a volume cannot be opened, or is missing entries.
    """
    record = t.cast(HibernationRecord, decide.read_hibernation_record(state))
    try:
        for ordinal in ordinals:
            _delete_temporary_objects(ctx)
            contents = _inspect_volume(ctx, state, ordinal)
            for group, index in record.applied[ordinal - record.first].items():
                view = contents.raft.get(group)
                if (
                    not view
                    or (view.last_log or 0) < index
                    or {len(each) for each in view.voters} != {len(record.volumes)}
                ):
                    raise Refused(
                        "woke_behind",
                        f"The restored volume of member {ordinal} does not have the {index} entries that raft"
                        f" group {group} had before hibernation. No member was started.",
                    )
            ctx.log(f"{state.get_pod_name(ordinal)}  the restored volume has every raft entry")
    finally:
        with cleaning_up():
            _delete_temporary_objects(ctx)


def _inspect_volume(ctx: ModuleContext, state: StepState, ordinal: int) -> CopyContents:
    pvc, pvc_name = t.cast(Object, state.find_pvc(ordinal)), state.sts.pvc_name(ordinal)
    name, labels = f"{state.sts.name}-seed-{ordinal}", {names.SEED_LABEL: state.sts.name}
    # The member's own pod must bind an unbound PVC, or all volumes could end up in one zone.
    if pvc["spec"].get("dataSource") and not pvc["spec"].get("volumeName"):
        ctx.require_permissions(table.BIND_VOLUMES)  # to delete the copy
        metadata = {"generateName": f"{name}-", "namespace": state.namespace, "labels": labels}
        copy = {"apiVersion": "v1", "kind": PVC_KIND, "metadata": metadata, "spec": pvc["spec"]}
        pvc_name = ctx.kube.create(copy)["metadata"]["name"]
    config_map = ctx.kube.get("ConfigMap", state.sts.config_map, state.namespace) or {}
    groups = {"": {"nodes": config.parse_peer_addresses(state.profile, config_map)}}
    contents = VolumeCopyVerifier(create_operation_observer(ctx), labels, ctx.waiter).inspect_copy(
        state.statefulset, ordinal, pvc_name, name, groups
    )
    if isinstance(contents, str):
        raise Refused(
            "not_opened", end_sentence(f"Cannot check the restored volume of member {ordinal}: {contents}")
        )
    return contents


def _delete_temporary_objects(ctx: ModuleContext) -> None:
    """Delete the test server and its PVC, also those of a killed run, and wait until they are gone."""
    for _attempt in ctx.waiter.poll(1.0):
        objects = [
            obj
            for kind in ("Pod", PVC_KIND)
            for obj in ctx.kube.list_objects(kind, ctx.namespace, f"{names.SEED_LABEL}={ctx.name}").items
            if names.is_volume_clone_object(obj, ctx.name)
        ]
        if not objects:
            return
        text = f"{objects[0]['kind']} {objects[0]['metadata']['name']} is still being deleted."
        describe_wait(text)
        client = VolumeSnapshotClient(ctx.kube, ctx.namespace, ctx.waiter)
        client.delete_objects_and_their_data(obj for obj in objects if not names.is_terminating(obj))
    raise TimedOut(
        text,
        "Check the object's finalizers and events to find out what blocks the deletion, then run the"
        " playbook again.",
    )
