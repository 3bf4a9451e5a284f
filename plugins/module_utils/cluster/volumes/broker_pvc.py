# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds, selects and checks the managed broker's PVC. Pure."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ...base.aliases import Object
from ...k8s.quantities import format_quantity, parse_quantity
from ...records.names import list_possible_broker_names
from .. import names
from ..broker import broker_names
from ..broker.broker_names import BROKER_LABEL, is_managed
from ..model import Pvc, Reason
from . import pvc_findings
from .findings import PvcFindings, evaluate_pvcs
from .member_pvcs import build_member_pvc
from .model import StorageObservation

# The broker's volumeClaimTemplate is never updated, and its StatefulSet has no record of the PVC.
MEMBER_ONLY_CODES = frozenset({"claim_size", "claim_larger", "claim_class", "claim_unknown"})
LOST_HINT = "Run the ``broker`` playbook, which looks for the earlier volume and lists your choices."
HINT_BY_CODE = {
    "volume_full": "Run the ``broker`` playbook with ``pc_broker_storage_size={size}``, or another larger"
    " size. A broker that has stopped or has failed writes then starts again.",
    "claim_terminating": "Leave the broker's pod in place, and run the ``recover`` playbook, which binds the"
    " PersistentVolume to a new PVC.",
    "resize_failed": "Correct the cause that the CSI driver names, and repeat the expansion. If the size is"
    " the cause, set ``pc_broker_storage_size`` to less, but to more than the PVC's capacity.",
    "claim_missing": LOST_HINT,
}


def filter_broker_pvcs(pvcs: Iterable[Object], cluster_name: str) -> list[Object]:
    """Return the PVCs that the playbooks have labelled as those of this cluster's broker."""
    possible = set(map(broker_names.get_pvc_name, list_possible_broker_names(cluster_name)))
    return [pvc for pvc in pvcs if pvc["metadata"]["name"] in possible and is_managed(pvc, cluster_name)]


def build_for_volume(volume: Object, cluster_name: str, broker_name: str, is_guarded: bool) -> Object:
    """Return the PVC that binds one of the broker's earlier volumes, whatever its size and StorageClass."""
    source = volume["spec"]
    metadata = {
        "name": broker_names.get_pvc_name(broker_name),
        "namespace": source["claimRef"]["namespace"],
        "labels": {**names.build_selector_labels(broker_name), BROKER_LABEL: cluster_name},
    }
    spec = {
        "accessModes": source["accessModes"],
        "storageClassName": source.get("storageClassName", ""),
        "resources": {"requests": {"storage": source["capacity"]["storage"]}},
    }
    return build_member_pvc({"metadata": metadata, "spec": spec}, is_guarded, volume["metadata"]["name"])


def adapt_finding(finding: Reason, pvc: Pvc | None) -> Reason:
    """Return a finding about a PVC with the advice for the broker, and without a member's ordinal."""
    size = format_quantity(2 * parse_quantity(pvc.requested_size)) if pvc else ""
    hint = HINT_BY_CODE.get(finding.code, "").format(size=size) or finding.hint
    return replace(finding, member=None, hint=hint)


def check_for_status(pvc: Pvc, now: float, min_free_percent: int | None) -> PvcFindings:
    """Return what ``status`` reports. Unknown free space is a warning, and only if the user set a minimum."""
    percent = pvc_findings.DEFAULT_MIN_FREE_PERCENT if min_free_percent is None else min_free_percent
    found = [
        adapt_finding(each, pvc)
        for each in (
            *pvc_findings.check_pvc_not_terminating(pvc, None),
            *pvc_findings.check_free_space(pvc, now, percent if pvc.mounts else 0),
        )
    ]
    unknown = tuple(each for each in found if each.code == "free_space_unknown")
    return PvcFindings(
        tuple(each for each in found if each not in unknown), unknown if min_free_percent else ()
    )


def report_loss(loss: str) -> list[Reason]:
    """Return a problem unless ``loss``, which says why the PVC lacks the broker's messages, is empty."""
    text = f"The broker has lost its MQTT messages: {loss}."
    return [Reason("messages_at_risk", text, hint=LOST_HINT)] if loss else []


def add_findings(
    members: PvcFindings, storage: StorageObservation, min_free_percent: int, loss: str
) -> PvcFindings:
    """Return the findings about the members' PVCs, followed by those about the broker's PVC.

    :param loss: why the PVC does not have the broker's messages; empty if it has them.
    """
    is_mounted = any(pvc.mounts for pvc in storage.pvcs.values())
    own = evaluate_pvcs(storage, min_free_percent if is_mounted else 0)

    def join(known: tuple[Reason, ...], found: tuple[Reason, ...]) -> tuple[Reason, ...]:
        return known + tuple(
            replace(adapt_finding(each, storage.pvcs.get(each.pvc or "")), member=each.member)
            for each in found
            if each.code not in MEMBER_ONLY_CODES and each not in known
        )

    return replace(
        members,
        reasons=join(members.reasons, (*report_loss(loss), *own.reasons)),
        concerns=join(members.concerns, own.concerns),
        foreign_pvcs=join(members.foreign_pvcs, own.foreign_pvcs),
    )
