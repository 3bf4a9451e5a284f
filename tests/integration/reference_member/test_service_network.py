# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The testbed's Services and DNS cache behave like those of other clusters."""

import time

import pytest

from testbed import dns
from testbed.cluster import lock_testbed
from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.service_network import assert_hairpin_and_refusal


def test_testbed_service_routes_a_pod_to_itself_and_refuses_connections_without_endpoints(
    cluster: Cluster,
) -> None:
    assert_hairpin_and_refusal(cluster)


@pytest.mark.usefixtures("long_dns_cache")
def test_testbed_dns_cache_serves_stale_addresses_and_negative_answers_for_over_25_seconds(
    namespace_name: str,
) -> None:
    def resolve(service: str) -> str | None:
        return dns.resolve(f"{service}.{namespace_name}.svc.cluster.local")

    kubectl("create", "service", "clusterip", "old", "--tcp=80", "-n", namespace_name)
    with lock_testbed():  # another test's switch would empty the cache
        wait_until(lambda: resolve("old"))
        assert resolve("new") is None
        start = time.monotonic()
        kubectl("delete", "service", "old", "-n", namespace_name)
        kubectl("create", "service", "clusterip", "new", "--tcp=80", "-n", namespace_name)

        # Ask twice, because a lost response also gives None.
        wait_until(lambda: resolve("new") or not (resolve("old") or resolve("old")), pause=1)
        assert time.monotonic() - start > 25
        wait_until(lambda: resolve("new") and not resolve("old"))
