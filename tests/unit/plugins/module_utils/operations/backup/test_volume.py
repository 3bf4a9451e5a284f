# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Secret that the kubelet cannot mount does not keep a volume from being stored."""

from unittest.mock import Mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.manifests import CopySource
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.stored_secrets import (
    TLS,
    SecretsToStore,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.volume import (
    VolumeCopy,
)

from .test_steps import build_backup_run


def store_in_stuck_pod(kubelet_error):
    ref = build_backup_run(0, raft_monitor=None).ref
    run = Mock(ref=ref, options=Mock(repaired_damage=False, should_verify=False))
    run.store_copy.side_effect = Refused("mover_stuck", kubelet_error)
    steps = SecretsToStore({TLS: "broker-tls"}, ()).build_steps(ref)
    copy = VolumeCopy(run, Mock(), "snapshot", None, extra_steps=steps)
    return copy._store_with_other_steps(CopySource("copy", "data"), 1)


@pytest.mark.parametrize(
    "error", ['MountVolume.SetUp failed for volume "tls"', 'failed to prepare subPath for volumeMount "tls"']
)
def test_pod_that_is_stuck_on_a_secret_gives_way_to_separate_pods(error):
    assert store_in_stuck_pod(error) is None


def test_pod_that_is_stuck_for_another_reason_is_not_waited_for_twice():
    with pytest.raises(Refused, match="pvc-1"):
        store_in_stuck_pod('MountVolume.SetUp failed for volume "pvc-1"')
