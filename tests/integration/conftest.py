# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A namespace for each test, the user's own commands, and an observer that shares no code with the
modules.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import re
import typing as t
import uuid

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.permissions import Permission
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support import shared_cluster
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl

ROOT = pathlib.Path(__file__).parents[2]


@pytest.fixture
def cluster(request: pytest.FixtureRequest) -> t.Iterator[Cluster]:
    """A name for a namespace that does not exist yet; gone afterwards, with its volumes."""
    name = re.sub(r"[^a-z0-9]+", "-", request.node.name.removeprefix("test_").lower())[:30].strip("-")
    made = Cluster(f"{name}-{uuid.uuid4().hex[:6]}")
    yield made
    save_diagnostics_if_failed(request, made)
    made.remove()


@pytest.fixture
def running(request: pytest.FixtureRequest) -> t.Iterator[Cluster]:
    """A healthy default deployment that other tests use too. Any member may lead, and data may exist."""
    with contextlib.ExitStack() as stack:  # ansible-test's pylint rejects a plain `with` around this yield
        yield stack.enter_context(
            shared_cluster.borrow(lambda used: save_diagnostics_if_failed(request, used))
        )


def save_diagnostics_if_failed(request: pytest.FixtureRequest, used: Cluster) -> bool:
    """Return whether the test has failed."""
    has_failed = request.node.stash.get(FAILED, False)
    if has_failed:
        used.save_diagnostics(ROOT / "tests/output" / used.namespace)
    return has_failed


@pytest.fixture
def operator(cluster: Cluster, tmp_path: pathlib.Path) -> t.Iterator[t.Callable[..., Operator]]:
    """Makes an account with the rights of some files in docs/permissions; its Roles go with the test."""
    made: list[Operator] = []

    def make(*files: str, without: Permission | None = None) -> Operator:
        made.append(Operator(cluster, tmp_path, *files, without=without))
        return made[-1]

    yield make
    for each in made:
        each.remove()


@pytest.fixture
def space(cluster: Cluster) -> str:
    """An empty namespace."""
    kubectl("create", "namespace", cluster.namespace)
    return cluster.namespace


@pytest.fixture
def stateful_set(space: str) -> Object:
    """A set without members: enough to own something."""
    labels = {"app": "robustmq"}
    container = {
        "name": PROFILES["contract"].container_name,
        "image": "robustmq/placement-center:0.3.0",
        "securityContext": {"allowPrivilegeEscalation": False},
    }
    template = {
        "metadata": {"labels": labels},
        "spec": {"containers": [container], "securityContext": {"runAsUser": 1000, "runAsNonRoot": True}},
    }
    spec = {"replicas": 0, "serviceName": "x", "selector": {"matchLabels": labels}, "template": template}
    made: Object = {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": {"name": NAME, "namespace": space},
        "spec": spec,
    }
    return Kube({}).create(made)


FAILED = pytest.StashKey[bool]()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> t.Iterator[None]:
    report = yield
    if t.cast(pytest.TestReport, report).failed:
        item.stash[FAILED] = True
    return report


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Start with the long tests, so that no worker runs one alone at the end."""
    items.sort(key=lambda item: item.get_closest_marker("long") is None)


def pytest_sessionstart(session: pytest.Session) -> None:
    """One clear line instead of fifty failures when there is no cluster."""
    if json.loads(kubectl("get", "nodes", "-o", "json", check=False) or "{}").get("items") is None:
        pytest.exit("no cluster answers: run 'make up' first, then 'make integration'", returncode=3)


def pytest_sessionfinish(session: pytest.Session) -> None:
    if not hasattr(session.config, "workerinput"):  # the main process ends after all workers
        shared_cluster.remove()
