# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make kubernetes` passes only if every step ran, and it covers the range that the collection states."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import tested_versions

from testbed import settings
from tools.checks import kubernetes_versions
from tools.checks.kubernetes_versions import read_result
from tools.support.stages import FAILED, NOT_RUN, PASSED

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
def test_make_kubernetes_reports_the_last_outcome_of_each_step_and_passes_only_if_all_steps_passed(
    tmp_path, recorded, exit_code, expected
):
    report = tmp_path / "report.xml"
    properties = "".join(f'<property name="{name}" value="{value}"/>' for name, value in recorded)
    report.write_text(f"<testcase><properties>{properties}</properties></testcase>")
    result = read_result("1.29", report, STEPS, exit_code)
    assert (result.status, result.passed, result.failed, result.skipped) == expected


def test_make_kubernetes_counts_a_version_without_a_test_report_as_not_run(tmp_path):
    assert read_result("1.29", tmp_path / "missing.xml", STEPS, 0).status == NOT_RUN


def test_make_kubernetes_rejects_an_unknown_kubernetes_version_and_lists_the_known_versions(capsys):
    with pytest.raises(SystemExit, match="2"):
        kubernetes_versions.main(["1.5"])
    assert "1.29" in capsys.readouterr().err


def test_oldest_and_newest_kubernetes_versions_declared_as_tested_are_the_ones_that_tests_run_on():
    assert kubernetes_versions.DEFAULT_RUNS[0] == "{}.{}".format(*tested_versions.OLDEST_TESTED)
    assert settings.KUBERNETES_VERSION.startswith("{}.{}.".format(*tested_versions.NEWEST_TESTED))
