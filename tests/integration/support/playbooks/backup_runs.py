# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``backup`` playbook, and inspect the objects that it creates with kubectl."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import os
import shutil
import typing as t

from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.members.member_processes import find_data_dir

LABEL_PREFIX = "placement-center.robustmq.io"
RESTIC: Object = {"pc_backup_method": "restic", "pc_backup_repository": "pvc:repository/pc"}
# Slows down the mover Job, so that a test has time to interfere with it.
SLOW_MOVER: Object = {"pc_mover_resources": {"limits": {"cpu": "150m"}}}
# Block-level snapshots, as cloud disks take them. They do not contain data that the kernel has not flushed.
UNFROZEN_SNAPSHOTS: Object = {"pc_snapshot_class": "ebs-unfrozen"}
PASSWORD = "correct horse battery staple"


def run_backup(cluster: Cluster, *flags: str, **variables: t.Any) -> PlaybookResult:
    """Run the ``backup`` playbook, whether or not it succeeds."""
    return cluster.play("backup", *flags, **variables)


def create_backup(cluster: Cluster, **variables: t.Any) -> Object:
    """Run a backup that must succeed, and return the result of ``pc_backup``."""
    run = run_backup(cluster, **variables)
    assert run.exit_code == 0, run.output
    return run.last_result("pc_backup")


def expect_backup_failure(cluster: Cluster, **variables: t.Any) -> Object:
    """Run a backup that must fail, and return the result of the failed task."""
    run = run_backup(cluster, **variables)
    assert run.exit_code != 0, run.output
    return run.failure()


def create_pvc(cluster: Cluster, name: str, size: str, **extra_spec: t.Any) -> None:
    """Create a PVC in the cluster's namespace. Keyword arguments are added to its spec."""
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": "ssd",
        "resources": {"requests": {"storage": size}},
        **extra_spec,
    }
    pvc = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name}, "spec": spec}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(pvc))


def create_repository(cluster: Cluster, size: str = "1Gi", password: str = PASSWORD, **spec: t.Any) -> None:
    """Create a PVC for a restic repository, and the Secret with the repository's password."""
    create_pvc(cluster, "repository", size, **spec)
    apply_restic_secret(cluster, RESTIC_PASSWORD=password)


def apply_restic_secret(cluster: Cluster, **values: str) -> None:
    """Create or update the Secret that contains restic's environment variables."""
    secret = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": f"{NAME}-backup"},
        "stringData": values,
    }
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(secret))


def read_verified_manifest(cluster: Cluster, backup_id: str) -> Object:
    """Return a backup's manifest, after asserting that the backup is complete and correctly signed."""
    config_map = cluster.get("configmap", f"{NAME}-b-{backup_id}")
    assert config_map["metadata"]["labels"][f"{LABEL_PREFIX}/backup-state"] == "complete"
    text = config_map["data"]["manifest.json"]
    assert json.loads(config_map["data"]["seal.json"]) == compute_signature(cluster, text)
    return t.cast(Object, json.loads(text))


def compute_signature(cluster: Cluster, text: str) -> Object:
    """Compute the hash and signature of a manifest without the collection's code."""
    key = base64.b64decode(cluster.get("secret", f"{NAME}-backup-key")["data"]["key"])
    return {
        "sha256": hashlib.sha256(text.encode()).hexdigest(),
        "hmac": hmac.new(key, text.encode(), hashlib.sha256).hexdigest(),
        "key": hmac.new(key, b"key id", hashlib.sha256).hexdigest()[:8],
    }


def change_manifest(cluster: Cluster, backup_id: str, **values: t.Any) -> None:
    """Replace keys of a backup's manifest, and sign the manifest again."""
    manifest = read_verified_manifest(cluster, backup_id) | values
    text = json.dumps(manifest, sort_keys=True, separators=(",", ":"))
    patch = {"data": {"manifest.json": text, "seal.json": json.dumps(compute_signature(cluster, text))}}
    kubectl("patch", "configmap", f"{NAME}-b-{backup_id}", "-n", cluster.namespace, "-p", json.dumps(patch))


def list_backup_leftovers(cluster: Cluster) -> list[str]:
    """Return the temporary objects that backups have left behind. A finished run must leave none."""
    kinds = "job,pod,persistentvolumeclaim,volumesnapshot,configmap"
    deletion_markers = {"deletionTimestamp", "ownerReferences"}  # a Job's pods are deleted soon after it
    items = [
        obj
        for obj in json.loads(_dump_backup_objects(cluster, kinds))
        if not deletion_markers & obj["metadata"].keys()
    ]
    complete = {
        obj["metadata"]["labels"][f"{LABEL_PREFIX}/backup"]: obj
        for obj in items
        if obj["metadata"]["labels"].get(f"{LABEL_PREFIX}/backup-state") == "complete"
    }
    manifests = {backup_id: json.loads(obj["data"]["manifest.json"]) for backup_id, obj in complete.items()}
    copies = [
        volume["data"]
        for manifest in manifests.values()
        for volume in (manifest, *manifest.get("others", ()))
    ]
    backup_object_names = {data["snapshot"]["name"] for data in copies if "snapshot" in data} | {
        obj["metadata"]["name"] for obj in complete.values()
    }
    return sorted(
        f"{obj['kind']}/{obj['metadata']['name']}"
        for obj in items
        if obj["metadata"]["name"] not in backup_object_names
    )


def _dump_backup_objects(cluster: Cluster, kinds: str) -> str:
    listing = json.loads(
        kubectl("get", kinds, "-n", cluster.namespace, "-l", f"{LABEL_PREFIX}/backup", "-o", "json")
    )
    return json.dumps(listing["items"])


def list_snapshot_contents(cluster: Cluster) -> list[Object]:
    """Return the VolumeSnapshotContents for the cluster's namespace that are not being deleted."""
    contents = json.loads(kubectl("get", "volumesnapshotcontent", "-o", "json"))["items"]
    return [
        content
        for content in contents
        if content["spec"]["volumeSnapshotRef"]["namespace"] == cluster.namespace
        and "deletionTimestamp" not in content["metadata"]
    ]


def list_pv_claim_names(cluster: Cluster) -> list[str]:
    """Return the names of the PVCs in the cluster's namespace that any PersistentVolume refers to."""
    pvs = json.loads(kubectl("get", "pv", "-o", "json"))["items"]
    return sorted(
        pv["spec"]["claimRef"]["name"]
        for pv in pvs
        if pv["spec"].get("claimRef", {}).get("namespace") == cluster.namespace
    )


def add_random_data(cluster: Cluster, mib: int) -> None:
    """Write a file with ``mib`` MiB of incompressible data to each member's volume.

    A real database of that size would need members with more memory.
    """
    for ordinal in range(3):
        file = find_data_dir(cluster, ordinal) / "bulk"
        file.write_bytes(os.urandom(mib << 20))
        shutil.chown(file, 1000, 1000)


def _find_copying_container(pod: Object) -> str:
    """Return the name of the first restic container that does more than test the repository."""
    containers = (*pod["spec"].get("initContainers", ()), *pod["spec"]["containers"])
    names = (each["name"] for each in containers if "restic" in each["name"] and "cat" not in each["args"])
    return next(names, "restic")


def list_running_job_pods(cluster: Cluster, job_suffix: str | tuple[str, ...]) -> list[str]:
    """Return the pods in which restic runs, of the Jobs whose names end with ``job_suffix``."""
    pods = [
        pod
        for pod in cluster.get("pods")["items"]
        if pod["metadata"].get("labels", {}).get("batch.kubernetes.io/job-name", "").endswith(job_suffix)
    ]
    return [
        pod["metadata"]["name"]
        for pod in pods
        for kind in ("initContainerStatuses", "containerStatuses")
        for status in pod["status"].get(kind, ())
        if status["name"] == _find_copying_container(pod)
        and "running" in status["state"]
        and "deletionTimestamp" not in pod["metadata"]
    ]
