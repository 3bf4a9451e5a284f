# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which pods a restic backup and its restore start, and where those pods prefer to run."""

from __future__ import annotations

import pytest

from tests.integration.broker.conftest import members
from tests.integration.broker.support import assert_messages_kept, deploy_with_messages, restore
from tests.integration.support.background import Background
from tests.integration.support.cluster import kubectl
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    create_backup,
    create_repository,
    read_verified_manifest,
)
from tests.integration.support.services.mesh import inject_sidecars
from tests.integration.support.services.s3 import S3

__all__ = ["members"]


class PodRecorder(Background):
    """Collects the specs of all pods that exist during a ``with`` block."""

    def __init__(self, cluster):
        super().__init__()
        self.cluster, self.specs = cluster, {}

    def run(self):
        while not self.stop_event.wait(0.3):
            self.specs |= {pod["metadata"]["name"]: pod["spec"] for pod in self.cluster.get("pods")["items"]}

    def list_specs(self, *parts):
        return [spec for name, spec in self.specs.items() if any(f"-{part}" in name for part in parts)]

    def list_programs(self, *parts):
        """Return the containers of each pod with one of these parts in its name, in start order."""
        return sorted(
            [container["name"] for container in (*spec.get("initContainers", ()), *spec["containers"])]
            for spec in self.list_specs(*parts)
        )


def check_pods_keep_away_from_the_broker(members, pods):
    selector = members.get("statefulset", "broker")["spec"]["selector"]
    specs = pods.list_specs("store", "open")
    assert len(specs) == 4
    for spec in specs:
        (term,) = spec["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]
        assert term["podAffinityTerm"] == {"labelSelector": selector, "topologyKey": "kubernetes.io/hostname"}
        assert spec["containers"][0]["resources"]["requests"]["cpu"] == "1m"


@pytest.mark.core
def test_backup_of_a_member_and_the_broker_starts_five_pods_and_reopens_a_lost_repository(members):
    deploy_with_messages(members)
    create_repository(members)
    create_backup(members, **RESTIC)
    with PodRecorder(members) as pods:
        backup = create_backup(members, **RESTIC)
    assert (backup["level"], backup["complete"]) == (2, True)
    assert read_verified_manifest(members, backup["id"])["secrets"]["kinds"] == ["admin", "tls"]
    counts = [len(pods.list_specs(f"{backup['id']}{part}")) for part in ("", "-store", "-open", "-papers")]
    assert counts == [5, 2, 2, 1] and not pods.list_specs("find")
    assert sorted(len(spec["initContainers"]) for spec in pods.list_specs("store")) == [2, 3]
    check_pods_keep_away_from_the_broker(members, pods)

    assert len(create_backup(members, **RESTIC, pc_keep_last=1)["removed"]) == 2
    kubectl("delete", "pvc", "repository", "-n", members.namespace)
    create_repository(members)
    backup = create_backup(members, **RESTIC)
    assert backup["level"] == 2 and "snapshot_gone" in [each["code"] for each in backup["concerns"]]


@pytest.mark.long
def test_restic_and_rclone_share_a_pod_for_each_volume_unless_a_service_mesh_injects_a_sidecar(members):
    broker, repository = deploy_with_messages(members), S3(members).backup_variables
    with PodRecorder(members) as pods:
        backup = create_backup(members, **repository)
    assert (backup["level"], backup["complete"]) == (2, True)
    assert pods.list_programs("store", "fill", "secrets") == [
        ["restic", "restic-2", "rclone", "rclone-2"],
        ["restic", "restic-2", "restic-3", "rclone", "rclone-2", "restic-4"],
    ]
    check_pods_keep_away_from_the_broker(members, pods)

    with PodRecorder(members) as pods:
        restore(members, backup["id"], **repository)
    assert pods.list_programs("fill", "hash") == [["restic", "rclone"]] * 4
    assert_messages_kept(broker)

    with inject_sidecars(members.namespace, allows_opt_out=True), PodRecorder(members) as pods:
        assert create_backup(members, **repository)["level"] == 2
    alone = [set(programs) - {"mesh-proxy"} for programs in pods.list_programs("store")]
    assert (alone.count({"restic"}), alone.count({"rclone"})) == (6, 4)
