# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the volumes that the user wants the members to use (``pc_volumes``). Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ...base.errors import Refused
from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.volumes import used_together
from ...cluster.volumes.kept import ClusterVolume
from ...cluster.volumes.model import parse_persistent_volume

LIST_HINT = "To list the kept volumes, run the ``backup`` playbook with ``pc_list_kept=true``."


def select_named_volumes(
    requested: Iterable[str], volumes: Mapping[str, ClusterVolume], member_pvcs: Collection[str]
) -> dict[str, ClusterVolume]:
    """Return the named volumes by PVC name.

    :raises Refused: a volume cannot be used, or the volumes were not in use at the same time.
    """
    chosen: dict[str, ClusterVolume] = {}
    for name in dict.fromkeys(requested):
        volume = volumes.get(name)
        if volume is None:
            raise _build_error(f"{name} is not a PersistentVolume of this cluster")
        if volume.has_left_raft or not (volume.pvc in member_pvcs or volume.pvc.endswith(f"-{BROKER_ID}")):
            raise _build_error(f"volume {name} belonged to a member that has left the cluster")
        if not volume.is_kept and not _is_bound_or_reserved(volume):
            raise _build_error(f"volume {name} is being deleted")
        if volume.pvc in chosen:
            raise _build_error(f"{chosen[volume.pvc].name} and {name} are both volumes of PVC {volume.pvc}")
        chosen[volume.pvc] = volume

    times = {volume.replaced_at for volume in chosen.values() if volume.is_kept}
    if len(times) > 1:
        raise _build_error("the volumes were replaced at different times, so their raft logs do not match")
    together = [each for each in volumes.values() if each.is_kept and each.replaced_at in times - {""}]
    if missing := [each.name for each in together if each not in chosen.values()]:
        raise _build_error(
            f"the volumes can be used only together with {', '.join(missing)}, because all of them were"
            " replaced at the same time"
        )
    volume_names = {pvc: volume.name for pvc, volume in chosen.items()}
    if mixture := used_together.explain_mixture(
        volume_names, [each.raw for each in volumes.values()], member_pvcs
    ):
        raise _build_error(mixture)
    return chosen


def describe_unverified_volumes(chosen: Mapping[str, ClusterVolume]) -> list[str]:
    """Return a plan line if no record shows that the named volumes belong together."""
    unverified = [
        each.name
        for each in chosen.values()
        if each.is_kept and not each.replaced_at and not used_together.read_record(each.raw)
    ]
    line = (
        f"nothing records which cluster last used {', '.join(unverified)}: make sure that all volumes in"
        " pc_volumes belong to one cluster"
    )
    return [line] if unverified and len(chosen) > 1 else []


def check_one_history(
    chosen: Mapping[str, ClusterVolume], recorded: Mapping[str, str], member_pvcs: Collection[str]
) -> None:
    """Raise Refused if some members would return to an earlier state, and others would not.

    :param recorded: the last known good volume of each PVC.
    """
    earlier = {pvc for pvc, volume in chosen.items() if volume.is_kept and recorded.get(pvc) != volume.name}
    has_switched = all(pvc in chosen and recorded.get(pvc) == chosen[pvc].name for pvc in member_pvcs)
    if earlier and not has_switched and (missing := [pvc for pvc in member_pvcs if pvc not in earlier]):
        raise _build_error(
            "all members must return together to their earlier volumes, but"
            f" no kept volume of {', '.join(missing)} is named"
        )


def _is_bound_or_reserved(volume: ClusterVolume) -> bool:
    view = parse_persistent_volume(volume.raw)
    return not view.terminating and (view.phase in ("Bound", "Available") or not view.pvc_uid)


def _build_error(problem: str) -> Refused:
    return Refused("bad_input", f"Cannot use pc_volumes: {problem}.", LIST_HINT)
