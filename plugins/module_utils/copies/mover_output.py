# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What restic and rclone say: exit codes, JSON lines, lists of files. Pure."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..errors import Refused
from ..reasons import get_rule
from ..redact import format_safe_excerpt
from ..untrusted import has_typed_keys, parse_json, parse_non_negative_int
from .jobs import BACKOFF_LIMIT, DATA_MOUNT


@dataclass(frozen=True)
class HashedFile:
    """One file of a volume, as its hash was read from it."""

    path: str
    size: int
    mode: str  # octal, or empty where it was not told
    sha256: str


class MoverFailure(t.NamedTuple):
    """Why a program failed: a stable code, and its own words."""

    code: str
    message: str


# What restic's exit codes mean, and where that is 1, its words: the first that fits.
REASON_BY_EXIT_CODE = {
    3: "backup_incomplete",
    10: "repository_missing",
    11: "repository_locked",
    12: "repository_password",
}
_NOT_FOUND_REGEX = r"(no such file|does not exist|not found)"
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
            r" repository|packs from index missing"
        ),
    ),
    (
        "data_damaged",
        (
            r"unexpected content in|invalid file size|pack size does not"
            rf" match|(ReadFull|LoadRaw|StreamPack)\(.*{_NOT_FOUND_REGEX}"
        ),
    ),
    ("repository_unreachable", r"returned error, retrying after"),
)
RESTIC_ERROR_PATTERNS = tuple(
    (code, re.compile(words, re.IGNORECASE)) for code, words in _RESTIC_ERROR_REGEXES
)
# Lines that tell of an attempt which is repeated: nothing has moved.
RETRY_LINE_PATTERN = re.compile(r"returned error, retrying after|^Load\(.*\) failed:|^Save\(.*\) failed:")
_RCLONE_ERROR_PATTERN = re.compile(r"^\S+ \S+ ERROR\s*: ")  # after the date
_ERROR_SUMMARY_PATTERN = re.compile(
    r"There were \d+ errors?|at least one source file could not be read|^Fatal: unable to save snapshot: no"
    r" result"
)


def classify_failure(program: str, exit_code: int | None, log: str) -> MoverFailure:
    """What a failed run means. Only restic's codes and words have a meaning of their own; no code at all is a
    pod that was taken.
    """
    words = find_last_message(log) or "it said nothing"
    if exit_code is None:
        return MoverFailure("mover_killed", f"its pods were taken away {BACKOFF_LIMIT} times; last: {words}")
    text = f"{program} ended with {exit_code}: {words}"
    code = REASON_BY_EXIT_CODE.get(exit_code, _match_reason_code(words)) if program == "restic" else ""
    return MoverFailure(code, text) if code else MoverFailure("mover_failed", text)


def _match_reason_code(words: str) -> str:
    return next((code for code, mark in RESTIC_ERROR_PATTERNS if mark.search(words)), "")


def find_last_message(log: str) -> str:
    """The last thing that was said in words, of a JSON line its message; what only counts errors is passed
    over for the errors.
    """
    found = ""
    for line in reversed(log.strip().splitlines()):
        text = _parse_line_message(line)
        if text and not _ERROR_SUMMARY_PATTERN.search(text):
            return text
        found = found or text
    return found


def _parse_line_message(line: str) -> str:
    try:
        said = parse_json(line)
    except ValueError:
        return format_safe_excerpt(line)

    if not isinstance(said, dict):
        return ""
    error = said.get("error")
    inner = error.get("message") if isinstance(error, dict) else error
    return format_safe_excerpt(said.get("message") or inner or "")


def build_progress_fingerprint(log: str) -> str:
    """What shows that something moves: bytes and files, and lines in words, but for attempts that are
    repeated.
    """
    lines = [
        line
        for line in log.splitlines()
        if '"message_type":"status"' not in line and not RETRY_LINE_PATTERN.search(line)
    ]
    done = parse_progress(log)
    if done:
        lines.append(f"{done.bytes_done} {done.files_done}")
    return "\n".join(lines)


def find_retried_error(log: str) -> MoverFailure | None:
    """Why restic repeats requests, if that was the last it said."""
    words = find_last_message(log)
    if not RETRY_LINE_PATTERN.search(words):
        return None
    return MoverFailure(_match_reason_code(words), words)


def is_permanent_failure(failed: MoverFailure) -> bool:
    """Would another pod only fail in the same way?"""
    return not get_rule(failed.code).retry_in_new_pod


def list_messages_of_type(log: str, kind: str) -> list[Object]:
    """The JSON lines of one ``message_type``."""
    return [said for said in parse_json_lines(log) if said.get("message_type") == kind]


def parse_json_lines(log: str) -> list[Object]:
    """Every line that is a JSON object."""
    found = []
    for line in log.splitlines():
        if line.lstrip().startswith("{"):
            try:
                found.append(parse_json(line.strip().rstrip(",")))
            except ValueError:
                continue  # a line that was cut
    return found


def parse_json_array(log: str) -> list[Object]:
    """The objects of an answer that is one JSON array."""
    for line in log.splitlines():
        if line.startswith("["):
            try:
                found = parse_json(line)
            except ValueError:
                continue
            return [o for o in found if isinstance(o, dict)]
    return []


def parse_file_list(log: str) -> tuple[HashedFile, ...] | None:
    """The files that rclone has listed; None where the list is not whole."""
    lines = log.strip().split("\n")
    if "[" not in lines:
        return None

    listed = "\n".join(lines[lines.index("[") :])
    try:
        found = [_parse_file_entry(each) for each in parse_json(listed)]
    except (ValueError, KeyError, TypeError, AttributeError):  # cut somewhere, or a file could not be read
        return None
    if not all(file.sha256 for file in found):
        return None
    return tuple(sorted(found, key=lambda file: file.path))


def _parse_file_entry(said: Object) -> HashedFile:
    path = str(said["Path"])
    size = int(said["Size"])
    metadata = said.get("Metadata") or {}
    mode = str(metadata.get("mode", ""))
    return HashedFile(path, size, mode[-4:], said["Hashes"]["sha256"])


def find_read_error(log: str) -> str:
    """What rclone says of a file that it could not read; empty where it says nothing."""
    for line in log.splitlines():
        if _RCLONE_ERROR_PATTERN.search(line):
            return format_safe_excerpt(_RCLONE_ERROR_PATTERN.sub("", line, count=1))
    return ""


class ResticProgress(t.NamedTuple):
    """How far restic is."""

    bytes_done: int
    bytes_total: int
    files_done: int
    seconds_left: int | None


def parse_progress(log: str) -> ResticProgress | None:
    """The newest status line, of a backup or of a restore."""
    said = list_messages_of_type(log, "status")
    if not said:
        return None

    last = said[-1]
    return ResticProgress(
        bytes_done=read_count(last, "bytes_done") or read_count(last, "bytes_restored") or 0,
        bytes_total=read_count(last, "total_bytes") or 0,
        files_done=read_count(last, "files_done") or read_count(last, "files_restored") or 0,
        seconds_left=read_count(last, "seconds_remaining"),
    )


def read_count(said: Object, key: str) -> int | None:
    """A whole number that restic tells; None where it tells none."""
    return parse_non_negative_int(said.get(key))


_SNAPSHOT_SCHEMA: t.Mapping[str, type] = {"id": str, "time": str}
_SNAPSHOT_ID_PATTERN = re.compile(r"[0-9a-f]{64}|[0-9a-f]{8}")  # whole, or as restic shortens it


def validate_snapshot_id(said: object) -> str:
    """restic's id of a snapshot, which becomes an argument of the next command.

    :raises Refused: it is none.
    """
    if not _SNAPSHOT_ID_PATTERN.fullmatch(str(said)):
        raise Refused("data_damaged", "what names restic's snapshot is no id of one")
    return str(said)


def parse_snapshot_list(log: str) -> list[Object]:
    """Those that restic lists: id, time and tags of each."""
    found = []
    for said in parse_json_array(log):
        tags = said.get("tags") or []
        if (
            has_typed_keys(said, _SNAPSHOT_SCHEMA)
            and _SNAPSHOT_ID_PATTERN.fullmatch(said["id"])
            and isinstance(tags, list)
        ):
            found.append({**said, "tags": [str(tag) for tag in tags]})
    return found
