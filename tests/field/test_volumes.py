# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What others' storage does that ours does not."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.views import has_kubelet_stats


def test_nobody_waits_for_the_statistics_of_a_folder() -> None:
    """https://github.com/rancher/local-path-provisioner/issues/44: k3s and kind make volumes of hostPath, and
    kubelets measure none of them.
    """
    path = {"path": "/var/lib/rancher/k3s/storage/pvc-1", "type": "DirectoryOrCreate"}
    assert not has_kubelet_stats({"spec": {"hostPath": path}})
    assert has_kubelet_stats({"spec": {"csi": {"driver": "ebs.csi.aws.com"}}})
