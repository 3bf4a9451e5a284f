# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells apart a lost volume and an intact volume that is not the one recorded on the StatefulSet. Pure.

A PVC can be bound to an unrecorded volume for two reasons. The StatefulSet controller may have recreated the
PVC, so that the volume started empty. Or a tool such as Velero may have recreated the PVC with its data.
"""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence

from ...cluster import members, names
from ...cluster.model import Reason
from ...cluster.volumes import data_annotations
from ...engine.steps import StepState
from .diagnosis import (
    DAMAGED_VOLUME_CODES,
    EMPTY_VOLUME_CODES,
    VolumeLossAssessment,
    find_last_known_good_volume,
    read_last_known_good_volumes,
)


def list_members_on_intact_volumes(
    state: StepState, ordinals: range, declared_lost: Container[int]
) -> list[int]:
    """Return the ordinals of the members whose volume is not the recorded one, but shows no sign of loss.

    Such a member either serves without any problem, or has a PVC that was created with data.
    """
    recorded_volumes = read_last_known_good_volumes(state)
    replacement = names.read_unfinished_replacement(state.sts.annotations)
    intact = []
    for ordinal in ordinals:
        pvc = state.find_pvc(ordinal)
        if (
            pvc is None
            or names.is_terminating(pvc)
            or pvc.get("status", {}).get("phase") != "Bound"
            or recorded_volumes.get(pvc["metadata"]["name"]) in (None, pvc["spec"]["volumeName"])
            or (replacement and replacement.ordinal == ordinal)
        ):
            continue
        codes = {reason.code for reason in state.health.reasons if reason.member == ordinal}
        is_serving = (
            state.can_accept_writes
            and members.is_pod_ready_at_ordinal(state.observation, ordinal)
            and codes <= {"claim_unknown"}
        )
        is_damaged = ordinal in declared_lost or not codes.isdisjoint(
            DAMAGED_VOLUME_CODES + EMPTY_VOLUME_CODES
        )
        if is_serving or (data_annotations.was_created_with_data(pvc) and not is_damaged):
            intact.append(ordinal)
    return intact


def were_volumes_restored(state: StepState, ordinals: Sequence[int], named: Container[str]) -> bool:
    """Return whether each of these members' PVCs was created with data, or has a volume in ``named``."""
    return bool(ordinals) and all(
        pvc and (data_annotations.was_created_with_data(pvc) or pvc["spec"]["volumeName"] in named)
        for pvc in map(state.find_pvc, ordinals)
    )


def offer_earlier_volumes(state: StepState, ordinals: Sequence[int]) -> list[str]:
    """Return a plan line about these members' recorded volumes, if all of them still exist."""
    volumes = [
        each["metadata"]["name"]
        for ordinal in ordinals
        if (each := find_last_known_good_volume(state, ordinal))
    ]
    line = f"to return to the data on the earlier volumes instead, set pc_volumes={','.join(volumes)}"
    return [line] if len(volumes) == len(ordinals) else []


def check_majority_uses_recorded_volumes(
    state: StepState, damage: VolumeLossAssessment, intact_ordinals: Sequence[int]
) -> Iterator[Reason]:
    """Yield a reason if the cluster depends on unrecorded volumes, which only the user can vouch for.

    Yield nothing if the PVCs were recreated empty and the recorded volumes can be bound again.
    """
    has_data = any(
        data_annotations.was_created_with_data(state.find_pvc(ordinal)) for ordinal in intact_ordinals
    )
    earlier_volumes = [
        volume["metadata"]["name"]
        for ordinal, volume in damage.released_volumes.items()
        if ordinal in intact_ordinals
    ]
    verified_ordinals = set(damage.surviving_ordinals) - set(intact_ordinals)
    if (
        not intact_ordinals
        or 2 * len(verified_ordinals) > len(damage.ordinals)
        or (earlier_volumes and not has_data)
    ):
        return

    condition = "is serving" if state.can_accept_writes else "may be intact"
    message = (
        f"The cluster {condition}, but members {list(intact_ordinals)} no longer have the volumes that they"
        f" last used (as recorded on StatefulSet {state.sts.name}). You must confirm that their current"
        " volumes contain your data. New volumes are expected after a tool such as Velero has recreated the"
        " PVCs with their data. Nothing was changed."
    )
    current = [pvc["spec"]["volumeName"] for pvc in map(state.find_pvc, intact_ordinals) if pvc]
    hint = (
        "If the members' current volumes have your data, fix any unhealthy member, then accept those volumes:"
        f" repeat the recovery with pc_volumes={','.join(current)}."
    )
    hint += "".join(f" Or, {line}." for line in offer_earlier_volumes(state, intact_ordinals))
    yield Reason("claim_unknown", message, hint=hint)
