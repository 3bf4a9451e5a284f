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
from . import manifests
from .manifests import SigningKeys, StoredBackup


class RetentionCandidate(t.NamedTuple):
    """One backup, as far as it matters here."""

    id: str
    created_at: str  # RFC 3339
    is_verified: bool
    restores_every_member: bool = True  # a restore brings back the data of every member


@dataclass(frozen=True)
class RetentionPolicy:
    """How many to keep; all zero keeps everything."""

    keep_last: int = 0
    keep_daily: int = 0
    keep_weekly: int = 0

    @property
    def is_enabled(self) -> bool:
        """Is anything ever removed?"""
        return bool(self.keep_last or self.keep_daily or self.keep_weekly)


def select_expired_ids(backups: t.Sequence[RetentionCandidate], rules: RetentionPolicy) -> list[str]:
    """Ids that may be removed, the oldest first. Only a verified backup takes a place; an unverified one goes
    once a newer verified one is kept. The newest complete backup always stays.
    """
    verified = [backup for backup in backups if backup.is_verified]
    if not rules.is_enabled or not verified:
        return []

    good = sorted(verified, key=lambda backup: backup.created_at, reverse=True)
    last = max(rules.keep_last, 1)  # the newest that is verified stays, whatever the rules say
    keep = {backup.id for backup in good[:last]}
    keep.update([backup.id for backup in good if backup.restores_every_member][:1])
    keep |= _select_newest_per_period(good, rules.keep_daily, lambda at: at.strftime("%Y-%m-%d"))
    keep |= _select_newest_per_period(good, rules.keep_weekly, lambda at: at.strftime("%G-%V"))

    newest = good[0].created_at
    old = [backup for backup in backups if backup.id not in keep and backup.created_at < newest]
    old.sort(key=lambda backup: backup.created_at)
    return [backup.id for backup in old]


def _select_newest_per_period(
    good: t.Sequence[RetentionCandidate], number: int, period: t.Callable[[datetime], str]
) -> set[str]:
    found: dict[str, str] = {}
    for backup in good:
        found.setdefault(period(parse_timestamp(backup.created_at)), backup.id)
    newest = list(found.values())
    return set(newest[:number])


def parse_timestamp(text: str) -> datetime:
    """A time in UTC."""
    return datetime.fromisoformat(text.replace("Z", "+00:00")).astimezone(UTC)


MIN_VERIFIED_LEVEL = 1  # the level from which a backup does


def find_problem_code(backup: StoredBackup, known: SigningKeys | None) -> str:
    """The code of what is wrong with it; empty where nothing is."""
    if backup.problem_code:
        return str(backup.problem_code)
    if not backup.is_finished:
        return "backup_unfinished"
    wrong = manifests.find_signature_problem(backup.manifest, backup.signature, known)
    read_unsigned = wrong and not get_rule(wrong).manifest_untrusted
    if read_unsigned and not manifests.is_well_formed(backup.manifest):
        return "manifest_damaged"
    if not wrong and backup.manifest["level"] < MIN_VERIFIED_LEVEL:
        return "backup_unverified"
    return wrong


def build_backup_row(backup: StoredBackup, known: SigningKeys | None, now: float) -> Object:
    """One backup, told."""
    paper = backup.manifest
    wrong = find_problem_code(backup, known) or ("snapshot_gone" if backup.is_data_lost else "")
    proven = manifests.read_restore_test_time(backup.restore_test_record, backup.id, known)
    told: Object = {
        "id": backup.id,
        "where": backup.found_in,
        "reason": wrong,
        "counts": not wrong,
        "proven": proven,
        "key": backup.signature.key,
    }
    if not paper or get_rule(wrong).manifest_untrusted:
        nothing = {"created": "", "age_seconds": 0, "grade": "", "method": "", "level": 0, "bytes": 0}
        return {**told, **nothing, "fence": {}, "complete": False}

    age = now - parse_timestamp(paper["created"]).timestamp()
    parts = {name: paper[name] for name in ("created", "grade", "method", "fence")}
    parts |= {"bytes": manifests.total_bytes(paper), "complete": manifests.restores_every_member(paper)}
    return {**told, **parts, "age_seconds": int(age), "level": 3 if proven else paper["level"]}


def warn_about_lost_signing_key(backups: t.Sequence[StoredBackup]) -> list[Reason]:
    """Told where a key had to be made though there are backups that were signed with another."""
    signed = [backup.id for backup in backups if backup.signature.hmac]
    if not signed:
        return []
    text = (
        f"there was no signing key, and a new one was made: {len(signed)} backups, the newest {signed[0]},"
        " were signed with another and do not count until that stands in the Secret too"
    )
    return [Reason("signing_key_new", text)]


def check_backup_freshness(rows: t.Sequence[Object], hours: int, days: int, now: float) -> list[Refused]:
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

    proofs = [now - parse_timestamp(row["proven"]).timestamp() for row in rows if row["proven"]]
    if days and not any(age < days * 86400 for age in proofs):
        has = "there was none"
        if proofs:
            has = f"the last was {int(min(proofs) // 86400)} days ago"
        text = f"a restore within {days} days is demanded: {has}"
        found.append(Refused("proof_too_old", text))
    return found


def merge_backup_lists(
    first: t.Sequence[StoredBackup], second: t.Sequence[StoredBackup], known: SigningKeys | None
) -> list[StoredBackup]:
    """Both lists as one, the newest first. What is in both is told as the first has it, unless only the
    second has it as it was signed: whoever may edit one place takes no backup away.
    """

    def proven(backup: StoredBackup) -> bool:
        return (
            backup.is_finished
            and not backup.problem_code
            and not manifests.find_signature_problem(backup.manifest, backup.signature, known)
        )

    found: dict[str, StoredBackup] = {}
    for backup in (*second, *first):
        other = found.get(backup.id)
        if other is None or proven(backup) or not proven(other):
            found[backup.id] = backup
    return [found[backup] for backup in sorted(found, reverse=True)]
