# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures of the hint tests. Each test creates a problem, follows the hint and checks that this fixes it."""

from __future__ import annotations

import uuid

import pytest

from tests.integration.conftest import save_diagnostics_if_failed
from tests.integration.support.cluster import Cluster
from tests.integration.support.playbooks.user import User


@pytest.fixture
def new_user(cluster, tmp_path):
    """Return a user who has deployed nothing yet."""
    return User(cluster, tmp_path)


@pytest.fixture(scope="package")
def idle_users():
    """Yield a list in which a pytest worker keeps its deployed cluster between tests."""
    users = []
    yield users
    for idle in users:
        idle.cluster.remove()


@pytest.fixture
def user(request, idle_users, tmp_path_factory):
    """Yield a user with a healthy cluster, which the next test reuses if this one passes.

    A test that changes the cluster permanently must make the same change in ``user.variables``.
    """
    if not idle_users:
        idle_users.append(User(Cluster(f"advice-{uuid.uuid4().hex[:6]}"), tmp_path_factory.mktemp("user")))
    (current,) = idle_users
    if not current.cluster.find("statefulset")["items"]:
        current.succeed("deploy")
    current.assert_no_problem()
    yield current
    if save_diagnostics_if_failed(request, current.cluster):
        idle_users.pop().cluster.remove()
