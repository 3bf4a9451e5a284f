# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A damaged backup fails with its reason code. Nothing is restored, and the running cluster is unchanged."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import subprocess
import tempfile
import typing as t
from collections.abc import Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.manifests import (
    MANIFEST_ANNOTATION,
)

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    apply_restic_secret,
    create_backup,
    create_repository,
)
from tests.integration.support.playbooks.restore_runs import (
    deploy_and_read_log_end,
    list_restore_leftovers,
    read_all_pvs,
    read_bound_pv_names,
    read_journal,
    run_restore,
)
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid, wait_for_condition

CSI_STATE_DIR = pathlib.Path(os.environ.get("PC_TESTBED_STATE", "/var/lib/robustmq-testbed")) / "csi"


class ClusterState:
    """The state of the cluster that a refused restore must not change."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.bound_volumes, self.versions = (
            cluster,
            read_bound_pv_names(cluster),
            self._read_versions(cluster),
        )
        self.pod_uids = {read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals}

    def _read_pod_uids(self) -> set[str]:
        return {
            p["metadata"]["uid"]
            for p in self.cluster.get("pods")["items"]
            if p["metadata"]["name"].startswith(f"{NAME}-")
        }

    @staticmethod
    def _read_versions(cluster: Cluster) -> dict[str, str]:
        # A restore may write these ConfigMaps, and Kubernetes records on the PVC when it is used.
        ignored = (
            f"ConfigMap/{NAME}-restore",
            f"ConfigMap/{NAME}-receipts",
            "PersistentVolumeClaim/repository",
        )
        return {k: v for k, v in cluster.read_resource_versions().items() if k not in ignored}

    def assert_unchanged(self) -> None:
        wait_for_condition(
            lambda: self._read_versions(self.cluster) == self.versions, "all resourceVersions are unchanged"
        )
        assert read_bound_pv_names(self.cluster) == self.bound_volumes
        wait_for_condition(
            lambda: self._read_pod_uids() == self.pod_uids, "the same members, and no pod of a Job"
        )
        wait_for_condition(
            lambda: (
                len(
                    [
                        v
                        for v in read_all_pvs().values()
                        if v["spec"]["claimRef"]["namespace"] == self.cluster.namespace
                    ]
                )
                == len(self.list_pvc_names())
            ),
            "no copy is left",
        )
        wait_healthy(self.cluster)

    def list_pvc_names(self) -> list[str]:
        return [c["metadata"]["name"] for c in self.cluster.get("pvc")["items"]]


def assert_restore_fails(cluster: Cluster, backup_id: str, reason: str, **variables: t.Any) -> None:
    failure = run_restore(cluster, backup_id, **variables).failure()
    assert failure["reason"] == reason, failure


def corrupt_image(image: pathlib.Path, marker: bytes) -> None:
    """Change the last byte of every occurrence of the marker in a volume's image."""
    data = image.read_bytes()
    assert marker in data
    image.write_bytes(data.replace(marker, marker[:-1] + b"?"))


@contextlib.contextmanager
def mount_volume(cluster: Cluster, pvc_name: str) -> Iterator[pathlib.Path]:
    """Wait until no pod mounts the PVC, then mount its volume and yield the folder."""
    csi = read_all_pvs()[cluster.get("pvc", pvc_name)["spec"]["volumeName"]]["spec"]["csi"]
    image = CSI_STATE_DIR / csi["driver"] / "volumes" / f"{csi['volumeHandle']}.img"
    wait_for_condition(
        lambda: not subprocess.run(["losetup", "-j", str(image)], capture_output=True, check=True).stdout,
        "the volume is detached",
    )
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["mount", "-o", "loop", str(image), folder], check=True)
        try:
            yield pathlib.Path(folder)
        finally:
            subprocess.run(["umount", folder], check=True)


def list_pack_files(folder: pathlib.Path) -> list[pathlib.Path]:
    """Return restic's pack files, which contain the data."""
    return [file for file in (folder / "pc/data").rglob("*") if file.is_file()]


@pytest.mark.core
@pytest.mark.long
def test_restore_refuses_a_backup_whose_manifest_or_snapshot_was_changed(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    deploy_and_read_log_end(cluster)
    backup_id = create_backup(cluster)["id"]
    name = f"{NAME}-b-{backup_id}"
    stored = cluster.get("configmap", name)["data"]
    (tmp_path / "key").write_text("another key, and long enough")
    before = ClusterState(cluster)
    assert_restore_fails(
        cluster, backup_id, "signature_bad", pc_backup_signing_key_file=str(tmp_path / "key")
    )
    assert_restore_fails(cluster, "20200101-000000-aaaa", "backup_missing")
    changed_manifest = stored["manifest.json"].replace('"replicas":3', '"replicas":1')
    kubectl(
        "patch",
        "configmap",
        name,
        "-n",
        cluster.namespace,
        "-p",
        json.dumps({"data": {"manifest.json": changed_manifest}}),
    )
    snapshot = json.loads(stored["manifest.json"])["data"]["snapshot"]
    annotated_manifest = cluster.get("volumesnapshotcontent", snapshot["content"])["metadata"]["annotations"][
        MANIFEST_ANNOTATION
    ]
    # The manifest is stored twice, and an intact copy would be used. So damage the second copy too.
    kubectl(
        "annotate", "volumesnapshotcontent", snapshot["content"], "--overwrite", f"{MANIFEST_ANNOTATION}=x"
    )
    assert_restore_fails(cluster, backup_id, "manifest_damaged")
    kubectl(
        "annotate",
        "volumesnapshotcontent",
        snapshot["content"],
        "--overwrite",
        f"{MANIFEST_ANNOTATION}={annotated_manifest}",
    )
    kubectl("patch", "configmap", name, "-n", cluster.namespace, "-p", json.dumps({"data": stored}))
    before.versions[f"ConfigMap/{name}"] = cluster.get("configmap", name)["metadata"]["resourceVersion"]
    before.assert_unchanged()
    corrupt_image(
        CSI_STATE_DIR / snapshot["driver"] / "snapshots" / f"{snapshot['handle']}.img", backup_id.encode()
    )
    assert_restore_fails(cluster, backup_id, "data_damaged")
    assert read_journal(cluster)["ended"] == "rolled_back" and list_restore_leftovers(cluster) == [
        f"configmap/{NAME}-restore"
    ]
    before.assert_unchanged()
    content = snapshot["content"]
    kubectl("delete", "volumesnapshot", snapshot["name"], "-n", cluster.namespace)
    kubectl(
        "patch",
        "volumesnapshotcontent",
        content,
        "--type=merge",
        "-p",
        '{"spec":{"deletionPolicy":"Delete"}}',
    )
    kubectl("delete", "volumesnapshotcontent", content)
    assert_restore_fails(cluster, backup_id, "snapshot_gone")
    before.assert_unchanged()


@pytest.mark.long
def test_restore_refuses_a_damaged_repository_and_a_wrong_password(cluster: Cluster) -> None:
    deploy_and_read_log_end(cluster)
    create_repository(cluster)
    backup_id = create_backup(cluster, **RESTIC)["id"]
    before = ClusterState(cluster)
    apply_restic_secret(cluster, RESTIC_PASSWORD="wrong")
    assert_restore_fails(cluster, backup_id, "repository_password")
    apply_restic_secret(cluster, RESTIC_PASSWORD="correct horse battery staple")
    before.versions[f"Secret/{NAME}-backup"] = cluster.get("secret", f"{NAME}-backup")["metadata"][
        "resourceVersion"
    ]
    before.assert_unchanged()
    with mount_volume(cluster, "repository") as folder:
        for pack in list_pack_files(folder):
            data = pack.read_bytes()
            pack.chmod(0o600)
            pack.write_bytes(data[:50] + bytes([data[50] ^ 1]) + data[51:])
    assert_restore_fails(cluster, backup_id, "data_damaged")
    before.assert_unchanged()
    with mount_volume(cluster, "repository") as folder:
        for pack in list_pack_files(folder):
            pack.unlink()
    assert_restore_fails(cluster, backup_id, "data_damaged")
    assert list_restore_leftovers(cluster) == [f"configmap/{NAME}-restore"]
    before.assert_unchanged()
