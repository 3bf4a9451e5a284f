# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a member's volume may not be replaced, all of it, and what would be done: facts in, refusals and a plan
out. Pure.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import names
from ..cluster.model import Pvc, Reason
from ..cluster.names import (
    PHASE_HELD,
    PHASE_LEFT,
    PHASE_RELEASED,
    PHASE_SEEDED,
    REPLACING_FINALIZER,
    ReplacementRecord,
)
from ..errors import Refused
from ..k8s.volume_commands import format_delete_pv_command
from ..operation import raft_membership
from ..reasons import get_rule
from ..volumes.model import PersistentVolumeView
from . import decide, seed, write_pause
from .model import ReplaceOptions, ReplaceState
from .steps import build_initial_record


def check_preconditions(look: ReplaceState, goal: ReplaceOptions, live: Object | None) -> list[Refused]:
    """Every reason against beginning, or against going on with what another run has begun; none is a go.

    :param live: the StatefulSet as the API server has it.
    """
    return [Refused(reason.code, reason.message) for reason in _list_blockers(look, goal, live)]


def _list_blockers(look: ReplaceState, goal: ReplaceOptions, live: Object | None) -> list[Reason]:
    if look.observation.sts is None or live is None:
        return [Reason("set_missing", "the StatefulSet does not exist")]
    case = decide.find_target_member(look, goal)
    if case is None:
        known = ", ".join(str(m.ordinal) for m in look.observation.members) or "none"
        return [Reason("ordinal_unknown", f"there is no member {goal.ordinal}; the ordinals are {known}")]

    templates = [each["metadata"]["name"] for each in live["spec"].get("volumeClaimTemplates", [])]
    if len(templates) != 1:
        text = (
            f"its claim templates are {', '.join(templates) or 'none'}: only a member with one volume can be"
            " replaced"
        )
        return [Reason("no_claim_template", text)]

    note = names.read_unfinished_replacement(case.sts.annotations)
    if note and note.ordinal != goal.ordinal:
        return [decide.build_unfinished_reason(note)]

    if note and note.source is not None:  # nothing keeps anybody from bringing it back
        return []

    if note is None:
        found = list(decide.list_start_blockers(look, goal, case.membership))
    else:
        against = raft_membership.find_replacement_blockers(
            case.membership, look.observation, look.health, goal.health_limits, keeps_vote=note.by_copy
        )
        found = [r for r in against if not get_rule(r.code).is_transient]  # an election is waited for
        if note.by_copy:
            found += seed.check_requested_source(look, goal)
        if note.by_copy and note.phase == PHASE_HELD and goal.file_copy_bytes is not None:
            found += write_pause.list_blockers(look, goal)
    if isinstance(look.volume, Reason):
        found.append(look.volume)
    return sorted(found, key=lambda reason: reason.code != "nothing_to_replace")


def is_finished(look: ReplaceState, goal: ReplaceOptions) -> bool:
    """A run before this one has done it, and the member serves."""
    case = decide.find_target_member(look, goal)
    return (
        case is not None
        and not goal.discard_volume
        and decide.is_already_replaced(case.membership, case.record)
    )


def build_plan(look: ReplaceState, goal: ReplaceOptions) -> list[Object]:
    """The steps that are still to be taken, in their order."""
    case = decide.find_target_member(look, goal)
    if case is None or is_finished(look, goal):
        return []

    membership = case.membership
    m = membership.member
    note = names.read_unfinished_replacement(case.sts.annotations) or build_initial_record(m, look, goal)
    name = f"{case.sts.name}-{goal.ordinal}"
    voting = (
        bool(membership.voter_in_groups) or not membership.leader_statuses
    )  # nobody denies it while nobody leads
    copied = note.by_copy and voting

    steps: list[Object] = []
    if note.phase == PHASE_HELD:
        steps += _plan_pvc_retirement(m.pvc, look.volume)
        if m.pod:
            steps.append({"step": "stop", "object": name})
        if copied:
            steps += _plan_write_pause(look, goal)
            why = seed.explain_empty_volume_risk(membership, look.observation, look.health)
            steps.append({"step": "copy", "object": name, "why": why or "it was asked for"})
        elif membership.voter_in_groups:
            steps.append({"step": "leave", "object": name, "groups": sorted(membership.voter_in_groups)})
    if note.phase in (PHASE_HELD, PHASE_LEFT, PHASE_SEEDED):
        steps.append({"step": "release", "object": m.pvc.name if m.pvc else ""})

    if copied:
        steps.append({"step": "start", "object": name})
        return steps
    joined = membership.voter_in_groups if note.phase == PHASE_RELEASED else frozenset()
    steps.append(
        {"step": "join", "object": name, "groups": sorted(membership.leader_statuses.keys() - joined)}
    )
    return steps


def _plan_write_pause(look: ReplaceState, goal: ReplaceOptions) -> list[Object]:
    why = write_pause.explain_planned_pause(look, goal)
    if why is None:
        return []
    return [
        {
            "step": "pause",
            "object": "writes",
            "why": why.message,
            "seconds": round(write_pause.estimate_pause(look, goal).expected_seconds, 1),
            "bytes": goal.file_copy_bytes,
        }
    ]


def _plan_pvc_retirement(claim: Pvc | None, volume: PersistentVolumeView | Reason | None) -> list[Object]:
    if claim is None:
        return []

    steps: list[Object] = []
    if isinstance(volume, PersistentVolumeView) and volume.reclaim_policy != "Retain":
        steps.append({"step": "keep", "object": claim.volume})
    if not claim.terminating:
        if REPLACING_FINALIZER not in claim.finalizers:
            steps.append({"step": "hold", "object": claim.name})
        steps.append({"step": "delete", "object": claim.name})
    return steps


def list_retained_volumes(note: ReplacementRecord | None, before: t.Iterable[str] = ()) -> list[Object]:
    """The volumes that stay, each with the command that removes it together with its data.

    :param before: what earlier replacements have left.
    """
    volumes = note.volumes if note else ()
    return [
        {"volume": name, "remove": format_delete_pv_command(name)}
        for name in dict.fromkeys([*before, *volumes])
    ]
