# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make kubernetes` passes only if every step ran, and it covers the range that the collection states."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import tested_versions

from testbed import settings
from tools import kubernetes_versions
from tools.kubernetes_versions import read_result
from tools.stages import FAILED, NOT_RUN, PASSED

STEPS = ("deploy", "backup")
BOTH_PASSED = [("deploy", FAILED), ("deploy", PASSED), ("backup", FAILED), ("backup", PASSED)]


@pytest.mark.parametrize(
    "recorded, exit_code, expected",
    [
        (BOTH_PASSED, 0, (PASSED, 2, [], [])),
        (BOTH_PASSED, 1, (FAILED, 2, [], [])),
        (BOTH_PASSED[:1], 1, (FAILED, 0, ["1.29 deploy"], ["1.29 backup"])),
        (BOTH_PASSED[:2], 0, (NOT_RUN, 1, [], ["1.29 backup"])),
    ],
    ids=["passed", "teardown failed", "first step failed", "step skipped"],
)
def test_result_has_the_last_outcome_of_each_step(tmp_path, recorded, exit_code, expected):
    report = tmp_path / "report.xml"
    properties = "".join(f'<property name="{name}" value="{value}"/>' for name, value in recorded)
    report.write_text(f"<testcase><properties>{properties}</properties></testcase>")
    result = read_result("1.29", report, STEPS, exit_code)
    assert (result.status, result.passed, result.failed, result.skipped) == expected


def test_run_without_a_report_does_not_pass(tmp_path):
    assert read_result("1.29", tmp_path / "missing.xml", STEPS, 0).status == NOT_RUN


def test_an_unknown_version_is_rejected(capsys):
    with pytest.raises(SystemExit, match="2"):
        kubernetes_versions.main(["1.5"])
    assert "1.29" in capsys.readouterr().err


def test_both_ends_of_the_stated_range_are_tested():
    assert kubernetes_versions.DEFAULT_RUNS[0] == "{}.{}".format(*tested_versions.OLDEST_TESTED)
    assert settings.KUBERNETES_VERSION.startswith("{}.{}.".format(*tested_versions.NEWEST_TESTED))
