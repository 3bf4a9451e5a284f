# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Jobs that move data: unprivileged, without a secret in them, and with no more of a volume than they
need.
"""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import (
    DataMoverConfig,
    DataMoverTask,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.security import (
    build_pod_security_context,
)

Object = dict[str, t.Any]
MOVER = DataMoverConfig(
    namespace="n",
    labels=manifests.build_backup_labels("pc", "20261125-070501-4f3a"),
    security_context=build_pod_security_context(1000),
    images={"restic": "restic/restic:0.18.1", "rclone": "rclone/rclone:1.76.0"},
    resources={"limits": {"memory": "1Gi"}},
    repository="s3:https://s3.example.com/b",
    secret_name="pc-backup",
)
ON_CLAIM = replace(MOVER, repository="pvc:repository/pc")
TASKS = {
    "hashing": jobs.build_file_hashing_task("h", "data-pc-2"),
    "storing": jobs.build_backup_task("s", "data-pc-2", "data-pc-2", ["pc-data", "pc-id=x"]),
    "filling": jobs.build_restore_task("f", "3dd8abc9", "proof"),
    "asking": jobs.build_restic_task("a", "cat", "config"),
    "papers": jobs.build_restic_task("p", "backup", jobs.CONFIGMAP_MOUNT, configmap="pc-b-x"),
}


def pod(mover: DataMoverConfig, task: DataMoverTask) -> Object:
    return t.cast(Object, jobs.build_job(mover, task)["spec"]["template"]["spec"])


def container(mover: DataMoverConfig, task: DataMoverTask) -> Object:
    (one,) = pod(mover, task)["containers"]
    return t.cast(Object, one)


def env(mover: DataMoverConfig, task: DataMoverTask) -> dict[str, str]:
    return {each["name"]: each["value"] for each in container(mover, task)["env"]}


def mounts(mover: DataMoverConfig, task: DataMoverTask) -> dict[str, Object]:
    return {each["mountPath"]: each for each in container(mover, task)["volumeMounts"]}


@pytest.mark.parametrize("mover", [MOVER, ON_CLAIM], ids=["bucket", "claim"])
@pytest.mark.parametrize("task", TASKS.values(), ids=TASKS.keys())
def test_every_job_is_unprivileged_and_holds_no_secret(mover: DataMoverConfig, task: DataMoverTask) -> None:
    spec, one = pod(mover, task), container(mover, task)
    assert spec["securityContext"]["runAsNonRoot"] and spec["securityContext"]["runAsUser"] == 1000
    assert one["securityContext"] == {
        "allowPrivilegeEscalation": False,
        "capabilities": {"drop": ["ALL"]},
        "readOnlyRootFilesystem": True,
    }
    assert (
        spec["automountServiceAccountToken"] is False
        and not {"hostNetwork", "hostPID", "serviceAccountName", "initContainers"} & spec.keys()
    )
    assert all("valueFrom" not in each for each in one["env"])
    assert not {name for name in env(mover, task) if "PASSWORD" in name or "SECRET" in name or "KEY" in name}
    assert one.get("envFrom", []) == (
        [{"secretRef": {"name": "pc-backup"}}] if task.program == "restic" else []
    )
    mounted_secrets = [volume["secret"]["secretName"] for volume in spec["volumes"] if "secret" in volume]
    assert mounted_secrets == (["pc-backup"] if task.program == "restic" else [])


@pytest.mark.parametrize("task", TASKS.values(), ids=TASKS.keys())
def test_every_job_can_be_found_by_its_backup_and_is_no_member(task: DataMoverTask) -> None:
    made = jobs.build_job(MOVER, task)
    for meta in (made["metadata"], made["spec"]["template"]["metadata"]):
        assert meta["labels"] == MOVER.labels
    assert made["metadata"]["namespace"] == "n" and made["metadata"]["name"] == task.name
    assert json.loads(json.dumps(made)) == made


def test_a_job_has_the_room_that_it_was_given() -> None:
    assert container(MOVER, TASKS["storing"])["resources"] == {"limits": {"memory": "1Gi"}}


@pytest.mark.parametrize("task", TASKS.values(), ids=TASKS.keys())
def test_no_disk_and_no_time_that_a_job_takes_is_without_bound(task: DataMoverTask) -> None:
    empty = [each["emptyDir"] for each in pod(MOVER, task)["volumes"] if "emptyDir" in each]
    assert empty and all(each["sizeLimit"] for each in empty)
    spec = jobs.build_job(MOVER, task)["spec"]
    assert spec["activeDeadlineSeconds"] == spec["ttlSecondsAfterFinished"] == 86400


def test_only_what_is_filled_can_be_written() -> None:
    read_only = {
        name: mounts(MOVER, task)[jobs.DATA_MOUNT]["readOnly"] for name, task in TASKS.items() if task.pvc
    }
    assert read_only == {"hashing": True, "storing": True, "filling": False}


def test_a_live_claim_is_mounted_so_that_nothing_of_it_is_labelled_anew() -> None:
    """A mount that could be written gives every file this pod's SELinux label, and its member loses them."""
    (beside,) = [
        v
        for v in pod(MOVER, jobs.build_file_hashing_task("h", "c", "node"))["volumes"]
        if v["name"] == "data"
    ]
    (alone,) = [
        v for v in pod(MOVER, jobs.build_file_hashing_task("h", "c"))["volumes"] if v["name"] == "data"
    ]
    assert beside["persistentVolumeClaim"] == {"claimName": "c", "readOnly": True}
    assert alone["persistentVolumeClaim"] == {"claimName": "c"}, "a new volume has no label yet"


def test_a_live_claim_is_read_where_its_member_runs() -> None:
    assert pod(MOVER, jobs.build_file_hashing_task("h", "data-pc-2", "node-7"))["nodeName"] == "node-7"
    assert (
        pod(MOVER, jobs.build_backup_task("s", "data-pc-2", "data-pc-2", [], "node-7"))["nodeName"]
        == "node-7"
    )
    assert "nodeName" not in pod(MOVER, TASKS["hashing"])


@pytest.mark.parametrize(
    "repository, path",
    [
        ("pvc:repository/pc", "/repository/pc"),
        ("pvc:repository", "/repository/"),
        ("pvc:repository/a/b", "/repository/a/b"),
    ],
)
def test_a_claim_that_is_the_repository_is_mounted_for_restic_alone(repository: str, path: str) -> None:
    mover = replace(MOVER, repository=repository)
    assert env(mover, TASKS["storing"])["RESTIC_REPOSITORY"] == path
    assert {"name": "repository", "persistentVolumeClaim": {"claimName": "repository"}} in pod(
        mover, TASKS["storing"]
    )["volumes"]
    assert "readOnly" not in mounts(mover, TASKS["storing"])[jobs.REPOSITORY_MOUNT]
    assert jobs.REPOSITORY_MOUNT not in mounts(mover, TASKS["hashing"]) and "RESTIC_REPOSITORY" not in env(
        mover, TASKS["hashing"]
    )


def test_any_other_repository_is_restics_own_word() -> None:
    assert env(MOVER, TASKS["asking"])["RESTIC_REPOSITORY"] == "s3:https://s3.example.com/b"
    assert [v["name"] for v in pod(MOVER, TASKS["asking"])["volumes"]] == ["tmp", "credentials"]


def test_papers_are_mounted_one_by_one() -> None:
    found = mounts(MOVER, TASKS["papers"])
    assert {path for path, each in found.items() if each.get("subPath")} == {
        f"{jobs.CONFIGMAP_MOUNT}/manifest.json",
        f"{jobs.CONFIGMAP_MOUNT}/seal.json",
    }
    assert {"name": "papers", "configMap": {"name": "pc-b-x"}} in pod(MOVER, TASKS["papers"])["volumes"]


def test_every_mount_has_its_volume_and_nothing_else_is_mounted() -> None:
    for mover in (MOVER, ON_CLAIM):
        for task in TASKS.values():
            assert {m["name"] for m in mounts(mover, task).values()} == {
                v["name"] for v in pod(mover, task)["volumes"]
            }


def test_what_repetition_cannot_mend_ends_the_job() -> None:
    spec = jobs.build_job(MOVER, TASKS["storing"])["spec"]
    evicted, final = spec["podFailurePolicy"]["rules"]
    assert final["action"] == "FailJob" and final["onExitCodes"] == {
        "containerName": "restic",
        "operator": "In",
        "values": [1, 2, 3, 10, 12],
    }
    assert evicted["action"] == "Ignore" and evicted["onPodConditions"] == [
        {"type": "DisruptionTarget", "status": "True"}
    ]
    assert spec["template"]["spec"]["restartPolicy"] == "Never"  # the policy demands it


def test_what_they_are_told() -> None:
    assert TASKS["storing"].args == (
        "--json",
        "backup",
        "--host",
        "data-pc-2",
        "--tag",
        "pc-data,pc-id=x",
        "--exclude",
        "/data/lost+found",
        "/data",
    )
    assert TASKS["filling"].args == ("--json", "restore", "--no-lock", "3dd8abc9:/data", "--target", "/data")
    words = " ".join(TASKS["hashing"].args)
    assert (
        words.startswith("lsjson ")
        and "--hash-type sha256" in words
        and "--exclude /lost+found/** /data" in words
    )


@pytest.mark.parametrize(
    "repository",
    [
        "rest:https://me:word@host/",
        "rest:https://me:w/rd@host/",
        "rest:https://me:12/w@rd@host/",
        "https://TOKEN@host",
        "sftp://me:word@host//srv",
    ],
)
def test_a_repository_with_a_login_is_refused_without_repeating_it(repository: str) -> None:
    with pytest.raises(BadInput, match=r"option repository: ") as told:
        jobs.validate_repository(repository)
    said = f"{told.value} {told.value.hint}"
    assert not [word for word in ("word", "w/rd", "w@rd", "TOKEN") if word in said] and "://…@host" in said


@pytest.mark.parametrize(
    "repository",
    [
        "",
        "s3:https://s3.example.com/bucket/a%40b",
        "s3:s3.amazonaws.com/bucket",
        "rest:https://host:8000/folder",
        "sftp:me@host:/srv",
        "sftp://me@host:2222//srv",
        "pvc:repository/pc",
    ],
)
def test_a_repository_without_one_is_taken_as_it_is(repository: str) -> None:
    assert jobs.validate_repository(repository) == repository


PEM = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"


def test_restic_alone_trusts_the_authority_that_is_given() -> None:
    mover = replace(MOVER, ca_certificate=PEM)
    made = jobs.build_job(mover, TASKS["storing"])["spec"]["template"]
    path = env(mover, TASKS["storing"])["RESTIC_CACERT"]
    (volume,) = [each for each in made["spec"]["volumes"] if each["name"] == "ca"]
    (item,) = volume["downwardAPI"]["items"]
    (note,) = made["metadata"]["annotations"].keys() - jobs.DO_NOT_EVICT_ANNOTATIONS.keys()
    assert made["metadata"]["annotations"][note] == PEM and note in item["fieldRef"]["fieldPath"]
    assert (
        path == f"{jobs.CA_MOUNT}/{item['path']}"
        and mounts(mover, TASKS["storing"])[jobs.CA_MOUNT]["readOnly"]
    )
    assert jobs.build_job(mover, TASKS["hashing"]) == jobs.build_job(MOVER, TASKS["hashing"])


def test_of_a_file_with_certificates_nothing_else_is_taken() -> None:
    key = "-----BEGIN PRIVATE KEY-----\nBBBB\n-----END PRIVATE KEY-----\n"
    assert jobs.extract_ca_certificates(f"# ours\n{PEM}{key}{PEM}", "x") == PEM * 2
    for text in ("", key, PEM * 5000):
        with pytest.raises(BadInput) as refused:
            jobs.extract_ca_certificates(text, "ca.pem")
        assert "ca" in str(refused.value) and "BBBB" not in str(refused.value)
