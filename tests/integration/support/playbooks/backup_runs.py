# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups as a person starts them, and what they leave behind, as kubectl tells it."""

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
# A program so slow that who interferes with it is early enough.
SLOW_MOVER: Object = {"pc_mover_resources": {"limits": {"cpu": "150m"}}}
# Bare blocks, as a cloud's disk gives them: what the member's system has not yet written is not there.
UNFROZEN_SNAPSHOTS: Object = {"pc_snapshot_class": "ebs-unfrozen"}
PASSWORD = "correct horse battery staple"


def run_backup(cluster: Cluster, *flags: str, **variables: t.Any) -> PlaybookResult:
    """The playbook."""
    return cluster.play("backup", *flags, **variables)


def create_backup(cluster: Cluster, **variables: t.Any) -> Object:
    """A backup that must succeed: what the module says of it."""
    run = run_backup(cluster, **variables)
    assert run.exit_code == 0, run.output
    return run.last_result("pc_backup")


def expect_backup_failure(cluster: Cluster, **variables: t.Any) -> Object:
    """A backup that must not: why."""
    run = run_backup(cluster, **variables)
    assert run.exit_code != 0, run.output
    return run.failure()


def create_pvc(cluster: Cluster, name: str, size: str, **more: t.Any) -> None:
    """A claim beside those of the members."""
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": "ssd",
        "resources": {"requests": {"storage": size}},
        **more,
    }
    found = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name}, "spec": spec}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(found))


def create_repository(cluster: Cluster, size: str = "1Gi", password: str = PASSWORD) -> None:
    """A claim to hold a restic repository, and the Secret with its password."""
    create_pvc(cluster, "repository", size)
    apply_restic_secret(cluster, RESTIC_PASSWORD=password)


def apply_restic_secret(cluster: Cluster, **values: str) -> None:
    """What restic finds in its environment."""
    found = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": f"{NAME}-backup"},
        "stringData": values,
    }
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(found))


def read_verified_manifest(cluster: Cluster, backup_id: str) -> Object:
    """A manifest, whose signature was recomputed here."""
    found = cluster.get("configmap", f"{NAME}-b-{backup_id}")
    assert found["metadata"]["labels"][f"{LABEL_PREFIX}/backup-state"] == "complete"
    text = found["data"]["manifest.json"]
    assert json.loads(found["data"]["seal.json"]) == compute_signature(cluster, text)
    return t.cast(Object, json.loads(text))


def compute_signature(cluster: Cluster, text: str) -> Object:
    """Hash and signature of a manifest, computed here."""
    key = base64.b64decode(cluster.get("secret", f"{NAME}-backup-key")["data"]["key"])
    return {
        "sha256": hashlib.sha256(text.encode()).hexdigest(),
        "hmac": hmac.new(key, text.encode(), hashlib.sha256).hexdigest(),
        "key": hmac.new(key, b"key id", hashlib.sha256).hexdigest()[:8],
    }


def list_backup_leftovers(cluster: Cluster) -> list[str]:
    """Everything that backups have made and that is no backup: there must be none when a run has ended."""
    kinds = "job,pod,persistentvolumeclaim,volumesnapshot,configmap"
    going = {"deletionTimestamp", "ownerReferences"}  # a Job's pods go with it, a little later
    items = [o for o in json.loads(_dump_backup_objects(cluster, kinds)) if not going & o["metadata"].keys()]
    kept = {
        o["metadata"]["labels"][f"{LABEL_PREFIX}/backup"]: o
        for o in items
        if o["metadata"]["labels"].get(f"{LABEL_PREFIX}/backup-state") == "complete"
    }
    manifests = {i: json.loads(o["data"]["manifest.json"]) for i, o in kept.items()}
    copies = [volume["data"] for p in manifests.values() for volume in (p, *p.get("others", ()))]
    mine = {data["snapshot"]["name"] for data in copies if "snapshot" in data} | {
        o["metadata"]["name"] for o in kept.values()
    }
    return sorted(f"{o['kind']}/{o['metadata']['name']}" for o in items if o["metadata"]["name"] not in mine)


def _dump_backup_objects(cluster: Cluster, kinds: str) -> str:
    found = json.loads(
        kubectl("get", kinds, "-n", cluster.namespace, "-l", f"{LABEL_PREFIX}/backup", "-o", "json")
    )
    return json.dumps(found["items"])


def list_snapshot_contents(cluster: Cluster) -> list[Object]:
    """The VolumeSnapshotContents of this namespace."""
    found = json.loads(kubectl("get", "volumesnapshotcontent", "-o", "json"))["items"]
    return [
        o
        for o in found
        if o["spec"]["volumeSnapshotRef"]["namespace"] == cluster.namespace
        and "deletionTimestamp" not in o["metadata"]
    ]


def list_pv_claim_names(cluster: Cluster) -> list[str]:
    """The claims of this namespace that a PersistentVolume stands for."""
    found = json.loads(kubectl("get", "pv", "-o", "json"))["items"]
    return sorted(
        v["spec"]["claimRef"]["name"]
        for v in found
        if v["spec"].get("claimRef", {}).get("namespace") == cluster.namespace
    )


def add_random_data(cluster: Cluster, mib: int) -> None:
    """As much more in every volume, of what nobody can compress: a database of that size would need members
    with more memory.
    """
    for ordinal in range(3):
        file = find_data_dir(cluster, ordinal) / "bulk"
        file.write_bytes(os.urandom(mib << 20))
        shutil.chown(file, 1000, 1000)


def list_running_job_pods(cluster: Cluster, part: str) -> list[str]:
    """The pods of a Job that run."""
    pods = [
        p
        for p in cluster.get("pods")["items"]
        if p["metadata"].get("labels", {}).get("batch.kubernetes.io/job-name", "").endswith(part)
    ]
    return [
        p["metadata"]["name"]
        for p in pods
        if p["status"].get("phase") == "Running" and "deletionTimestamp" not in p["metadata"]
    ]
