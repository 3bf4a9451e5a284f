# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""May the claims that the members have now be recorded as theirs? Pure.

A claim that somebody deletes is made again by the controller, and its member starts empty: nothing else tells
it from the one before.
"""

from __future__ import annotations

import typing as t

from ..cluster import content, names, pvc_findings
from ..cluster.model import Health, Observation, Pvc, Reason
from ..cluster.pvc_findings import PvcBinding
from ..reasons import get_rule

UNKNOWN_PVC_CODE = "claim_unknown"


class PvcRecordResult(t.NamedTuple):
    """What became of the record."""

    changed: bool = False  # in check mode: would have
    unrecorded_pvcs: tuple[str, ...] = ()  # claims that are not recorded
    blockers: tuple[Reason, ...] = ()  # why not, where all are there


def list_unrecorded_pvcs(
    expected: t.Iterable[str], now: t.Mapping[str, PvcBinding], annotations: t.Mapping[str, str]
) -> tuple[str, ...]:
    """Names of members' claims that are not recorded as they are now, or are not there."""
    recorded = pvc_findings.read_pvc_record(annotations) or {}
    return tuple(name for name in expected if name not in now or recorded.get(name) != now[name])


def has_replaced_pvc(claims: t.Iterable[Pvc], annotations: t.Mapping[str, str]) -> bool:
    """Has any claim taken the place of a recorded one?"""
    recorded = pvc_findings.read_pvc_record(annotations) or {}
    return any(
        claim.name in recorded and claim.uid != recorded[claim.name].uid and not claim.terminating
        for claim in claims
    )


def is_transient(against: t.Iterable[Reason]) -> bool:
    """May time alone take all of this away?"""
    rules = [get_rule(reason.code) for reason in against]
    return not any(rule.is_stuck or rule.needs_intervention for rule in rules)


def find_recording_blockers(seen: Observation, verdict: Health, namespace: str) -> tuple[Reason, ...]:
    """Why not. A member on an unknown claim is believed beside a majority that stands on its own: where most
    volumes are new, all may hold the same because all have lost it.
    """
    others = tuple(r for r in verdict.reasons if r.code != UNKNOWN_PVC_CODE)
    if others:
        return others

    unknown = [r.member for r in verdict.reasons]
    if 2 * len(unknown) >= len(seen.members):
        text = (
            f"{len(unknown)} of {len(seen.members)} members stand on other volumes than recorded: they may"
            " hold the same because they have lost the same"
        )
        known = f"if they have lost nothing, take the record away: ``{_format_remove_record_command(seen, namespace)}``"
        return (Reason(UNKNOWN_PVC_CODE, f"{text}. ``restore`` a backup; or {known}, and ``deploy``"),)
    return content.check_content_identical(seen)


def _format_remove_record_command(seen: Observation, namespace: str) -> str:
    name = seen.sts.name if seen.sts else ""
    return f"kubectl annotate statefulset {name} -n {namespace} {names.PVC_RECORD_ANNOTATION}-"


def build_record_actions(name: str, recorded: PvcRecordResult) -> list[dict[str, str]]:
    """The write as one of a deployment's actions. :param name: the set's."""
    return [{"action": "record", "kind": "StatefulSet", "name": name}] if recorded.changed else []


def format_record_warnings(recorded: PvcRecordResult) -> list[str]:
    """Why the claims that are there were not accepted."""
    return [f"members' claims are not recorded: {r.code}: {r.message}" for r in recorded.blockers[:1]]
