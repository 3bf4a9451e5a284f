# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which volumes to request, and from which copies. A restore and a drill both use this plan.

A passed restore test therefore shows that the storage accepts the restore's requests.
"""

from __future__ import annotations

import secrets
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...backups import differences, local_snapshots
from ...backups.gaps import format_member_list
from ...base.aliases import Object
from ...base.errors import raise_first
from ...cluster import names
from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.model import Reason
from ...cluster.nodes.observe import try_list_nodes
from ...cluster.nodes.scheduling import is_kubelet_silent, is_out_of_service
from ...cluster.volumes.observe import StorageObserver
from ...cluster.volumes.shared_disks import check_copies_fit
from ...engine.context import ModuleContext
from ...engine.volumes.broker_pvc_act import read_view
from ...k8s.quantities import parse_quantity
from ...records.journal import CopyChoice, JournalBroker, PvcSettings, RestoreJournal
from ...records.manifest import Manifest
from ...records.volumes import Volume
from . import objects


def choose_copies(ctx: ModuleContext, manifest: Manifest) -> CopyChoice:
    """Return which copies a new restore uses."""
    source_ordinal, lost_copies = None, []
    if manifest.difference:
        ordinal = ctx.options.ordinal
        source_ordinal = manifest.source.ordinal if ordinal is None else ordinal
    labels = local_snapshots.index_node_labels(manifest)
    if labels and (nodes := try_list_nodes(ctx.kube)):
        running = [node for node in nodes if not is_out_of_service(node) and not is_kubelet_silent(node)]
        lost_copies = [
            ordinal
            for ordinal, label in labels.items()
            if not any(label.items() <= node["metadata"].get("labels", {}).items() for node in running)
        ]
    return CopyChoice(source_ordinal=source_ordinal, lost_copies=tuple(lost_copies))


def apply_choice_of_copies(manifest: Manifest, choice: CopyChoice) -> Manifest:
    """Return the manifest with the restore layout for the result of ``choose_copies``.

    :raises PcError: a copy that the restore needs does not exist.
    """
    selected = differences.select_records_of_member(manifest, choice.source_ordinal)
    return local_snapshots.replace_lost_copies(selected, choice.lost_copies)


def plan_volumes(
    ctx: ModuleContext, manifest: Manifest, statefulset: Object, ordinals: Sequence[int], choice: CopyChoice
) -> tuple[PvcSettings, JournalBroker | None]:
    """Return the journal's fields ``like`` and ``broker``. The second is None if the backup has no broker.

    :param statefulset: the one that the restored members will belong to.
    :raises Refused: the copies could fill a disk that the running members use.
    """
    settings = objects.build_pvc_settings(manifest, statefulset, names.find_data_pvc_template(statefulset))
    broker = objects.build_broker_entry(manifest, settings)
    if broker and broker.like and (pvc := read_view(ctx, broker.name)) and pvc.capacity:
        size = max(broker.like.size, pvc.capacity, key=parse_quantity)  # it may have grown since
        broker = replace(broker, like=replace(broker.like, size=size))
    ordinals = [*ordinals, *([BROKER_ID] if broker else [])]
    copies = {each: manifest.find_volume_for_member(each) for each in ordinals}
    if manifest.storage_method != "snapshot":  # folders have no snapshots
        copy_bytes = [copy.bytes for copy in copies.values()]
        storage = StorageObserver(ctx.kube, ctx.namespace, ctx.name).observe()
        raise_first(check_copies_fit(storage, settings.class_name, copy_bytes))
    sizes = {ordinal: _find_only_size(ctx, copy) for ordinal, copy in copies.items()}
    return replace(
        settings,
        source_ordinal=choice.source_ordinal,
        lost_copies=choice.lost_copies,
        # A provisioner that names folders after PVCs would hand out an earlier restore's folder again.
        name_suffix=f"-{secrets.token_hex(3)}",
        sizes={ordinal: size for ordinal, size in sizes.items() if size},
    ), broker


def _find_only_size(ctx: ModuleContext, volume: Volume) -> str:
    """Return the only size in which the storage may clone this copy; empty if any larger size works too."""
    if local_snapshots.can_grow_on_restore(volume):
        return ""
    if local_snapshots.is_inside_longhorn_volume(volume):
        source = volume.source.volume and ctx.kube.get("PersistentVolume", volume.source.volume)
        if source:
            return str(source["spec"]["capacity"]["storage"])
    return objects.get_saved_size(volume)


def list_warnings(manifest: Manifest, journal: RestoreJournal) -> Iterator[Reason]:
    """Yield what the user must know about the planned volumes."""
    yield from differences.warn_about_difference(manifest)
    if lost := journal.like.lost_copies:
        text = (
            f"The snapshots of {format_member_list(lost)} are on a node that is down, so the restore uses the"
            " other copies. Members that get the same copy share its node."
        )
        yield Reason("snapshots_on_nodes", text)
    for ordinals, settings, advice in (
        (journal.ordinals, journal.like, "expand with pc_storage_size"),
        (
            [BROKER_ID],
            journal.broker_settings,
            "broker with pc_broker_storage_size",
        ),
    ):
        sizes = [journal.get_pvc_settings(ordinal).size for ordinal in ordinals]
        if settings and sizes and min(map(parse_quantity, sizes)) < parse_quantity(settings.size):
            text = (
                f"This storage restores a snapshot only in one size, so the volumes of"
                f" {format_member_list(ordinals)} get less than {settings.size}. Afterwards, run"
                f" {advice}={settings.size}."
            )
            yield Reason("claim_size", text)
