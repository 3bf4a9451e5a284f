# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes how well backups protect a cluster: their age, and what a restore would lose. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ...backups import catalog, lineage
from ...backups.catalog import warn_about_unused_repository
from ...backups.local_snapshots import warn_about_snapshots_on_nodes
from ...backups.manifests import StoredBackup
from ...base.aliases import Object
from ...base.timestamps import parse_timestamp
from ...cluster.health.raft import get_leader_status_by_group
from ...cluster.health.report import format_duration_in_one_unit
from ...cluster.model import Health, Observation, Reason
from ...records.signed_manifest import SigningKeys

HOUR, DAY = 3600, 86400
SUBJECTS = {"backup": "backup", "drill": "restore test"}  # by playbook


class LastSuccesses(t.NamedTuple):
    """The newest usable backup, with the Unix times of it and of the newest restore test (0: none)."""

    backup: StoredBackup | None
    backup_time: int
    restore_test_time: int


def find_last_successes(backups: Sequence[StoredBackup], keys: SigningKeys | None) -> LastSuccesses:
    """Return the newest usable backup and restore test. Without keys, signatures are not checked.

    ``status`` needs no key, because an account that only observes should not be able to sign backups.
    """
    usable = [backup for backup in backups if _is_usable(backup, keys)]
    newest = next(iter(lineage.sort_newest_first(usable)), None)
    restore_test_time = max((_get_restore_test_time(backup, keys) for backup in backups), default=0)
    return LastSuccesses(newest, _get_creation_time(newest) if newest else 0, restore_test_time)


def summarize_protection(
    backups: Sequence[StoredBackup] | Reason,
    keys: SigningKeys | None,
    observation: Observation,
    health: Health,
) -> Object:
    """Return the ``protection`` result of ``pc_health``. A time is 0 if there is none, and None if unknown.

    :param backups: the cluster's backups, or why they could not be read.
    :param keys: None if the signing key is not available. Signatures are then not checked.
    """
    if isinstance(backups, Reason):
        unknown = dict.fromkeys(
            ("backup_id", "backup_complete", "backup_time", "restore_test_time", "unprotected_entries")
        )
        return {**unknown, "signatures_checked": False, "unknown_because": backups.message}

    last = find_last_successes(backups, keys)
    return {
        "backup_id": last.backup.id if last.backup else "",
        "backup_complete": bool(last.backup and last.backup.manifest.restores_every_member),
        "backup_time": last.backup_time,
        "restore_test_time": last.restore_test_time,
        "unprotected_entries": _count_unprotected_entries(last.backup, observation, health),
        "signatures_checked": bool(keys),
        "unknown_because": "",
    }


def check_destination(
    backups: Sequence[StoredBackup], keys: SigningKeys | None, is_set: bool
) -> list[Reason]:
    """Return warnings if a repository is ignored, or if the only backups are lost with a node.

    :param is_set: the user has named a repository.
    """
    newest = find_last_successes(backups, keys).backup
    has_backup = any(each.manifest.location.repository for each in backups if _is_usable(each, keys))
    warnings = warn_about_unused_repository(
        bool(newest and (newest.manifest.repository_unused or (is_set and not has_backup)))
    )
    return warnings + (warn_about_snapshots_on_nodes(newest.manifest) if newest and not has_backup else [])


def _is_usable(backup: StoredBackup, keys: SigningKeys | None) -> bool:
    return (
        not catalog.find_problem_code(backup, keys, needs_key=bool(keys))
        and backup.manifest.level >= catalog.MIN_VERIFIED_LEVEL
        and backup.manifest.satisfies_age_limits
        and not backup.is_data_lost
    )


def _get_creation_time(backup: StoredBackup) -> int:
    return int(parse_timestamp(backup.manifest.created) or 0)


def _get_restore_test_time(backup: StoredBackup, keys: SigningKeys | None) -> int:
    return int(parse_timestamp(catalog.get_restore_test_time(backup, keys, needs_key=False)) or 0)


def _count_unprotected_entries(
    backup: StoredBackup | None, observation: Observation, health: Health
) -> dict[str, int | None]:
    """Return, by raft group, how many entries were applied after the backup started.

    The count is None without a leader, and if the log is shorter than the backup's, as it is after a restore
    of an older backup.
    """
    leaders = get_leader_status_by_group(observation, health)
    counts: dict[str, int | None] = {}
    for group in health.groups:
        leader = leaders.get(group.name)
        applied = leader.applied if leader else None
        saved = backup.manifest.fence.get(group.name) if backup else 0
        counts[group.name] = (
            applied - saved if applied is not None and saved is not None and 0 <= saved <= applied else None
        )
    return counts


def list_protection_warnings(
    protection: Object, last_runs: Sequence[Object], max_backup_hours: int, max_drill_days: int, now: float
) -> list[Reason]:
    """Return warnings about an old backup or restore test, and about a failed last run. 0 means no limit."""
    warnings = []
    for code, playbook, key, limit, unit, unit_seconds in (
        ("backup_too_old", "backup", "backup_time", max_backup_hours, "h", HOUR),
        ("proof_too_old", "drill", "restore_test_time", max_drill_days, "d", DAY),
    ):
        subject, happened_at = SUBJECTS[playbook], protection[key]
        if not limit or (happened_at and now - happened_at < limit * unit_seconds):
            continue
        hint = f"Run the ``{playbook}`` playbook. If a schedule should have run it, check that schedule."
        if happened_at is None:
            text = f"Cannot tell whether a {subject} from the last {limit}{unit} exists."
            hint = "Grant the Role in docs/permissions/observer.yml to this account."
        elif happened_at:
            text = f"The last {subject} was {_format_age(happened_at, now)}. The limit is {limit}{unit}."
        else:
            text = f"The cluster has no {subject}. The limit for its age is {limit}{unit}."
        warnings.append(Reason(code, text, hint=hint))

    if protection.get("backup_id") and not protection["backup_complete"]:
        text = (
            f"The newest backup, {protection['backup_id']}, is incomplete: it does not contain the MQTT"
            " messages that are stored on at least one of the cluster's volumes."
        )
        warnings.append(Reason("messages_not_covered", text))
    for run in last_runs:
        if run["operation"] in SUBJECTS and not run["succeeded"]:
            text = (
                f"The last run of the {run['operation']} playbook ended {_format_age(run['ended'], now)}"
                f" with reason code {run['reason']}."
            )
            warnings.append(Reason("last_run_failed", text))
    return warnings


def format_protection_lines(protection: Object, last_runs: Sequence[Object], now: float) -> list[str]:
    """Return the lines of the status screen about the last backup and the last restore test."""
    if protection["unknown_because"]:
        return [f"backup and restore test: unknown. {protection['unknown_because']}"]

    backup = ["none"]
    if protection["backup_id"]:
        backup = [protection["backup_id"], _format_age(protection["backup_time"], now)]
        if not protection["backup_complete"]:
            backup.append("INCOMPLETE (the messages of a member or of the broker are missing)")
        if not protection["signatures_checked"]:
            backup.append("signature not checked")
    counts = list(protection["unprotected_entries"].values())
    count_text = f"{sum(counts):,}" if counts and None not in counts else "unknown"
    backup.append(f"raft entries in no backup: {count_text}")
    tested_at = protection["restore_test_time"]
    parts = {"backup": backup, "drill": [_format_age(tested_at, now) if tested_at else "none"]}
    for run in last_runs:
        if run["operation"] in parts:
            parts[run["operation"]].append(f"last run {'succeeded' if run['succeeded'] else 'failed'}")
    return [f"{SUBJECTS[playbook]}: {', '.join(texts)}" for playbook, texts in parts.items()]


def _format_age(happened_at: float, now: float) -> str:
    return f"{format_duration_in_one_unit(now - happened_at)} ago"
