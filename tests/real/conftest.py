# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the tests on a real RobustMQ server, and the table of measurements that ends their output.

- ``server``: the images and the profile. The test is skipped if no server is configured.
- ``fresh_cluster``: a cluster whose namespace does not exist yet.
- ``members``: a deployed cluster that the tests of one file share.
- ``cluster``: the ``members`` cluster, healthy at the start of the test.
- ``row``: adds a measurement to the table, as in ``row("gap", "2.2 s")``.
"""

from __future__ import annotations

import json
import pathlib
import re
import typing as t
import uuid
from collections.abc import Callable, Iterable, Iterator

import pytest

from tests.integration.support.cluster import kubectl
from tests.real.support import servers, table
from tests.real.support.members import RealCluster
from tests.real.support.servers import Server

ROOT = pathlib.Path(__file__).parents[2]
NO_SERVER_MESSAGE = "no real server is configured: run make real SERVER=PATH [NEXT=PATH]"
RecordFigure = Callable[[str, object], None]


@pytest.fixture(scope="session")
def server() -> Server:
    """Return the server that was passed to ``make real``, or skip the test if there is none."""
    real_server = servers.read_server_from_environment()
    if real_server is None:
        pytest.skip(NO_SERVER_MESSAGE)
    return real_server


def _build_cluster(server: Server, name: str) -> RealCluster:
    slug = re.sub(
        r"[^a-z0-9]+", "-", name.rpartition("/")[2].removesuffix(".py").removeprefix("test_").lower()
    )[:30].strip("-")
    return RealCluster.for_server(server, f"real-{slug}-{uuid.uuid4().hex[:6]}")


@pytest.fixture
def fresh_cluster(request: pytest.FixtureRequest, server: Server) -> Iterator[RealCluster]:
    """Yield a cluster whose namespace does not exist yet. Delete the namespace and its volumes afterwards."""
    new_cluster = _build_cluster(server, request.node.name)
    yield new_cluster
    new_cluster.remove()


@pytest.fixture(scope="module")
def deploy_variables() -> dict[str, object]:
    """Return the variables with which ``members`` is deployed. A test file can override this fixture."""
    return {}


@pytest.fixture(scope="module")
def members(
    request: pytest.FixtureRequest, server: Server, deploy_variables: dict[str, object]
) -> Iterator[RealCluster]:
    """Deploy three members that all tests of a file share."""
    new_cluster = _build_cluster(server, request.node.name)
    try:
        new_cluster.play_successfully("deploy", **deploy_variables)
        yield new_cluster
    finally:
        new_cluster.remove()


@pytest.fixture
def cluster(members: RealCluster) -> RealCluster:
    """Return the cluster that the file's tests share, after waiting until it is healthy."""
    members.wait_until_healthy()
    return members


@pytest.fixture
def row(record_property: Callable[[str, object], None]) -> RecordFigure:
    """Return a function that adds a named measurement to the summary table."""
    return lambda name, value: record_property("row", f"{name}: {value}")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Iterator[None]:
    """Save the diagnostics of a failed test's clusters before the fixtures delete them."""
    report = yield
    if t.cast(pytest.TestReport, report).failed and call.when == "call":
        clusters = {id(v): v for v in getattr(item, "funcargs", {}).values() if isinstance(v, RealCluster)}
        for tested_cluster in clusters.values():
            tested_cluster.save_diagnostics(ROOT / "tests/output" / tested_cluster.namespace)
    return report


def pytest_sessionstart(session: pytest.Session) -> None:
    """Exit with one clear message if Kubernetes is not running, instead of failing every test."""
    if (
        servers.read_server_from_environment()
        and json.loads(kubectl("get", "nodes", "-o", "json", check=False) or "{}").get("items") is None
    ):
        pytest.exit("cannot reach Kubernetes: run 'make up' first", returncode=3)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Print the table of measurements above pytest's final line."""
    real_server = servers.read_server_from_environment()
    rows = [
        line
        for result, reports in terminalreporter.stats.items()
        for line in _build_table_rows(result, reports)
    ]
    if real_server is None or not rows:
        return
    terminalreporter.section(f"real server {real_server.tag}, profile {real_server.profile}")
    title = f"{real_server.image}, updated to {real_server.next}"
    for text in table.format_table(title, sorted(rows, key=lambda line: line.test_title)):
        terminalreporter.line(text)


def _build_table_rows(result: str, reports: Iterable[object]) -> Iterator[table.ResultRow]:
    for report in reports:
        if (
            isinstance(report, pytest.TestReport)
            and result
            and (report.when == "call" or report.skipped or report.failed)
        ):
            figures = [str(value) for name, value in report.user_properties if name == "row"]
            if report.skipped and isinstance(report.longrepr, tuple):
                figures.append(str(report.longrepr[2]).removeprefix("Skipped: "))
            yield table.ResultRow(
                table.format_test_title(report.nodeid), result, report.duration, tuple(figures)
            )
