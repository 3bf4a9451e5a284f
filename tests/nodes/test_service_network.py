# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services on several nodes behave like those of other clusters."""

from tests.integration.support.cluster import Cluster
from tests.integration.support.service_network import assert_hairpin_and_refusal


def test_pod_reaches_itself_through_a_service_and_a_service_without_endpoints_refuses(
    cluster: Cluster,
) -> None:
    assert_hairpin_and_refusal(cluster)
