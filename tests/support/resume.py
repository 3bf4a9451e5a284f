# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin for `make test-all`: leave out the tests that have passed, and record each result."""

import pytest

from tools.suites.resume import Record


class Resume:
    def __init__(self, record, is_worker):
        self.record, self.is_worker = record, is_worker
        self.passed_before = record.read_passes()
        self.not_passed = set()

    @pytest.hookimpl(tryfirst=True)  # before -k and -m, so that deselected tests count as not run
    def pytest_collection_modifyitems(self, items):
        self.record.write_tests([item.nodeid for item in items])
        items[:] = [item for item in items if item.nodeid not in self.passed_before]

    def pytest_runtest_logreport(self, report):
        if report.failed and not self.is_worker:
            self.record.add_failure(report.nodeid, report.longreprtext)
        if report.when == "call" and report.user_properties and not self.is_worker:
            self.record.add_figures(report.nodeid, [str(value) for _name, value in report.user_properties])
        if not report.passed:
            self.not_passed.add(report.nodeid)
        if report.when == "teardown" and report.nodeid not in self.not_passed and not self.is_worker:
            self.record.add_pass(report.nodeid)

    def pytest_sessionfinish(self, session, exitstatus):
        if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self.passed_before:
            session.exitstatus = pytest.ExitCode.OK


def pytest_configure(config):
    if record := Record.from_environment():
        config.pluginmanager.register(Resume(record, hasattr(config, "workerinput")))
