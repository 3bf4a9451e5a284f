# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data mover Jobs are unprivileged, contain no secret values, and get only the volume access they need."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import (
    DataMoverConfig,
    DataMoverTask,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.security import (
    build_pod_security_context,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import (
    build_backup_labels,
)

Object = dict[str, t.Any]
MOVER = DataMoverConfig(
    namespace="n",
    labels=build_backup_labels("pc", "20261125-070501-4f3a"),
    security_context=build_pod_security_context(1000),
    images={"restic": "restic/restic:0.20.0", "rclone": "rclone/rclone:1.76.1"},
    resources={"limits": {"memory": "1Gi"}},
    repository="s3:https://s3.example.com/b",
    secret_name="pc-backup",
)
PVC_MOVER = replace(MOVER, repository="pvc:repository/pc")
TASKS = {
    "hashing": jobs.build_file_hashing_task("h", "data-pc-2"),
    "storing": jobs.build_backup_task("s", "data-pc-2", "data-pc-2", ["pc-data", "pc-id=x"]),
    "filling": jobs.build_restore_task("f", "3dd8abc9", "proof"),
    "asking": jobs.build_restic_task("a", "cat", "config"),
    "papers": jobs.build_restic_task("p", "backup", jobs.CONFIGMAP_MOUNT, configmap="pc-b-x"),
}


def build_pod_spec(mover: DataMoverConfig, task: DataMoverTask) -> Object:
    return t.cast(Object, jobs.build_job(mover, task)["spec"]["template"]["spec"])


def build_container(mover: DataMoverConfig, task: DataMoverTask) -> Object:
    (only_container,) = build_pod_spec(mover, task)["containers"]
    return t.cast(Object, only_container)


def build_env(mover: DataMoverConfig, task: DataMoverTask) -> dict[str, str]:
    return {each["name"]: each["value"] for each in build_container(mover, task)["env"]}


def build_mounts(mover: DataMoverConfig, task: DataMoverTask) -> dict[str, Object]:
    return {each["mountPath"]: each for each in build_container(mover, task)["volumeMounts"]}


@pytest.mark.parametrize("mover", [MOVER, PVC_MOVER], ids=["bucket", "PVC"])
@pytest.mark.parametrize("task", TASKS.values(), ids=TASKS.keys())
def test_mover_job_is_unprivileged_and_contains_no_secret_values(
    mover: DataMoverConfig, task: DataMoverTask
) -> None:
    spec, mover_container = build_pod_spec(mover, task), build_container(mover, task)
    assert spec["securityContext"]["runAsNonRoot"] and spec["securityContext"]["runAsUser"] == 1000
    assert mover_container["securityContext"] == {
        "allowPrivilegeEscalation": False,
        "capabilities": {"drop": ["ALL"]},
        "readOnlyRootFilesystem": True,
    }
    assert (
        spec["automountServiceAccountToken"] is False
        and not {"hostNetwork", "hostPID", "serviceAccountName", "initContainers"} & spec.keys()
    )
    assert all("valueFrom" not in each for each in mover_container["env"])
    assert not {
        name for name in build_env(mover, task) if "PASSWORD" in name or "SECRET" in name or "KEY" in name
    }
    assert mover_container.get("envFrom", []) == (
        [{"secretRef": {"name": "pc-backup"}}] if task.program == "restic" else []
    )
    mounted_secrets = [volume["secret"]["secretName"] for volume in spec["volumes"] if "secret" in volume]
    assert mounted_secrets == (["pc-backup"] if task.program == "restic" else [])


@pytest.mark.parametrize("task", TASKS.values(), ids=TASKS.keys())
def test_mover_job_and_its_pod_have_only_the_backups_labels(task: DataMoverTask) -> None:
    job = jobs.build_job(MOVER, task)
    for meta in (job["metadata"], job["spec"]["template"]["metadata"]):
        assert meta["labels"] == MOVER.labels
    assert job["metadata"]["namespace"] == "n" and job["metadata"]["name"] == task.name
    assert json.loads(json.dumps(job)) == job


@pytest.mark.parametrize("names", [("hashing", "storing"), ("filling", "hashing")], ids=" then ".join)
def test_pod_with_two_steps_has_each_steps_own_container_and_the_volumes_and_identity_of_restic(
    names,
) -> None:
    mover = replace(PVC_MOVER, service_account="cloud", ca_certificate="PEM")
    first, second = (TASKS[name]._replace(pvc="claim") for name in names)
    both = jobs.build_job(mover, jobs.combine_steps([first, second]))
    pod = both["spec"]["template"]
    assert pod["spec"].pop("initContainers") == [build_container(mover, first)]
    assert pod["spec"].pop("containers") == [build_container(mover, second)]

    restic = jobs.build_job(mover, first if first.program == "restic" else second)["spec"]["template"]
    del restic["spec"]["containers"]
    assert pod == restic
    rules = both["spec"]["podFailurePolicy"]["rules"][1:]
    assert [rule["onExitCodes"]["containerName"] for rule in rules] == [first.program, second.program]


def test_step_that_reads_a_copy_back_shares_neither_a_cache_nor_a_volume_with_the_storing_step() -> None:
    steps = [
        TASKS["storing"]._replace(pvc="source"),
        TASKS["filling"],
        TASKS["hashing"]._replace(pvc="proof"),
    ]
    spec = build_pod_spec(MOVER, jobs.combine_steps(steps))
    storing, filling, hashing = (
        {mount["mountPath"]: mount["name"] for mount in container["volumeMounts"]}
        for container in (*spec["initContainers"], *spec["containers"])
    )
    assert storing["/tmp"] != filling["/tmp"]
    pvcs = {each["name"]: each.get("persistentVolumeClaim", {}).get("claimName") for each in spec["volumes"]}
    assert [pvcs[each["/data"]] for each in (storing, filling, hashing)] == ["source", "proof", "proof"]


def test_job_with_two_steps_does_not_adopt_a_job_that_has_only_one_or_restores_another_snapshot() -> None:
    filling, hashing = TASKS["filling"], jobs.build_file_hashing_task("f", "proof")
    both = jobs.combine_steps([filling, hashing])
    other = jobs.combine_steps([jobs.build_restore_task("f", "00000000", "proof"), hashing])
    desired = jobs.build_job(MOVER, both)
    adopted = [
        jobs.is_equivalent_job(jobs.build_job(MOVER, task), desired)
        for task in (both, other, filling, hashing)
    ]
    assert adopted == [True, False, False, False]


def test_mover_job_has_the_configured_resources() -> None:
    assert build_container(MOVER, TASKS["storing"])["resources"] == {"limits": {"memory": "1Gi"}}


@pytest.mark.parametrize("task", TASKS.values(), ids=TASKS.keys())
def test_mover_job_has_emptydir_size_limits_a_deadline_and_a_ttl(task: DataMoverTask) -> None:
    empty = [each["emptyDir"] for each in build_pod_spec(MOVER, task)["volumes"] if "emptyDir" in each]
    assert empty and all(each["sizeLimit"] for each in empty)
    spec = jobs.build_job(MOVER, task)["spec"]
    assert spec["activeDeadlineSeconds"] == spec["ttlSecondsAfterFinished"] == 86400


def test_only_the_restore_job_mounts_the_data_volume_writable() -> None:
    read_only = {
        name: build_mounts(MOVER, task)[jobs.DATA_MOUNT]["readOnly"]
        for name, task in TASKS.items()
        if task.pvc
    }
    assert read_only == {"hashing": True, "storing": True, "filling": False}


def test_mover_job_uses_a_running_members_pvc_read_only_to_avoid_selinux_relabeling() -> None:
    """A writable mount gives every file the Job pod's SELinux label, so the member would lose access."""
    (live_volume,) = [
        v
        for v in build_pod_spec(MOVER, jobs.build_file_listing_task("h", "c")._replace(node="node"))[
            "volumes"
        ]
        if v["name"] == "data"
    ]
    (unused_volume,) = [
        v
        for v in build_pod_spec(MOVER, jobs.build_file_hashing_task("h", "c"))["volumes"]
        if v["name"] == "data"
    ]
    assert live_volume["persistentVolumeClaim"] == {"claimName": "c", "readOnly": True}
    assert unused_volume["persistentVolumeClaim"] == {"claimName": "c"}, "a new volume has no label yet"


def test_mover_job_for_a_running_members_pvc_runs_on_that_members_node() -> None:
    assert (
        build_pod_spec(MOVER, jobs.build_file_listing_task("h", "data-pc-2")._replace(node="node-7"))[
            "nodeName"
        ]
        == "node-7"
    )
    assert (
        build_pod_spec(MOVER, jobs.build_backup_task("s", "data-pc-2", "data-pc-2", [], "node-7"))["nodeName"]
        == "node-7"
    )
    assert "nodeName" not in build_pod_spec(MOVER, TASKS["hashing"])


@pytest.mark.parametrize(
    "repository, path",
    [
        ("pvc:repository/pc", "/repository/pc"),
        ("pvc:repository", "/repository/"),
        ("pvc:repository/a/b", "/repository/a/b"),
    ],
)
def test_repository_pvc_is_mounted_only_in_restic_jobs(repository: str, path: str) -> None:
    mover = replace(MOVER, repository=repository)
    assert build_env(mover, TASKS["storing"])["RESTIC_REPOSITORY"] == path
    assert {"name": "repository", "persistentVolumeClaim": {"claimName": "repository"}} in build_pod_spec(
        mover, TASKS["storing"]
    )["volumes"]
    assert "readOnly" not in build_mounts(mover, TASKS["storing"])[jobs.REPOSITORY_MOUNT]
    assert jobs.REPOSITORY_MOUNT not in build_mounts(
        mover, TASKS["hashing"]
    ) and "RESTIC_REPOSITORY" not in build_env(mover, TASKS["hashing"])


def test_remote_repository_url_is_passed_to_restic_unchanged() -> None:
    assert build_env(MOVER, TASKS["asking"])["RESTIC_REPOSITORY"] == "s3:https://s3.example.com/b"
    assert [v["name"] for v in build_pod_spec(MOVER, TASKS["asking"])["volumes"]] == ["tmp", "credentials"]


def test_mover_job_mounts_each_manifest_file_with_a_subpath() -> None:
    mounts_by_path = build_mounts(MOVER, TASKS["papers"])
    assert {path for path, each in mounts_by_path.items() if each.get("subPath")} == {
        f"{jobs.CONFIGMAP_MOUNT}/manifest.json",
        f"{jobs.CONFIGMAP_MOUNT}/seal.json",
    }
    assert {"name": "papers", "configMap": {"name": "pc-b-x"}} in build_pod_spec(MOVER, TASKS["papers"])[
        "volumes"
    ]


def test_mover_job_volume_mounts_match_its_volumes() -> None:
    for mover in (MOVER, PVC_MOVER):
        for task in TASKS.values():
            assert {m["name"] for m in build_mounts(mover, task).values()} == {
                v["name"] for v in build_pod_spec(mover, task)["volumes"]
            }


def test_pod_failure_policy_fails_the_job_on_permanent_errors_and_ignores_evictions() -> None:
    spec = jobs.build_job(MOVER, TASKS["storing"])["spec"]
    evicted, final = spec["podFailurePolicy"]["rules"]
    assert final["action"] == "FailJob" and final["onExitCodes"] == {
        "containerName": "restic",
        "operator": "In",
        "values": [2, 3, 10, 12],  # restic exits with 1 in a deleted pod too
    }
    assert evicted["action"] == "Ignore" and evicted["onPodConditions"] == [
        {"type": "DisruptionTarget", "status": "True"}
    ]
    assert spec["template"]["spec"]["restartPolicy"] == "Never"  # podFailurePolicy requires it


def test_restic_and_rclone_arguments_back_up_restore_and_hash_the_data_directory() -> None:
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
    command_line = " ".join(TASKS["hashing"].args)
    assert (
        command_line.startswith("lsjson ")
        and "--hash-type sha256" in command_line
        and "--exclude /lost+found/** /data" in command_line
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
def test_repository_url_with_credentials_is_rejected_without_showing_the_credentials(repository: str) -> None:
    with pytest.raises(BadInput, match=r"option repository: ") as caught:
        jobs.validate_repository(repository)
    message = f"{caught.value} {caught.value.hint}"
    assert (
        not [word for word in ("word", "w/rd", "w@rd", "TOKEN") if word in message] and "://…@host" in message
    )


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
def test_repository_url_without_credentials_is_accepted_unchanged(repository: str) -> None:
    assert jobs.validate_repository(repository) == repository


@pytest.mark.parametrize("repository", ["pvc:repository/a\nb", "s3:https://host/bucket\n"])
def test_repository_with_a_line_break_is_rejected(repository: str) -> None:
    with pytest.raises(BadInput, match=r"option repository: "):
        jobs.validate_repository(repository)


PEM = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"


def test_only_restic_jobs_get_the_configured_ca_certificate() -> None:
    mover = replace(MOVER, ca_certificate=PEM)
    template = jobs.build_job(mover, TASKS["storing"])["spec"]["template"]
    path = build_env(mover, TASKS["storing"])["RESTIC_CACERT"]
    (volume,) = [each for each in template["spec"]["volumes"] if each["name"] == "ca"]
    (item,) = volume["downwardAPI"]["items"]
    (annotation,) = template["metadata"]["annotations"].keys() - jobs.DO_NOT_EVICT_ANNOTATIONS.keys()
    assert (
        template["metadata"]["annotations"][annotation] == PEM and annotation in item["fieldRef"]["fieldPath"]
    )
    assert (
        path == f"{jobs.CA_MOUNT}/{item['path']}"
        and build_mounts(mover, TASKS["storing"])[jobs.CA_MOUNT]["readOnly"]
    )
    assert jobs.build_job(mover, TASKS["hashing"]) == jobs.build_job(MOVER, TASKS["hashing"])


def test_only_certificates_are_extracted_from_a_ca_file_and_errors_show_no_private_key() -> None:
    key = "-----BEGIN PRIVATE KEY-----\nBBBB\n-----END PRIVATE KEY-----\n"
    assert jobs.extract_ca_certificates(f"# ours\n{PEM}{key}{PEM}", "x") == PEM * 2
    for text in ("", key, PEM * 5000):
        with pytest.raises(BadInput) as caught:
            jobs.extract_ca_certificates(text, "ca.pem")
        assert "ca" in str(caught.value) and "BBBB" not in str(caught.value)
