# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses real output of restic 0.18.1 and rclone 1.76.0, recorded in deliberately created situations."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import reasons
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import mover_output
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_output import (
    ResticProgress,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import HashedFile
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

MISSING = (
    "/repository/data/2c/2c27abe3116b897e142a94b562bf818b55953402d2746e312a62df518d40872b: no such file or"
    " directory"
)
FULL = "write /repository/data/4b/4b35306a48-tmp-1007746439: no space left on device"


def build_exit_error_line(code: int, message: str) -> str:
    return json.dumps({"message_type": "exit_error", "code": code, "message": message})


def build_error_line(message: str, during: str = "restore") -> str:
    return json.dumps(
        {
            "message_type": "error",
            "error": {"message": message},
            "during": during,
            "item": "/raft/logs/000001.log",
        }
    )


SUMMARY = '{"message_type":"summary","total_files":7,"files_restored":6,"total_bytes":30000006,"bytes_restored":28226327}'
CORRUPT_PACK = "\n".join(
    [
        build_error_line(
            "decrypting blob <data/f3233d8b> from 2c27abe3 failed: ciphertext verification failed"
        ),
        SUMMARY,
        build_exit_error_line(1, "Fatal: There were 1 errors\n"),
    ]
)
MISSING_PACK = "\n".join(
    [
        f"Load(<data/2c27abe311>, 1586453, 0) failed: open {MISSING}",
        build_error_line(f"ReadFull(<data/2c27abe311>): open {MISSING}"),
        SUMMARY,
        build_exit_error_line(1, "Fatal: There were 9 errors\n"),
    ]
)
UNREADABLE = "\n".join(
    [
        build_error_line("open /data/raft/b: permission denied", "archival"),
        '{"message_type":"summary","files_new":1,"total_files_processed":1,"snapshot_id":"4d206a3f"}',
        build_exit_error_line(3, "Warning: at least one source file could not be read"),
    ]
)
LOCKED = (
    "unable to create lock in backend: repository is already locked exclusively by PID 18750 on vm by root"
    " (UID 0, GID 0)\nlock was created at 2026-11-25"
)
STOPPED = "\x1b[2Ksignal terminated received, cleaning up\n" + build_exit_error_line(
    1, "Fatal: unable to save snapshot: no result"
)
LOCATION_PROMPT = "\nIs there a repository at the following location?\ns3:https://s3.example.com/b"
CONNECTION_REFUSED = (
    'Stat(<config/>) returned error, retrying after 1.17s: Stat: Get "http://s3:9000/b/?location=": dial tcp'
    " 10.0.0.1:9000: connect: connection refused"
)
UNTRUSTED = (
    'Stat(<config/>) returned error, retrying after 1.17s: Stat: Get "https://s3:9000/b/?location=": tls:'
    " failed to verify certificate: x509: certificate signed by unknown authority"
)
SNAPSHOT_MISSING = (
    "Fatal: failed to find snapshot: failed to load snapshot 3dd8abc9: open /repository/snapshots/3dd8abc99f:"
    " no such file or directory"
)

FAILURES: list[tuple[str, int, str, str, str]] = [
    (
        "some files could not be read",
        3,
        UNREADABLE,
        "backup_incomplete",
        "open /data/raft/b: permission denied",
    ),
    (
        "no repository",
        10,
        build_exit_error_line(
            10, "Fatal: repository does not exist: unable to open config file: stat repo/config"
        ),
        "repository_missing",
        "does not exist",
    ),
    (
        "the repository is locked",
        11,
        build_exit_error_line(11, LOCKED),
        "repository_locked",
        "PID 18750 on vm by root (UID 0, GID 0) lock was created",
    ),
    (
        "wrong password",
        12,
        build_exit_error_line(12, "Fatal: wrong password or no key found"),
        "repository_password",
        "wrong password",
    ),
    ("a byte of a pack differs", 1, CORRUPT_PACK, "data_damaged", "ciphertext verification failed"),
    (
        "a damaged folder causes a second error",
        1,
        CORRUPT_PACK.replace(
            SUMMARY, build_error_line("lchown /data/raft/metadata: no such file or directory")
        ),
        "data_damaged",
        "ciphertext verification failed",
    ),
    *(
        (
            f"a pack is truncated: {text}",
            1,
            build_error_line(f"ReadFull(<data/80>): {text}"),
            "data_damaged",
            text,
        )
        for text in ("InvalidRange", "restic-file-too-short", "file is too short")
    ),
    ("a repair has removed the data", 1, build_error_line("Unknown blob 80"), "data_damaged", "Unknown blob"),
    (
        "the parent of a backup is damaged",
        3,
        build_error_line("tree 80 could not be loaded; the repository could be damaged: EOF"),
        "data_damaged",
        "tree 80",
    ),
    ("a pack is gone", 1, MISSING_PACK, "data_damaged", "ReadFull"),
    (
        "the pack of a folder is gone",
        1,
        build_exit_error_line(1, f"path tmp: ReadFull(<data/d74056da33>): open {MISSING}"),
        "data_damaged",
        "ReadFull",
    ),
    (
        "an object of a bucket is gone",
        1,
        build_error_line("ReadFull(<data/2c27>): The specified key does not exist."),
        "data_damaged",
        "specified key",
    ),
    (
        "the index is gone",
        1,
        build_exit_error_line(1, "path tmp: id 6718ea061dd7 not found in repository"),
        "data_damaged",
        "6718ea061dd7",
    ),
    (
        "a byte of the index differs",
        1,
        build_exit_error_line(1, "LoadRaw(<index/71637fd27e>): invalid data returned"),
        "data_damaged",
        "invalid data",
    ),
    (
        "the file that was written differs",
        1,
        build_error_line("Unexpected content in /data/x, starting at offset 4096"),
        "data_damaged",
        "offset 4096",
    ),
    (
        "the snapshot's file is gone",
        1,
        build_exit_error_line(1, SNAPSHOT_MISSING),
        "snapshot_gone",
        "3dd8abc9",
    ),
    (
        "no snapshot of that id",
        1,
        build_exit_error_line(1, 'Fatal: failed to find snapshot: no matching ID found for prefix "0000"'),
        "snapshot_gone",
        "0000",
    ),
    (
        "the repository is full",
        1,
        build_exit_error_line(1, f"Fatal: unable to save snapshot: {FULL}"),
        "repository_full",
        "no space left",
    ),
    (
        "the target volume is full",
        1,
        build_error_line("write /data/raft/logs/1: no space left on device"),
        "mover_failed",
        "no space left",
    ),
    (
        "access is denied",
        1,
        build_exit_error_line(1, "Fatal: unable to open config file: Stat: Access Denied." + LOCATION_PROMPT),
        "repository_forbidden",
        "Access Denied.",
    ),
    (
        "an access key that is invalid in a header",
        1,
        'Stat(<config/>) returned error, retrying after 1s: net/http: invalid header field value for "Authorization"',
        "repository_forbidden",
        "invalid header",
    ),
    (
        "a wrong secret key",
        1,
        build_exit_error_line(
            1, "Stat: The request signature we calculated does not match the signature you provided."
        ),
        "repository_forbidden",
        "signature",
    ),
    (
        "a clock is off",
        1,
        build_exit_error_line(
            1, "Stat: The difference between the request time and the server's time is too large."
        ),
        "repository_forbidden",
        "time",
    ),
    (
        "expired temporary credentials",
        1,
        "Stat(<config/>) returned error, retrying after 1s: Stat: The provided token has expired.",
        "repository_forbidden",
        "expired",
    ),
    ("an unknown certificate authority", 1, UNTRUSTED, "repository_untrusted", "unknown authority"),
    ("connection refused", 1, CONNECTION_REFUSED, "repository_unreachable", "connection refused"),
    (
        "a snapshot cannot be looked up",
        1,
        build_exit_error_line(1, "Fatal: failed to find snapshot: dial tcp: lookup s3: no such host"),
        "repository_unreachable",
        "no such host",
    ),
    (
        "an internal server error",
        1,
        "unexpected HTTP response (500): 500 Internal Server Error",
        "repository_unreachable",
        "(500)",
    ),
    (
        "an internal S3 error",
        1,
        "Stat(<config/>) returned error, retrying after 2s: Stat: We encountered an internal error.",
        "repository_unreachable",
        "internal",
    ),
    (
        "an invalid bucket name",
        1,
        "Stat(<config/>) returned error, retrying after 8s: Bucket name cannot be shorter",
        "repository_unreachable",
        "Bucket name",
    ),
    (
        "no bucket",
        1,
        build_exit_error_line(
            1, "Fatal: unable to open config file: Stat: The specified bucket does not exist"
        ),
        "repository_missing",
        "bucket",
    ),
    (
        "a permission error of another cloud provider",
        1,
        build_exit_error_line(
            1, "Fatal: This request is not authorized to perform this operation using this permission."
        ),
        "repository_forbidden",
        "not authorized",
    ),
    (
        "the object storage is full",
        1,
        "Save(<data/1>) returned error, retrying after 1s: Storage backend has reached its minimum free drive threshold.",
        "repository_full",
        "minimum free drive",
    ),
    ("restic received SIGTERM", 1, STOPPED, "mover_killed", "signal terminated received"),
    (
        "nothing to back up",
        1,
        "/data does not exist, skipping\n"
        + build_exit_error_line(1, "Fatal: all source directories/files do not exist"),
        "mover_failed",
        "all source",
    ),
    (
        "no password at all",
        1,
        build_exit_error_line(1, "Fatal: an empty password is not allowed by default."),
        "mover_failed",
        "empty password",
    ),
    (
        "a host whose name has a pack in it",
        1,
        build_exit_error_line(1, "Fatal: something at s3.backpack.example"),
        "mover_failed",
        "backpack",
    ),
    ("no output", 1, "", "mover_failed", "restic"),
]


@pytest.mark.parametrize(
    "exit_code, log, code, expected_text", [c[1:] for c in FAILURES], ids=[c[0] for c in FAILURES]
)
def test_restic_failure_gets_a_reason_code_and_a_single_line_message_with_the_cause(
    exit_code: int, log: str, code: str, expected_text: str
) -> None:
    failure = mover_output.classify_failure("restic", exit_code, log)
    assert failure.code == code and expected_text in failure.message
    assert "\x1b" not in failure.message and "\n" not in failure.message


def test_mover_pod_without_an_exit_code_is_classified_as_killed() -> None:
    assert mover_output.classify_failure("restic", None, "").code == "mover_killed"
    assert mover_output.classify_failure("rclone", None, CORRUPT_PACK).code == "mover_killed"


@pytest.mark.parametrize("exit_code", [1, 3, 10, 12])
def test_restic_exit_codes_and_error_patterns_are_not_applied_to_rclone(exit_code: int) -> None:
    failure = mover_output.classify_failure(
        "rclone", exit_code, "[\n2026/11/25 07:21:22 ERROR : error listing: directory not found"
    )
    assert failure.code == "mover_failed" and mentions(failure.message, "rclone", exit_code)
    assert failure.message.endswith(" 2026/11/25 07:21:22 ERROR : error listing: directory not found")


def test_only_restic_failures_that_may_succeed_in_a_new_pod_are_retried() -> None:
    retried = {
        name
        for name, code, log, *_more in FAILURES
        if not mover_output.is_permanent_failure(mover_output.classify_failure("restic", code, log))
    }
    assert retried == {
        "the repository is locked",
        "restic received SIGTERM",
        "nothing to back up",
        "no password at all",
        "the target volume is full",
        "a host whose name has a pack in it",
        "no output",
    }


def test_every_mover_failure_code_has_a_hint() -> None:
    codes = {
        *mover_output.REASON_BY_EXIT_CODE.values(),
        *(code for code, _pattern in mover_output.RESTIC_ERROR_PATTERNS),
        "mover_failed",
    }
    assert {code for code in codes if not reasons.get_rule(code).hint} == set()


@given(st.text(max_size=400), st.one_of(st.none(), st.integers(0, 255)))
def test_arbitrary_mover_log_yields_a_failure_message_and_crashes_no_parser(
    log: str, code: int | None
) -> None:
    assert mover_output.classify_failure("restic", code, log).message
    (
        mover_output.parse_file_list(log),
        mover_output.parse_progress(log),
        mover_output.build_progress_fingerprint(log),
        mover_output.parse_json_array(log),
    )


# Progress

BACKUP = '{"message_type":"status","seconds_elapsed":%d,"seconds_remaining":3,"percent_done":0.37,"total_files":1,"total_bytes":400000000,"bytes_done":%d}'
RESTORE = '{"message_type":"status","seconds_elapsed":2,"percent_done":0.58,"total_files":1,"total_bytes":400000000,"bytes_restored":232638882}'
RESTORED = (
    '{"message_type":"status","total_files":9,"files_restored":4,"total_bytes":400,"bytes_restored":232}'
)
FIRST_STATUS = '{"message_type":"status","percent_done":0}'


@pytest.mark.parametrize(
    "log, expected",
    [
        (BACKUP % (2, 151375872), ResticProgress(151375872, 400000000, 0, 3)),
        (BACKUP % (1, 5) + "\n" + BACKUP % (2, 7), ResticProgress(7, 400000000, 0, 3)),
        (BACKUP % (2, 400000001), ResticProgress(400000001, 400000000, 0, None)),
        (RESTORE, ResticProgress(232638882, 400000000, 0, None)),
        (RESTORED, ResticProgress(232, 400, 4, None)),
        (FIRST_STATUS, ResticProgress(0, 0, 0, None)),
        (RESTORE + "\n" + RESTORE[:40], ResticProgress(232638882, 400000000, 0, None)),
        ("", None),
        (SUMMARY, None),
    ],
    ids=[
        "a backup",
        "the newest status is used",
        "a volume that has outgrown its total has no estimate",
        "a restore",
        "a restore with files",
        "nothing known yet",
        "the last line is truncated",
        "an empty log",
        "no status",
    ],
)
def test_restic_progress_is_parsed_from_the_last_complete_status_line(
    log: str, expected: ResticProgress | None
) -> None:
    assert mover_output.parse_progress(log) == expected


def test_progress_fingerprint_ignores_elapsed_time_and_retry_messages() -> None:
    fingerprints = [
        mover_output.build_progress_fingerprint(
            BACKUP % (second, 7) + "\n" + CONNECTION_REFUSED.replace("1.17s", f"{second}s")
        )
        for second in range(3)
    ]
    assert len(set(fingerprints)) == 1
    assert mover_output.build_progress_fingerprint(BACKUP % (9, 8)) != fingerprints[0]
    assert mover_output.build_progress_fingerprint(
        "[0:00] 100.00%  27 / 27 packs processed"
    ) != mover_output.build_progress_fingerprint("collecting packs")


def test_restic_backup_summary_is_found_after_status_lines() -> None:
    log = (
        BACKUP % (1, 5)
        + '\n{"message_type":"summary","files_new":4,"total_files_processed":4,"data_added":30004950,"snapshot_id":"3dd8abc9"}'
    )
    assert mover_output.list_messages_of_type(log, "summary")[-1]["snapshot_id"] == "3dd8abc9"


def test_restic_snapshot_array_is_parsed_despite_other_log_lines() -> None:
    assert mover_output.parse_json_array('[{"id":"3dd8","tags":["a","b"]}]') == [
        {"id": "3dd8", "tags": ["a", "b"]}
    ]
    assert mover_output.parse_json_array('created new cache\n[{"id":"3dd8"}]\n') == [{"id": "3dd8"}]
    assert (
        mover_output.parse_json_array("[]")
        == mover_output.parse_json_array("[half")
        == mover_output.parse_json_array("")
        == []
    )


# Files

EMPTY_FILE_HASH = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
FILE_LIST = """[
{"Path":"sp ace.txt","Name":"sp ace.txt","Size":3,"MimeType":"text/plain; charset=utf-8","ModTime":"2026-11-25T07:21:16.088191553Z","IsDir":false,\
"Hashes":{"sha256":"599c7c0c70071ddf9568a4b07213a61a06ddb301f494a3477c69aaf04c1ad1cd"},"Metadata":{"gid":"0","mode":"100644","uid":"0"}},
{"Path":"raft/metadata","Name":"metadata","Size":0,"MimeType":"application/octet-stream","ModTime":"2026-11-25T07:21:16Z","IsDir":false,\
"Hashes":{"sha256":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"},"Metadata":{"gid":"0","mode":"100600","uid":"0"}}
]
"""


def test_rclone_file_list_is_parsed_and_sorted_by_path() -> None:
    assert mover_output.parse_file_list(FILE_LIST) == (
        HashedFile("raft/metadata", 0, "0600", EMPTY_FILE_HASH),
        HashedFile(
            "sp ace.txt", 3, "0644", "599c7c0c70071ddf9568a4b07213a61a06ddb301f494a3477c69aaf04c1ad1cd"
        ),
    )
    assert mover_output.parse_file_list("[\n]\n") == ()


INCOMPLETE_LISTS = {
    "an empty log": "",
    "the end is missing": FILE_LIST.removesuffix("]\n"),
    "the beginning is missing": FILE_LIST.removeprefix("[\n"),
    "a line in the middle is truncated": FILE_LIST.replace('"mode":"100644","uid":"0"}},', ""),
    "a hash is missing": FILE_LIST.replace('"sha256":"599c', '"sha1":"599c'),
    "an error between the lines": FILE_LIST.replace(
        "},\n{", "},\n2026/11/25 07:21:22 ERROR : x: permission denied\n{"
    ),
}


@pytest.mark.parametrize("log", INCOMPLETE_LISTS.values(), ids=INCOMPLETE_LISTS.keys())
def test_incomplete_rclone_file_list_parses_to_none(log: str) -> None:
    assert mover_output.parse_file_list(log) is None


@given(st.lists(st.text(min_size=1, max_size=8), min_size=1, max_size=5, unique=True), st.data())
def test_rclone_file_list_truncated_at_any_position_parses_to_none(
    names: list[str], data: st.DataObject
) -> None:
    rows: list[dict[str, t.Any]] = [
        {"Path": name, "Size": 1, "Hashes": {"sha256": EMPTY_FILE_HASH}} for name in names
    ]
    full_log = "[\n" + ",\n".join(json.dumps(row) for row in rows) + "\n]"
    assert [f.path for f in mover_output.parse_file_list(full_log) or ()] == sorted(names)
    start, end = sorted(data.draw(st.tuples(st.integers(0, len(full_log)), st.integers(0, len(full_log)))))
    if (start, end) != (0, len(full_log)):
        assert mover_output.parse_file_list(full_log[start:end]) is None


@pytest.mark.parametrize(
    "exit_code, log, expected",
    [
        (139, "hash mismatch", "restic crashed with signal SIGSEGV (exit code 139)"),
        (
            2,
            "panic: index out of range\n\ngoroutine 1:\n\tmain.go:7",
            "(exit code 2): panic: index out of range",
        ),
    ],
)
def test_crash_is_named_as_a_crash_and_not_as_damage(exit_code, log, expected):
    failure = mover_output.classify_failure("restic", exit_code, log)
    assert failure.code == "mover_failed" and expected in failure.message
