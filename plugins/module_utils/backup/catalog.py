# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which backups are kept, and how they are listed. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass
from datetime import datetime

from ..aliases import Object
from ..cluster.model import Reason
from ..compat import UTC
from ..errors import Refused
from ..reasons import get_rule
from . import manifest
from .manifest import Keys, Stored


class Kept(t.NamedTuple):
    """One backup, as far as it matters here."""

    id: str
    created: str  # RFC 3339
    verified: bool
    complete: bool = True  # a restore brings back the data of every member


@dataclass(frozen=True)
class Rules:
    """How many to keep; all zero keeps everything."""

    last: int = 0
    daily: int = 0
    weekly: int = 0

    @property
    def any(self) -> bool:
        """Is anything ever removed?"""
        return bool(self.last or self.daily or self.weekly)


def surplus(backups: t.Sequence[Kept], rules: Rules) -> list[str]:
    """Ids that may be removed, the oldest first. Only a verified backup takes a place; an unverified one goes
    once a newer verified one is kept. The newest complete backup always stays.
    """
    verified = [backup for backup in backups if backup.verified]
    if not rules.any or not verified:
        return []

    good = sorted(verified, key=lambda backup: backup.created, reverse=True)
    last = max(rules.last, 1)  # the newest that is verified stays, whatever the rules say
    keep = {backup.id for backup in good[:last]}
    keep.update([backup.id for backup in good if backup.complete][:1])
    keep |= _newest_of_each(good, rules.daily, lambda at: at.strftime("%Y-%m-%d"))
    keep |= _newest_of_each(good, rules.weekly, lambda at: at.strftime("%G-%V"))

    newest = good[0].created
    old = [backup for backup in backups if backup.id not in keep and backup.created < newest]
    old.sort(key=lambda backup: backup.created)
    return [backup.id for backup in old]


def _newest_of_each(good: t.Sequence[Kept], number: int, period: t.Callable[[datetime], str]) -> set[str]:
    found: dict[str, str] = {}
    for backup in good:
        found.setdefault(period(moment(backup.created)), backup.id)
    newest = list(found.values())
    return set(newest[:number])


def moment(text: str) -> datetime:
    """A time in UTC."""
    return datetime.fromisoformat(text.replace("Z", "+00:00")).astimezone(UTC)


COUNTS = 1  # the level from which a backup does


def reason(backup: Stored, known: Keys | None) -> str:
    """The code of what is wrong with it; empty where nothing is."""
    if backup.trouble:
        return str(backup.trouble)
    if not backup.finished:
        return "backup_unfinished"
    wrong = manifest.verify(backup.paper, backup.seal, known)
    read_unsigned = wrong and not get_rule(wrong).manifest_untrusted
    if read_unsigned and not manifest.complete(backup.paper):
        return "manifest_damaged"
    if not wrong and backup.paper["level"] < COUNTS:
        return "backup_unverified"
    return wrong


def row(backup: Stored, known: Keys | None, now: float) -> Object:
    """One backup, told."""
    paper = backup.paper
    wrong = reason(backup, known) or ("snapshot_gone" if backup.lost else "")
    proven = manifest.proven(backup.proof, backup.id, known)
    told: Object = {
        "id": backup.id,
        "where": backup.where,
        "reason": wrong,
        "counts": not wrong,
        "proven": proven,
        "key": backup.seal.key,
    }
    if not paper or get_rule(wrong).manifest_untrusted:
        nothing = {"created": "", "age_seconds": 0, "grade": "", "method": "", "level": 0, "bytes": 0}
        return {**told, **nothing, "fence": {}, "complete": False}

    age = now - moment(paper["created"]).timestamp()
    parts = {name: paper[name] for name in ("created", "grade", "method", "fence")}
    parts |= {"bytes": manifest.total_bytes(paper), "complete": manifest.restores_every_member(paper)}
    return {**told, **parts, "age_seconds": int(age), "level": 3 if proven else paper["level"]}


def orphaned(backups: t.Sequence[Stored]) -> list[Reason]:
    """Told where a key had to be made though there are backups that were signed with another."""
    signed = [backup.id for backup in backups if backup.seal.hmac]
    if not signed:
        return []
    text = (
        f"there was no signing key, and a new one was made: {len(signed)} backups, the newest {signed[0]},"
        " were signed with another and do not count until that stands in the Secret too"
    )
    return [Reason("signing_key_new", text)]


def stale(rows: t.Sequence[Object], hours: int, days: int, now: float) -> list[Refused]:
    """Why what there is does not insure against an update that goes wrong. :param hours: of a backup. :param
    days: of a proof; 0 asks for none.
    """
    found = []
    ages = [row["age_seconds"] for row in rows if row["counts"]]
    if hours and not any(age < hours * 3600 for age in ages):
        has = "there is none that counts"
        if ages:
            has = f"the newest that counts is {min(ages) // 3600} h old"
        text = f"a backup younger than {hours} h is demanded: {has}"
        found.append(Refused("backup_too_old", text))

    proofs = [now - moment(row["proven"]).timestamp() for row in rows if row["proven"]]
    if days and not any(age < days * 86400 for age in proofs):
        has = "there was none"
        if proofs:
            has = f"the last was {int(min(proofs) // 86400)} days ago"
        text = f"a restore within {days} days is demanded: {has}"
        found.append(Refused("proof_too_old", text))
    return found


def merged(first: t.Sequence[Stored], second: t.Sequence[Stored], known: Keys | None) -> list[Stored]:
    """Both lists as one, the newest first. What is in both is told as the first has it, unless only the
    second has it as it was signed: whoever may edit one place takes no backup away.
    """

    def proven(backup: Stored) -> bool:
        return (
            backup.finished and not backup.trouble and not manifest.verify(backup.paper, backup.seal, known)
        )

    found: dict[str, Stored] = {}
    for backup in (*second, *first):
        other = found.get(backup.id)
        if other is None or proven(backup) or not proven(other):
            found[backup.id] = backup
    return [found[backup] for backup in sorted(found, reverse=True)]
