# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures and hooks of the integration tests: namespaces, a shared cluster and restricted accounts."""

from __future__ import annotations

import contextlib
import json
import pathlib
import re
import typing as t
import uuid
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Need, Permission
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from testbed.packages import lock_cache
from testbed.switches import dns_cache
from tests.integration.support import shared_cluster
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl

ROOT = pathlib.Path(__file__).parents[2]


@pytest.fixture
def cluster(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """Yield a Cluster whose namespace does not exist yet. Delete the namespace and its volumes afterwards."""
    name = re.sub(r"[^a-z0-9]+", "-", request.node.name.removeprefix("test_").lower())[:30].strip("-")
    new_cluster = Cluster(f"{name}-{uuid.uuid4().hex[:6]}")
    yield new_cluster
    save_diagnostics_if_failed(request, new_cluster)
    new_cluster.remove()


@pytest.fixture
def default_requests() -> Iterator[None]:
    """Wait until no other test deploys with the default CPU requests, which take most of the node."""
    with lock_cache("default-requests"):
        yield


@pytest.fixture
def class_name(cluster: Cluster) -> Iterator[str]:
    """Yield the name of a StorageClass that no other test creates. Delete that class afterwards."""
    yield cluster.namespace
    kubectl("delete", "storageclass", cluster.namespace, "--ignore-not-found")


@pytest.fixture
def long_dns_cache(cluster: Cluster) -> Iterator[None]:
    """Cache the DNS names of the test's namespace for 30 seconds, as Kubernetes' CoreDNS manifest does."""
    with dns_cache.use_long_cache(cluster.namespace):
        yield


@pytest.fixture
def running_cluster(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """Yield a healthy default cluster that other tests share. It may have data and any raft leader."""
    with contextlib.ExitStack() as stack:  # ansible-test's pylint rejects a plain `with` around this yield
        yield stack.enter_context(
            shared_cluster.borrow(lambda shared: save_diagnostics_if_failed(request, shared))
        )


def save_diagnostics_if_failed(request: pytest.FixtureRequest, tested_cluster: Cluster) -> bool:
    """Save the cluster's logs and objects if the test has failed, and return whether it has."""
    has_failed = request.node.stash.get(FAILED, False)
    if has_failed:
        tested_cluster.save_diagnostics(ROOT / "tests/output" / tested_cluster.namespace)
    return has_failed


@pytest.fixture
def operator(cluster: Cluster, tmp_path: pathlib.Path) -> Iterator[Callable[..., Operator]]:
    """Yield a factory for accounts with Roles from docs/permissions. Delete the Roles after the test."""
    accounts: list[Operator] = []

    def create_account(*roles: str | Need, without: Permission | None = None) -> Operator:
        accounts.append(Operator(cluster, tmp_path, *roles, without=without))
        return accounts[-1]

    yield create_account
    for account in accounts:
        account.remove()


@pytest.fixture
def namespace_name(cluster: Cluster) -> str:
    """Create an empty namespace and return its name."""
    kubectl("create", "namespace", cluster.namespace)
    return cluster.namespace


@pytest.fixture
def stateful_set(namespace_name: str) -> Object:
    """Create a StatefulSet with 0 replicas, for tests that need an owner for other objects."""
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
    statefulset: Object = {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": {"name": NAME, "namespace": namespace_name},
        "spec": spec,
    }
    return Kube({}).create(statefulset)


FAILED = pytest.StashKey[bool]()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Iterator[None]:
    report = yield
    if t.cast(pytest.TestReport, report).failed:
        item.stash[FAILED] = True
    return report


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Start with the long tests, so that no worker runs one alone at the end."""
    items.sort(key=lambda item: item.get_closest_marker("long") is None)


def pytest_sessionstart(session: pytest.Session) -> None:
    """Exit with one clear message if Kubernetes is not running, instead of failing every test."""
    if json.loads(kubectl("get", "nodes", "-o", "json", check=False) or "{}").get("items") is None:
        pytest.exit("cannot reach Kubernetes: run 'make up' first, then 'make integration'", returncode=3)


def pytest_sessionfinish(session: pytest.Session) -> None:
    if not hasattr(session.config, "workerinput"):  # the main process ends after all workers
        shared_cluster.remove()
