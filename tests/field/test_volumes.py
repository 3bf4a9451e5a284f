# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems that other projects reported with storage that behaves differently from the test clusters'."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.views import has_kubelet_stats


def test_kubelet_statistics_are_not_expected_for_a_hostpath_volume() -> None:
    """k3s and kind create hostPath volumes, and kubelets report no statistics for those volumes.

    https://github.com/rancher/local-path-provisioner/issues/44
    """
    path = {"path": "/var/lib/rancher/k3s/storage/pvc-1", "type": "DirectoryOrCreate"}
    assert not has_kubelet_stats({"spec": {"hostPath": path}})
    assert has_kubelet_stats({"spec": {"csi": {"driver": "ebs.csi.aws.com"}}})
