# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the output of restic and rclone: exit codes, JSON lines and file lists. Pure."""

from __future__ import annotations

import re
import typing as t

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.reasons import get_rule
from ..base.redact import format_safe_excerpt
from ..base.untrusted import parse_json, parse_non_negative_int
from ..k8s.pod_diagnosis import describe_exit_code, is_crash
from ..records.volumes import HashedFile
from .jobs import BACKOFF_LIMIT, DATA_MOUNT


class MoverFailure(t.NamedTuple):
    """Why restic or rclone failed: a reason code, and a message that includes the program's own error."""

    code: str
    message: str


# The reason code for each restic exit code. For exit code 1, the first matching error pattern decides.
REASON_BY_EXIT_CODE = {
    3: "backup_incomplete",
    10: "repository_missing",
    11: "repository_locked",
    12: "repository_password",
}
_NOT_FOUND_REGEX = r"(no such file|does not exist|not found)"
_TOO_SHORT_REGEX = r"too[ -]short|InvalidRange|range .*not satisfiable|\(416\)"  # a truncated pack file
_RESTIC_ERROR_REGEXES = (
    ("mover_killed", r"signal \w+ received|context canceled"),
    ("repository_untrusted", r"x509: |certificate signed by unknown|failed to verify certificate"),
    (
        "repository_forbidden",
        (
            r"access ?denied|signature ?does ?not ?match|signature we calculated|access key id"
            r"|time is too large|\((401|403)\)|error 40[13]|invalid header field value"
            r"|not authorized to|authentication ?failed|failed to authenticate"
            r"|(provided|security) token .*(expired|invalid)"
            r"|s3\.getCredentials|could not find default credentials|DefaultAzureCredential"
        ),
    ),
    ("repository_missing", r"(bucket|container) does not exist"),
    (
        "repository_unreachable",
        r"connection re(fused|set)|no such host|timeout|timed out|internal error|\(50[0234]\)",
    ),
    (
        "repository_full",
        (
            rf"^(?!.* {DATA_MOUNT}/).*no space left|quota exceeded|storage ?full|insufficient storage|\(507\)"
            r"|minimum free (drive|disk)"
        ),
    ),
    ("snapshot_gone", rf"failed to find snapshot.*{_NOT_FOUND_REGEX}|no matching id found"),
    (
        "data_damaged",
        (
            r"ciphertext verification failed|invalid data returned|hash mismatch|not found in"
            r" repository|packs from index missing|repository could be damaged|unknown blob"
        ),
    ),
    (
        "data_damaged",
        (
            r"unexpected content in|invalid file size|pack size does not"
            rf" match|(ReadFull|LoadRaw|StreamPack)\(.*({_NOT_FOUND_REGEX}|{_TOO_SHORT_REGEX})"
        ),
    ),
    ("repository_unreachable", r"returned error, retrying after"),
)
RESTIC_ERROR_PATTERNS = tuple(
    (code, re.compile(regex, re.IGNORECASE)) for code, regex in _RESTIC_ERROR_REGEXES
)
# Lines that report a retry. They do not count as progress.
RETRY_LINE_PATTERN = re.compile(r"returned error, retrying after|^Load\(.*\) failed:|^Save\(.*\) failed:")
_DELETION_ERROR_PATTERNS = (re.compile(r"^Remove\(.*\) failed:"), re.compile(r"^unable to remove "))
# Go prints the cause of a crash before the stack traces.
_GO_CRASH_PATTERN = re.compile(r"^(panic|fatal error|SIG[A-Z]+): .*", re.MULTILINE)
_DELETION_SUMMARY_TEXTS = ("failed to remove ", "unable to remove ")
_RCLONE_ERROR_PATTERN = re.compile(r"^\S+ \S+ ERROR\s*: ")  # follows the date and time
_ERROR_SUMMARY_PATTERN = re.compile(
    r"There were \d+ errors?|at least one source file could not be read|^Fatal: unable to save snapshot: no"
    r" result"
)


def classify_failure(program: str, exit_code: int | None, log: str) -> MoverFailure:
    """Return the reason code and message for a failed run.

    Only restic's exit codes and errors have specific reason codes.

    :param exit_code: None if the pod was killed before the program exited.
    """
    last_message = find_last_log_message(log) or "(no output)"
    if exit_code is None:
        return MoverFailure(
            "mover_killed", f"The {program} pod was killed {BACKOFF_LIMIT} times. Last output: {last_message}"
        )
    crash = _GO_CRASH_PATTERN.search(log)
    if crash or is_crash(exit_code):
        ending = describe_exit_code(exit_code) if is_crash(exit_code) else f"crashed (exit code {exit_code})"
        cause = format_safe_excerpt(crash[0]) if crash else last_message
        return MoverFailure("mover_failed", f"{program} {ending}: {cause}")
    code, message = "", last_message
    if program == "restic":
        # restic continues after an error, so its last message may only be a consequence. For example, it
        # fails to set the owner of a folder that it could not read from the repository.
        errors = map(_get_message_of_entry, list_messages_of_type(log, "error"))
        message = next(filter(_match_reason_code, [last_message, *errors]), last_message)
        code = _match_reason_code(message)
        if code != "data_damaged":  # a backup with a damaged parent snapshot exits with 3
            code = REASON_BY_EXIT_CODE.get(exit_code, code)
        if last_message.startswith(_DELETION_SUMMARY_TEXTS):  # an earlier line has the storage's own error
            message = find_deletion_error(log) or message
    return MoverFailure(code or "mover_failed", f"{program} exited with code {exit_code}: {message}")


def _match_reason_code(message: str) -> str:
    return next((code for code, pattern in RESTIC_ERROR_PATTERNS if pattern.search(message)), "")


def find_last_log_message(log: str) -> str:
    """Return the last human-readable message in a log, or an empty string if there is none.

    For a JSON line, the message is the value of its message field. A summary such as "There were 2 errors" is
    returned only if the log has no other message.
    """
    last_summary = ""
    for line in reversed(log.strip().splitlines()):
        text = _extract_message_from_log_line(line)
        if text and not _ERROR_SUMMARY_PATTERN.search(text):
            return text
        last_summary = last_summary or text
    return last_summary


def _extract_message_from_log_line(line: str) -> str:
    try:
        entry = parse_json(line)
    except ValueError:
        return format_safe_excerpt(line)
    return _get_message_of_entry(entry) if isinstance(entry, dict) else ""


def _get_message_of_entry(entry: Object) -> str:
    error = entry.get("error")
    error_message = error.get("message") if isinstance(error, dict) else error
    return format_safe_excerpt(entry.get("message") or error_message or "")


def build_progress_fingerprint(log: str) -> str:
    """Return a summary of a restic or rclone log that changes only when the program makes progress.

    The summary contains the byte and file counts from the latest status line. It also contains every log line
    that is neither a status line nor a retry message.
    """
    lines = [
        line
        for line in log.splitlines()
        if '"message_type":"status"' not in line and not RETRY_LINE_PATTERN.search(line)
    ]
    progress = parse_progress(log)
    if progress:
        lines.append(f"{progress.bytes_done} {progress.files_done}")
    return "\n".join(lines)


def find_error_being_retried(log: str) -> MoverFailure | None:
    """Return the error that restic is retrying, or None if its last message is not about a retry."""
    message = find_last_log_message(log)
    if not RETRY_LINE_PATTERN.search(message):
        return None
    return MoverFailure(_match_reason_code(message), message)


def find_deletion_error(log: str) -> str:
    """Return restic's error about a file that it could not delete; empty if there is none."""
    for pattern in _DELETION_ERROR_PATTERNS:  # only the first kind of line has the storage's own error
        for line in log.splitlines():
            if pattern.search(line):
                return format_safe_excerpt(line)
    return ""


def is_permanent_failure(failure: MoverFailure) -> bool:
    """Return whether a restic or rclone failure would happen again if the Job retried in a new pod."""
    return not get_rule(failure.code).retry_in_new_pod


def list_messages_of_type(log: str, message_type: str) -> list[Object]:
    """Return the JSON log lines that have this ``message_type``."""
    return [entry for entry in parse_json_lines(log) if entry.get("message_type") == message_type]


def parse_json_lines(log: str) -> list[Object]:
    """Return every log line that is a JSON object, parsed."""
    entries = []
    for line in log.splitlines():
        if line.lstrip().startswith("{"):
            try:
                entries.append(parse_json(line.strip().rstrip(",")))
            except ValueError:
                continue  # a truncated line
    return entries


def parse_json_array(log: str) -> list[Object]:
    """Return the objects in the first log line that is a JSON array; empty if there is no such line."""
    for line in log.splitlines():
        if line.startswith("["):
            try:
                items = parse_json(line)
            except ValueError:
                continue
            return [item for item in items if isinstance(item, dict)]
    return []


def parse_file_list(log: str, needs_hashes: bool = True) -> tuple[HashedFile, ...] | None:
    """Return the files that rclone listed, sorted by path, or None if the list is incomplete."""
    lines = log.strip().split("\n")
    if "[" not in lines:
        return None

    json_text = "\n".join(lines[lines.index("[") :])
    try:
        files = [_parse_file_entry(entry) for entry in parse_json(json_text)]
    except (ValueError, KeyError, TypeError, AttributeError):  # truncated output, or an unreadable file
        return None
    if needs_hashes and not all(file.sha256 for file in files):
        return None
    return tuple(sorted(files, key=lambda file: file.path))


def _parse_file_entry(entry: Object) -> HashedFile:
    path = str(entry["Path"])
    size = int(entry["Size"])
    metadata = entry.get("Metadata") or {}
    mode = str(metadata.get("mode", ""))
    return HashedFile(path, size, mode[-4:], entry.get("Hashes", {}).get("sha256", ""))


def find_file_read_error(log: str) -> str:
    """Return rclone's error about a file that it could not read; empty if there is none."""
    for line in log.splitlines():
        if _RCLONE_ERROR_PATTERN.search(line):
            return format_safe_excerpt(_RCLONE_ERROR_PATTERN.sub("", line, count=1))
    return ""


class ResticProgress(t.NamedTuple):
    """The progress of a restic backup or restore."""

    bytes_done: int
    bytes_total: int
    files_done: int
    seconds_left: int | None


def parse_progress(log: str) -> ResticProgress | None:
    """Return the progress from restic's latest status line, or None if there is no status line."""
    statuses = list_messages_of_type(log, "status")
    if not statuses:
        return None

    latest = statuses[-1]
    progress = ResticProgress(
        bytes_done=read_non_negative_int_field(latest, "bytes_done")
        or read_non_negative_int_field(latest, "bytes_restored")
        or 0,
        bytes_total=read_non_negative_int_field(latest, "total_bytes") or 0,
        files_done=read_non_negative_int_field(latest, "files_done")
        or read_non_negative_int_field(latest, "files_restored")
        or 0,
        seconds_left=read_non_negative_int_field(latest, "seconds_remaining"),
    )
    # A running server's volume can outgrow the total, and restic then estimates thousands of years.
    return progress._replace(seconds_left=None) if progress.bytes_done > progress.bytes_total else progress


def read_non_negative_int_field(entry: Object, key: str) -> int | None:
    """Return a non-negative integer from a restic JSON line, or None if it is missing or invalid."""
    return parse_non_negative_int(entry.get(key))


_SNAPSHOT_ID_PATTERN = re.compile(r"[0-9a-f]{64}|[0-9a-f]{8}")  # the full ID or restic's short form


def validate_snapshot_id(snapshot_id: object) -> str:
    """Return a restic snapshot ID after checking that it is safe to use as a command argument.

    :raises Refused: the value is not a valid snapshot ID.
    """
    if not _SNAPSHOT_ID_PATTERN.fullmatch(str(snapshot_id)):
        raise Refused(
            "data_damaged", "Cannot use the backup: its restic snapshot ID is not 8 or 64 hexadecimal digits."
        )
    return str(snapshot_id)


def parse_snapshot_list(log: str) -> list[Object]:
    """Return the snapshots that restic listed, each with its ID, time and tags. Skip malformed entries."""
    snapshots = []
    for entry in parse_json_array(log):
        tags = entry.get("tags") or []
        if (
            all(isinstance(entry.get(key), str) for key in ("id", "time"))
            and _SNAPSHOT_ID_PATTERN.fullmatch(entry["id"])
            and isinstance(tags, list)
        ):
            snapshots.append({**entry, "tags": [str(tag) for tag in tags]})
    return snapshots
