# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup that is not what it was is told by its reason; nothing is restored, and the running cluster is as
it was.
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import subprocess
import tempfile
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.manifests import (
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

STATE = pathlib.Path(os.environ.get("PC_TESTBED_STATE", "/var/lib/robustmq-testbed")) / "csi"


class Before:
    """What a refusal must not have touched."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.bound, self.versions = (
            cluster,
            read_bound_pv_names(cluster),
            self._versions(cluster),
        )
        self.pods = {read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals}

    def _pods(self) -> set[str]:
        return {
            p["metadata"]["uid"]
            for p in self.cluster.get("pods")["items"]
            if p["metadata"]["name"].startswith(f"{NAME}-")
        }

    @staticmethod
    def _versions(cluster: Cluster) -> dict[str, str]:
        # What a restore may write, and a claim in which Kubernetes notes when it is used.
        own = (f"ConfigMap/{NAME}-restore", f"ConfigMap/{NAME}-receipts", "PersistentVolumeClaim/repository")
        return {k: v for k, v in cluster.read_resource_versions().items() if k not in own}

    def stands(self) -> None:
        wait_for_condition(lambda: self._versions(self.cluster) == self.versions, "everything as it was")
        assert read_bound_pv_names(self.cluster) == self.bound
        wait_for_condition(lambda: self._pods() == self.pods, "the same members, and no pod of a Job")
        wait_for_condition(
            lambda: (
                len(
                    [
                        v
                        for v in read_all_pvs().values()
                        if v["spec"]["claimRef"]["namespace"] == self.cluster.namespace
                    ]
                )
                == len(self.claims())
            ),
            "no copy is left",
        )
        wait_healthy(self.cluster)

    def claims(self) -> list[str]:
        return [c["metadata"]["name"] for c in self.cluster.get("pvc")["items"]]


def refused(cluster: Cluster, backup: str, reason: str, **variables: t.Any) -> None:
    failure = run_restore(cluster, backup, **variables).failure()
    assert failure["reason"] == reason, failure


def flipped(image: pathlib.Path, marker: bytes) -> None:
    """Change one letter of a word wherever it stands in a volume's image."""
    data = image.read_bytes()
    assert marker in data
    image.write_bytes(data.replace(marker, marker[:-1] + b"?"))


@contextlib.contextmanager
def opened(cluster: Cluster, claim: str) -> t.Iterator[pathlib.Path]:
    """The files of a claim that no pod mounts any more."""
    found = read_all_pvs()[cluster.get("pvc", claim)["spec"]["volumeName"]]["spec"]["csi"]
    image = STATE / found["driver"] / "volumes" / f"{found['volumeHandle']}.img"
    wait_for_condition(
        lambda: not subprocess.run(["losetup", "-j", str(image)], capture_output=True, check=True).stdout,
        "nobody has it",
    )
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["mount", "-o", "loop", str(image), folder], check=True)
        try:
            yield pathlib.Path(folder)
        finally:
            subprocess.run(["umount", folder], check=True)


def packs(folder: pathlib.Path) -> list[pathlib.Path]:
    """The files in which restic keeps data."""
    return [file for file in (folder / "pc/data").rglob("*") if file.is_file()]


@pytest.mark.core
@pytest.mark.long
def test_a_manifest_or_a_snapshot_that_was_changed_is_never_restored(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    deploy_and_read_log_end(cluster)
    backup = create_backup(cluster)["id"]
    name = f"{NAME}-b-{backup}"
    stored = cluster.get("configmap", name)["data"]
    (tmp_path / "key").write_text("another key, and long enough")
    before = Before(cluster)
    refused(cluster, backup, "signature_bad", pc_backup_signing_key_file=str(tmp_path / "key"))
    refused(cluster, "20200101-000000-aaaa", "backup_missing")
    changed = stored["manifest.json"].replace('"replicas":3', '"replicas":1')
    kubectl(
        "patch",
        "configmap",
        name,
        "-n",
        cluster.namespace,
        "-p",
        json.dumps({"data": {"manifest.json": changed}}),
    )
    found = json.loads(stored["manifest.json"])["data"]["snapshot"]
    beside = cluster.get("volumesnapshotcontent", found["content"])["metadata"]["annotations"][
        MANIFEST_ANNOTATION
    ]
    # Of two papers the one that is as it was signed counts.
    kubectl("annotate", "volumesnapshotcontent", found["content"], "--overwrite", f"{MANIFEST_ANNOTATION}=x")
    refused(cluster, backup, "manifest_damaged")
    kubectl(
        "annotate",
        "volumesnapshotcontent",
        found["content"],
        "--overwrite",
        f"{MANIFEST_ANNOTATION}={beside}",
    )
    kubectl("patch", "configmap", name, "-n", cluster.namespace, "-p", json.dumps({"data": stored}))
    before.versions[f"ConfigMap/{name}"] = cluster.get("configmap", name)["metadata"]["resourceVersion"]
    before.stands()
    flipped(STATE / found["driver"] / "snapshots" / f"{found['handle']}.img", backup.encode())
    refused(cluster, backup, "data_damaged")
    assert read_journal(cluster)["ended"] == "rolled_back" and list_restore_leftovers(cluster) == [
        f"configmap/{NAME}-restore"
    ]
    before.stands()
    content = found["content"]
    kubectl("delete", "volumesnapshot", found["name"], "-n", cluster.namespace)
    kubectl(
        "patch",
        "volumesnapshotcontent",
        content,
        "--type=merge",
        "-p",
        '{"spec":{"deletionPolicy":"Delete"}}',
    )
    kubectl("delete", "volumesnapshotcontent", content)
    refused(cluster, backup, "snapshot_gone")
    before.stands()


@pytest.mark.long
def test_a_repository_that_was_damaged_is_never_restored_from(cluster: Cluster) -> None:
    deploy_and_read_log_end(cluster)
    create_repository(cluster)
    backup = create_backup(cluster, **RESTIC)["id"]
    before = Before(cluster)
    apply_restic_secret(cluster, RESTIC_PASSWORD="wrong")
    refused(cluster, backup, "repository_password")
    apply_restic_secret(cluster, RESTIC_PASSWORD="correct horse battery staple")
    before.versions[f"Secret/{NAME}-backup"] = cluster.get("secret", f"{NAME}-backup")["metadata"][
        "resourceVersion"
    ]
    before.stands()
    with opened(cluster, "repository") as folder:
        for pack in packs(folder):
            whole = pack.read_bytes()
            pack.chmod(0o600)
            pack.write_bytes(whole[:50] + bytes([whole[50] ^ 1]) + whole[51:])
    refused(cluster, backup, "data_damaged")
    before.stands()
    with opened(cluster, "repository") as folder:
        for pack in packs(folder):
            pack.unlink()
    refused(cluster, backup, "data_damaged")
    assert list_restore_leftovers(cluster) == [f"configmap/{NAME}-restore"]
    before.stands()
