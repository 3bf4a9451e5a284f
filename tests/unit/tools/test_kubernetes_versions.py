# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make kubernetes` passes only if every step ran, and it covers the range that the collection states."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import tested_versions

from testbed import settings
from testbed.progress import Failure
from tools import kubernetes_versions
from tools.kubernetes_versions import FAILED, NOT_RUN, PASSED, format_table, read_row

STEPS = ("deploy", "backup")
BOTH_PASSED = [("deploy", FAILED), ("deploy", PASSED), ("backup", FAILED), ("backup", PASSED)]


@pytest.mark.parametrize(
    "recorded, exit_code, expected",
    [
        (BOTH_PASSED, 0, [PASSED, PASSED, PASSED]),
        (BOTH_PASSED, 1, [PASSED, PASSED, FAILED]),
        (BOTH_PASSED[:1], 1, [FAILED, NOT_RUN, FAILED]),
        (BOTH_PASSED[:2], 0, [PASSED, NOT_RUN, FAILED]),
    ],
    ids=["passed", "teardown failed", "first step failed", "step skipped"],
)
def test_a_row_has_the_last_outcome_of_each_step(tmp_path, recorded, exit_code, expected):
    report = tmp_path / "report.xml"
    properties = "".join(f'<property name="{name}" value="{value}"/>' for name, value in recorded)
    report.write_text(f"<testcase><properties>{properties}</properties></testcase>")
    assert list(read_row(report, STEPS, exit_code).values()) == expected


def test_a_missing_report_is_a_failure(tmp_path):
    assert list(read_row(tmp_path / "missing.xml", STEPS, 0).values()) == [NOT_RUN, NOT_RUN, FAILED]


def test_rows_with_the_same_steps_share_a_heading():
    rows = {"1.29": {"deploy": NOT_RUN}, "1.33-1.34": {"pause": PASSED}, "1.32": {"deploy": PASSED}}
    assert format_table(rows).splitlines() == [
        "Kubernetes  deploy",
        "1.29        not run",
        "1.32        passed",
        "",
        "Kubernetes  pause",
        "1.33-1.34   passed",
    ]


def test_main_fails_without_micromamba(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(Failure, match="micromamba"):
        kubernetes_versions.main([])


def test_an_unknown_version_is_rejected(capsys):
    with pytest.raises(SystemExit, match="2"):
        kubernetes_versions.main(["1.5"])
    assert "1.29" in capsys.readouterr().err


def test_both_ends_of_the_stated_range_are_tested():
    assert kubernetes_versions.DEFAULT_RUNS[0] == "{}.{}".format(*tested_versions.OLDEST_TESTED)
    assert settings.KUBERNETES_VERSION.startswith("{}.{}.".format(*tested_versions.NEWEST_TESTED))
