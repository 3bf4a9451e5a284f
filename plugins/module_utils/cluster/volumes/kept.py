# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the PersistentVolumes that a cluster's members or broker once used, and that still exist. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable, Mapping

from ...base.aliases import Object
from ...base.untrusted import try_parse_record
from ...records.annotations import RetainedVolume
from ...records.formats import serialize_record
from .. import names
from ..broker import broker_names
from . import used_together
from .model import parse_persistent_volume


class ClusterVolume(t.NamedTuple):
    """A PersistentVolume whose ``claimRef`` names a PVC of the cluster."""

    name: str
    pvc: str
    size: str
    is_kept: bool  # its PVC is gone, and neither is it being deleted nor will a new PVC bind to it
    replaced_at: str  # when a restore or a recovery replaced it, together with the other members' volumes
    has_left_raft: bool
    raw: Object

    def describe(self) -> str:
        """Return one line about the volume."""
        facts = [f"PVC {self.pvc}", self.size, f"created {self.raw['metadata'].get('creationTimestamp')}"]
        facts += [f"replaced {self.replaced_at}"] if self.replaced_at else []
        facts += ["its member has left the raft groups"] if self.has_left_raft else []
        recorded = [each.volume for each in used_together.read_record(self.raw).values()]
        if others := [name for name in recorded if name != self.name]:
            facts.append(f"last used together with {' and '.join(others)}")
        return f"volume {self.name}: {', '.join(facts)}"


def index_cluster_volumes(
    volumes: Iterable[Object], namespace: str, name: str, template: str, broker_name: str
) -> dict[str, ClusterVolume]:
    """Return the volumes of the members' and the broker's PVCs by name, in use or not."""
    found = []
    for raw in volumes:
        view, annotations = parse_persistent_volume(raw), raw["metadata"].get("annotations") or {}
        is_member = names.parse_pvc_ordinal(view.pvc, name, template) is not None
        if view.pvc_namespace == namespace and (
            is_member or view.pvc == broker_names.get_pvc_name(broker_name)
        ):
            is_released = view.phase == "Released" and bool(view.pvc_uid)
            found.append(
                ClusterVolume(
                    raw["metadata"]["name"],
                    view.pvc,
                    raw["spec"]["capacity"]["storage"],
                    is_released and view.reclaim_policy == "Retain" and not view.terminating,
                    _read_replacement_time(annotations),
                    names.LEFT_RAFT_ANNOTATION in annotations,
                    raw,
                )
            )
    return {each.name: each for each in sorted(found, key=lambda each: (each.replaced_at, each.pvc))}


def list_latest_kept_volumes(volumes: Collection[ClusterVolume]) -> list[str]:
    """Return the names of the kept volumes that no other volume has replaced."""
    served_pvcs = {each.pvc for each in volumes if each.raw["status"]["phase"] == "Bound"}
    return [
        each.name
        for each in volumes
        if each.is_kept and not (each.replaced_at or each.has_left_raft or each.pvc in served_pvcs)
    ]


def build_replacement_annotation(replaced_at: str, namespace: str, pvc_name: str) -> Object:
    """Return the annotation that records when a volume was replaced, and which PVC used the volume."""
    return {
        names.RETAINED_ANNOTATION: serialize_record(RetainedVolume(replaced_at, f"{namespace}/{pvc_name}"))
    }


def _read_replacement_time(annotations: Mapping[str, str]) -> str:
    record = try_parse_record(RetainedVolume, annotations.get(names.RETAINED_ANNOTATION), skips_damage=True)
    return record.since if record else ""
