# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reference member keeps messages on single volumes, and ``Messages`` notices when they are lost."""

from __future__ import annotations

import shutil

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.members.messages import Messages


def test_simulated_member_keeps_messages_over_a_restart_but_loses_them_with_the_shard_leaders_files(
    cluster: Cluster,
) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    run = cluster.play("deploy", pc_profile=cluster.profile, pc_image=image)
    assert run.exit_code == 0, run.output
    messages = Messages(cluster)
    messages.publish(topics=2)
    messages.publish(topics=2, replicas=2)

    def restart(ordinal: int) -> None:
        kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace)
        wait_healthy(cluster)

    restart(2)
    assert messages.count_lost() == {}

    expected_losses = {shard.topic: 3 for shard in messages.list_shards() if shard.leader == 3}
    assert {"topic-1-1", "topic-2-1"} == expected_losses.keys()
    shutil.rmtree(find_data_dir(cluster, 3) / "_rocksdb/storage/messages")
    restart(3)
    assert messages.count_lost() == expected_losses
