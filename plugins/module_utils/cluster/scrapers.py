# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The NetworkPolicy peers that may scrape metrics."""

from __future__ import annotations

from collections.abc import Sequence

from ..base.aliases import Object
from ..k8s.api_server_peers import OPENSHIFT_API_GROUP
from ..k8s.client import Kube
from .names import DEFAULT_SCRAPER_PEER, OPENSHIFT_SCRAPER_PEER


def choose_scrapers(kube: Kube, configured: Sequence[Object]) -> list[Object]:
    """Return the configured peers, or else the Prometheus pods in the platform's usual namespaces."""
    if configured:
        return list(configured)
    is_openshift = kube.has_api_group(OPENSHIFT_API_GROUP)
    return [DEFAULT_SCRAPER_PEER, *([OPENSHIFT_SCRAPER_PEER] if is_openshift else [])]
