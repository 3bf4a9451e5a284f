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

UNKNOWN = "claim_unknown"


class Recorded(t.NamedTuple):
    """What became of the record."""

    wrote: bool = False  # in check mode: would have
    left: tuple[str, ...] = ()  # claims that are not recorded
    against: tuple[Reason, ...] = ()  # why not, where all are there


def unrecorded(
    expected: t.Iterable[str], now: t.Mapping[str, PvcBinding], annotations: t.Mapping[str, str]
) -> tuple[str, ...]:
    """Names of members' claims that are not recorded as they are now, or are not there."""
    recorded = pvc_findings.read_pvc_record(annotations) or {}
    return tuple(name for name in expected if name not in now or recorded.get(name) != now[name])


def replaced(claims: t.Iterable[Pvc], annotations: t.Mapping[str, str]) -> bool:
    """Has any claim taken the place of a recorded one?"""
    recorded = pvc_findings.read_pvc_record(annotations) or {}
    return any(
        claim.name in recorded and claim.uid != recorded[claim.name].uid and not claim.terminating
        for claim in claims
    )


def passing(against: t.Iterable[Reason]) -> bool:
    """May time alone take all of this away?"""
    rules = [get_rule(reason.code) for reason in against]
    return not any(rule.is_stuck or rule.needs_intervention for rule in rules)


def against(seen: Observation, verdict: Health, namespace: str) -> tuple[Reason, ...]:
    """Why not. A member on an unknown claim is believed beside a majority that stands on its own: where most
    volumes are new, all may hold the same because all have lost it.
    """
    others = tuple(r for r in verdict.reasons if r.code != UNKNOWN)
    if others:
        return others

    unknown = [r.member for r in verdict.reasons]
    if 2 * len(unknown) >= len(seen.members):
        text = (
            f"{len(unknown)} of {len(seen.members)} members stand on other volumes than recorded: they may"
            " hold the same because they have lost the same"
        )
        known = f"if they have lost nothing, take the record away: ``{_forget(seen, namespace)}``"
        return (Reason(UNKNOWN, f"{text}. ``restore`` a backup; or {known}, and ``deploy``"),)
    return content.check_content_identical(seen)


def _forget(seen: Observation, namespace: str) -> str:
    name = seen.sts.name if seen.sts else ""
    return f"kubectl annotate statefulset {name} -n {namespace} {names.PVC_RECORD_ANNOTATION}-"


def told(name: str, recorded: Recorded) -> list[dict[str, str]]:
    """The write as one of a deployment's actions. :param name: the set's."""
    return [{"action": "record", "kind": "StatefulSet", "name": name}] if recorded.wrote else []


def warnings(recorded: Recorded) -> list[str]:
    """Why the claims that are there were not accepted."""
    return [f"members' claims are not recorded: {r.code}: {r.message}" for r in recorded.against[:1]]
