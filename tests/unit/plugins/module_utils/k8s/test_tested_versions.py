# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warning about a Kubernetes that is older than the tested range."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.tested_versions import (
    warn_if_kubernetes_too_old,
)


@pytest.mark.parametrize("version", ["v1.28.15", "v1.28.15-eks-d96d92f", "v1.27.3+k3s1", "v1.9.0"])
def test_kubernetes_older_than_the_tested_range_gets_a_warning_with_its_version(version):
    (warning,) = warn_if_kubernetes_too_old(version)
    assert version in warning and "1.29" in warning


@pytest.mark.parametrize("version", ["v1.29.0", "v1.34.1-gke.100", "v1.100.0", "v2.0.0", "", "unknown"])
def test_recent_or_unparsable_kubernetes_version_gets_no_warning(version):
    assert warn_if_kubernetes_too_old(version) == []
