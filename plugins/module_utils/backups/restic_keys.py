# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists, adds and removes the keys of a restic repository. Each key lets one password open the repository.

A password is always named by its key in the backup Secret, so it is in no Job's manifest.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..base.errors import Refused
from ..copies import jobs, mover_output
from ..copies.job_runner import SILENT_PROBE_SECONDS, JobResult, JobRunner
from ..records.names import BackupRef
from .restic import LIVE_LOCK_SECONDS
from .restic_manifests import generate_read_only_job_prefix

WRONG_PASSWORD_EXIT_CODE = 12
_KEY_ID_PATTERN = re.compile(r"[0-9a-f]{8,64}")


class KeyList(t.NamedTuple):
    """The repository's keys, as a password sees them."""

    own_id: str  # the key that the password has opened
    total: int


@dataclass(frozen=True)
class RepositoryKeys:
    """Runs restic's key commands as Jobs."""

    runner: JobRunner
    ref: BackupRef

    def list_keys(self, password_key: str) -> KeyList | None:
        """Return the keys; None if the password does not open the repository.

        :raises Refused: restic has failed for another reason.
        """
        result = self._run(password_key, "key", "list", "--no-lock", accepted=WRONG_PASSWORD_EXIT_CODE)
        if result.exit_code:
            return None
        keys = mover_output.parse_json_array(result.log)
        own_id = next((str(key.get("id")) for key in keys if key.get("current")), "")
        if not _KEY_ID_PATTERN.fullmatch(own_id):
            raise Refused(
                "listing_incomplete", "The log of restic's Job has no list of the repository's keys."
            )
        return KeyList(own_id, len(keys))

    def add_key(self, password_key: str, new_password_key: str) -> bool:
        """Let a new password open the repository. Return False if the existing password is wrong."""
        args = ("key", "add", "--new-password-file", f"{jobs.CREDENTIALS_MOUNT}/{new_password_key}")
        return not self._run_with_lock(password_key, *args, accepted=WRONG_PASSWORD_EXIT_CODE).exit_code

    def remove_key(self, password_key: str, key_id: str) -> None:
        """Remove a key. restic never removes the key of the password that it uses."""
        self._run_with_lock(password_key, "key", "remove", key_id)

    def _run_with_lock(self, password_key: str, *args: str, accepted: int = 0) -> JobResult:
        try:
            return self._run(password_key, *args, accepted=accepted)
        except Refused as error:
            if error.reason != "repository_locked":
                raise
        self._run(password_key, "unlock")  # removes only the locks that were not renewed for 30 minutes
        return self._run(password_key, *args, "--retry-lock", f"{LIVE_LOCK_SECONDS}s", accepted=accepted)

    def _run(self, password_key: str, *args: str, accepted: int = 0) -> JobResult:
        """Run restic, and raise Refused unless its exit code is 0 or ``accepted``."""
        task = jobs.build_restic_task(f"{generate_read_only_job_prefix(self.ref)}-key", *args)
        task = task._replace(
            password_key=password_key, fatal_exit_codes=(*task.fatal_exit_codes, jobs.LOCKED_EXIT_CODE)
        )
        result = self.runner.run(task._replace(stall_seconds=SILENT_PROBE_SECONDS))
        if result.exit_code not in (0, accepted):
            code, message = mover_output.classify_failure(task.program, result.exit_code, result.log)
            raise self.runner.build_job_failure_error(code, f"Job {task.name} failed: {message}")
        return result
