# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the backups that retention removes, and builds the backup list. Does no I/O."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime

from ..base.aliases import Object
from ..base.compat import UTC
from ..base.errors import Refused
from ..base.reasons import get_rule
from ..base.untrusted import try_parse_record
from ..cluster.model import Reason
from ..records.signed_manifest import RestoreTestRecord, SigningKeys, read_restore_test_time
from . import lineage
from .key_files import LegacyKey
from .manifests import StoredBackup

MAX_NAMED_BACKUPS = 10  # in one message


class RetentionCandidate(t.NamedTuple):
    """The facts about one backup that the retention policy needs."""

    id: str
    created_at: str  # RFC 3339
    is_verified: bool
    restores_every_member: bool = True  # a restore brings back the data of every member
    sequence: int = 0  # see ``Manifest.sequence``
    has_broker_volume: bool = False
    may_lack_broker_messages: bool = False

    @property
    def position(self) -> tuple[int, str]:
        """The key that sorts backups in the order of their creation, even after the clock was set back."""
        return self.sequence, self.created_at


@dataclass(frozen=True)
class RetentionPolicy:
    """How many backups to keep. If all counts are 0, every backup is kept."""

    keep_last: int = 0
    keep_daily: int = 0
    keep_weekly: int = 0
    only_scheduled: bool = False  # other backups neither count nor expire

    @property
    def is_enabled(self) -> bool:
        """Return whether the policy can remove any backup."""
        return bool(self.keep_last or self.keep_daily or self.keep_weekly)


# For a scheduled backup without any retention rule. ``keep_last`` serves schedules that run more than daily.
DEFAULT_SCHEDULED_RETENTION = RetentionPolicy(keep_last=7, keep_daily=7, keep_weekly=4, only_scheduled=True)


def select_expired_backup_ids(backups: Sequence[RetentionCandidate], policy: RetentionPolicy) -> list[str]:
    """Return the IDs of the backups that the policy allows deleting, oldest first.

    Only verified backups count towards the policy's limits. An unverified backup expires once a newer
    verified backup is kept. The newest backup that restores every member is always kept. So is the newest
    backup of the broker's volume, until a backup shows that no messages are stored on that broker.
    """
    verified = [backup for backup in backups if backup.is_verified]
    if not policy.is_enabled or not verified:
        return []

    newest_first = sorted(verified, key=lambda backup: backup.position, reverse=True)
    keep_count = max(policy.keep_last, 1)  # the newest verified backup is always kept
    kept_ids = {backup.id for backup in newest_first[:keep_count]}
    kept_ids.update([backup.id for backup in newest_first if backup.restores_every_member][:1])
    if newest_first[0].may_lack_broker_messages:
        kept_ids.update([backup.id for backup in newest_first if backup.has_broker_volume][:1])
    kept_ids |= _select_newest_per_period(
        newest_first, policy.keep_daily, lambda created: created.strftime("%Y-%m-%d")
    )
    kept_ids |= _select_newest_per_period(
        newest_first, policy.keep_weekly, lambda created: created.strftime("%G-%V")
    )

    expired = [
        backup
        for backup in backups
        if backup.id not in kept_ids and backup.position < newest_first[0].position
    ]
    expired.sort(key=lambda backup: backup.position)
    return [backup.id for backup in expired]


def _select_newest_per_period(
    newest_first: Sequence[RetentionCandidate],
    period_count: int,
    format_period: Callable[[datetime], str],
) -> set[str]:
    id_by_period: dict[str, str] = {}
    for backup in newest_first:
        id_by_period.setdefault(format_period(parse_datetime(backup.created_at)), backup.id)
    newest_ids = list(id_by_period.values())
    return set(newest_ids[:period_count])


def format_backup_ids(backup_ids: Sequence[str]) -> str:
    """Return ``backup A`` or ``backups A, B``. Of a long list, only the first IDs are named."""
    text = f"backup{'s' if len(backup_ids) > 1 else ''} {', '.join(backup_ids[:MAX_NAMED_BACKUPS])}"
    unnamed_count = len(backup_ids) - MAX_NAMED_BACKUPS
    return f"{text} and {unnamed_count} more" if unnamed_count > 0 else text


def parse_datetime(text: str) -> datetime:
    """Parse an RFC 3339 timestamp and return it in UTC."""
    return datetime.fromisoformat(text).astimezone(UTC)


MIN_VERIFIED_LEVEL = 1  # a backup is valid once every file was read back from storage


def find_problem_code(backup: StoredBackup, signing_keys: SigningKeys | None, needs_key: bool = True) -> str:
    """Return the reason code that makes a backup invalid, or an empty string if the backup is valid.

    :param needs_key: False to judge the backup as if its signature were valid when there is no key.
    """
    if not backup.is_finished and backup.stored.is_intact:
        return "backup_unfinished"
    problem_code = backup.stored.find_problem(signing_keys)
    if problem_code and (needs_key or problem_code != "signature_unknown"):
        return problem_code
    if backup.manifest.level < MIN_VERIFIED_LEVEL:
        return "backup_unverified"
    return "members_differed" if backup.manifest.difference else ""


def is_finished_and_signed(backup: StoredBackup, signing_keys: SigningKeys | None) -> bool:
    """Return whether the backup's manifest is trusted and readable. The data may be unverified or lost."""
    return backup.is_finished and not backup.stored.find_problem(signing_keys)


def get_restore_test_time(
    backup: StoredBackup, signing_keys: SigningKeys | None, needs_key: bool = True
) -> str:
    """Return when the backup passed a restore test; empty if no valid record says so."""
    if signing_keys or needs_key:
        return read_restore_test_time(backup.restore_test_record, backup.id, signing_keys)
    record = try_parse_record(RestoreTestRecord, backup.restore_test_record)
    return record.at if record else ""


def build_backup_row(
    backup: StoredBackup, signing_keys: SigningKeys | None, now: float, needs_key: bool = True
) -> Object:
    """Return the entry for one backup in the result of ``pc_backup_info``."""
    problem_code = find_problem_code(backup, signing_keys, needs_key) or (
        "snapshot_gone" if backup.is_data_lost else ""
    )
    restore_tested_at = get_restore_test_time(backup, signing_keys, needs_key)
    row: Object = {
        "id": backup.id,
        "where": backup.found_in,
        "reason": problem_code,
        "counts": not problem_code,
        "proven": restore_tested_at,
        "signature_checked": bool(signing_keys),
        "key": backup.stored.signature.key,
    }
    if not backup.is_readable or get_rule(problem_code).manifest_untrusted:
        empty_fields = {"created": "", "age_seconds": 0, "grade": "", "method": "", "level": 0, "bytes": 0}
        return {**row, **empty_fields, "fence": {}, "complete": False}

    manifest = backup.manifest
    return {
        **row,
        "created": manifest.created,
        "grade": manifest.grade,
        "method": manifest.method,
        "fence": manifest.fence,
        "bytes": manifest.total_bytes,
        "complete": manifest.restores_every_member,
        "age_seconds": int(now - parse_datetime(manifest.created).timestamp()),
        "level": 3 if restore_tested_at else manifest.level,
    }


def warn_about_lost_signing_key(backups: Sequence[StoredBackup]) -> list[Reason]:
    """Return a warning if any existing backup is signed, or else an empty list.

    Call this after creating a new signing key, because that key cannot verify the older signatures.
    """
    signed_ids = [backup.id for backup in backups if backup.stored.signature.hmac]
    if not signed_ids:
        return []
    text = (
        "No signing key was found, so a new key was created. Save it outside the cluster."
        f" {len(signed_ids)} existing backup(s) were signed with another key; the newest is {signed_ids[0]}."
        " These backups are treated as invalid until you add their key to the signing key Secret. If their"
        " key is lost, you can still restore one of them: save and delete that Secret, and set"
        " pc_accept_unsigned."
    )
    return [Reason("signing_key_new", text)]


def warn_about_legacy_signatures(
    backups: Iterable[StoredBackup], signing_keys: SigningKeys | None
) -> list[Reason]:
    """Return warnings about the backups and restore test records that only a ``LegacyKey`` matches."""
    subjects_by_flaw: dict[str, list[str]] = {}
    unsigned_ids = []
    for backup in backups:
        if backup.stored.has_guessable_signature(signing_keys):
            unsigned_ids.append(backup.id)
        subject, flaw = _find_legacy_signature(backup, signing_keys)
        if flaw:
            subjects_by_flaw.setdefault(flaw, []).append(subject)
    text = (
        f"A comment or title of the signing key file has signed {format_backup_ids(unsigned_ids)}. Others"
        " could guess that line, so such a backup counts as unsigned: it satisfies no age limit, retention"
        " does not delete it, and a restore needs pc_accept_unsigned. Take a new backup."
    )
    return ([Reason("signing_key_legacy", text)] if unsigned_ids else []) + [
        build_legacy_signature_warning(
            subjects[0] + (f" and {len(subjects) - 1} more" if subjects[1:] else ""), flaw
        )
        for flaw, subjects in subjects_by_flaw.items()
    ]


def _find_legacy_signature(backup: StoredBackup, signing_keys: SigningKeys | None) -> tuple[str, str]:
    """Return the part of a backup that a ``LegacyKey`` signed, and the key's flaw. The flaw may be empty."""
    flaw = find_key_flaw(signing_keys, backup.stored.is_signed_by)
    if flaw:
        return f"backup {backup.id}", flaw
    flaw = find_key_flaw(
        signing_keys,
        lambda keys: read_restore_test_time(backup.restore_test_record, backup.id, keys),
    )
    return f"the restore test of backup {backup.id}", flaw


def find_key_flaw(signing_keys: SigningKeys | None, is_signed: Callable[[SigningKeys], object]) -> str:
    """Return the flaw of the ``LegacyKey`` that made a signature. The result is empty for any other key.

    :param is_signed: returns whether one of the given keys made the signature.
    """
    legacy = tuple(key for key in signing_keys or () if isinstance(key, LegacyKey))
    current = tuple(key for key in signing_keys or () if not isinstance(key, LegacyKey))
    if is_signed(current) or not is_signed(legacy):
        return ""
    return next(key.flaw for key in legacy if is_signed((key,)))


def build_legacy_signature_warning(subject: str, flaw: str) -> Reason:
    """Return the warning that a signature was accepted although a ``LegacyKey`` made it."""
    text = (
        f"The signature of {subject} is accepted, but its signing key was {flaw}. Take a new backup. As long"
        " as you need the older backups, keep an unchanged copy of the key file or Secret to verify them."
    )
    return Reason("signing_key_legacy", text)


def check_backup_freshness(
    rows: Sequence[Object], max_backup_hours: int, max_drill_days: int, now: float
) -> list[Refused]:
    """Check that the newest backup and the last restore test are recent enough to allow a cluster update.

    Return the failed preconditions. An empty list means that the update can proceed.

    :param max_backup_hours: the maximum age of the newest valid backup; 0 disables this check.
    :param max_drill_days: the maximum age of the last restore test; 0 disables this check.
    """
    refusals = []
    backup_ages = [row["age_seconds"] for row in rows if row["counts"]]
    if max_backup_hours and not any(age < max_backup_hours * 3600 for age in backup_ages):
        detail = "there is no valid backup"
        if backup_ages:
            detail = f"the newest valid backup is {min(backup_ages) // 3600} h old"
        text = f"Cannot update the cluster without a backup from the last {max_backup_hours} h: {detail}."
        refusals.append(Refused("backup_too_old", text))

    drill_ages = [now - parse_datetime(row["proven"]).timestamp() for row in rows if row["proven"]]
    if max_drill_days and not any(age < max_drill_days * 86400 for age in drill_ages):
        detail = "no restore test is recorded"
        if drill_ages:
            detail = f"the last restore test was {int(min(drill_ages) // 86400)} days ago"
        text = (
            f"Cannot update the cluster without a restore test in the last {max_drill_days} days: {detail}."
        )
        refusals.append(Refused("proof_too_old", text))
    return refusals


def warn_if_recent_backups_are_incomplete(rows: Sequence[Object], max_backup_hours: int) -> list[Reason]:
    """Return a warning if only incomplete backups satisfy the age limit."""
    recent = [row for row in rows if row["counts"] and row["age_seconds"] < max_backup_hours * 3600]
    if not recent or any(row["complete"] for row in recent):
        return []
    text = f"Backup {recent[0]['id']} is recent enough, but lacks the MQTT messages of at least one volume."
    return [Reason("messages_not_covered", text)]


def merge_backup_lists(
    preferred: Sequence[StoredBackup], fallback: Sequence[StoredBackup], signing_keys: SigningKeys | None
) -> list[StoredBackup]:
    """Merge two lists of backups into one, newest first.

    For a backup in both lists, the entry from ``preferred`` is used, unless only the entry from ``fallback``
    is finished and validly signed. Editing the manifest in one location therefore cannot hide a backup.
    """
    by_id: dict[str, StoredBackup] = {}
    for backup in (*fallback, *preferred):
        existing = by_id.get(backup.id)
        if (
            existing is None
            or is_finished_and_signed(backup, signing_keys)
            or not is_finished_and_signed(existing, signing_keys)
        ):
            by_id[backup.id] = backup
    return lineage.sort_newest_first(list(by_id.values()))


def warn_about_unused_repository(is_unused: bool) -> list[Reason]:
    """Return the warning that a repository is configured, but that backups do not go there."""
    text = (
        "pc_backup_repository is set, but the backups are only VolumeSnapshots. To use the repository,"
        " back up with that variable and without pc_backup_method=snapshot."
    )
    return [Reason("repository_unused", text)] if is_unused else []
