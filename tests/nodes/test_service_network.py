# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services on several nodes behave like those of other clusters."""

from tests.integration.support.cluster import Cluster
from tests.integration.support.service_network import assert_hairpin_and_refusal


def test_multi_node_testbed_service_routes_a_pod_to_itself_and_refuses_connections_without_endpoints(
    cluster: Cluster,
) -> None:
    assert_hairpin_and_refusal(cluster)
