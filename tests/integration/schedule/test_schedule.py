# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schedule playbook creates, checks and removes its objects. No scheduled Job runs a playbook here."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from testbed.job_image import PUBLISHED_IMAGE
from tests.integration.support.access import another_team
from tests.integration.support.access.operator_account import POLICY_DENIAL, run_kubectl_as, write_kubeconfig
from tests.integration.support.cluster import NAME, kubectl

NEVER = "0 0 29 2 *"
ALL_SCHEDULES = dict.fromkeys(("backup", "drill", "status"), NEVER)
STATUS_SCHEDULE = {"status": NEVER}
IMAGE = "registry.invalid/ee:1"
KINDS = (
    "cronjob,configmap,deployment,service,networkpolicy,sa,role,rolebinding,clusterrole,clusterrolebinding"
)
KINDS += ",validatingadmissionpolicy,validatingadmissionpolicybinding"


def read_objects(cluster):
    """Return the generation or resourceVersion of each object of the schedules, in any namespace."""
    selector = f"placement-center.robustmq.io/schedule-namespace={cluster.namespace}"
    items = json.loads(kubectl("get", KINDS, "-A", "-l", selector, "-o", "json"))["items"]
    return {
        "/".join(filter(None, (item["kind"], meta.get("namespace"), meta["name"]))): meta.get("generation")
        or meta["resourceVersion"]
        for item in items
        for meta in [item["metadata"]]
    }


def check_upgrade_keeps_the_configmaps_of_an_unfinished_job(cluster, play):
    """The ConfigMap and the Job are those of another release. The Job is suspended, so it never ends."""
    labels = cluster.get("cronjob", f"{NAME}-backup")["metadata"]["labels"]
    metadata = {"name": f"{NAME}-schedule-earlier-0", "labels": labels}
    volume = {"name": "collection", "projected": {"sources": [{"configMap": {"name": metadata["name"]}}]}}
    pod = {"restartPolicy": "Never", "containers": [{"name": "a", "image": IMAGE}], "volumes": [volume]}
    spec = {"suspend": True, "template": {"spec": pod}}
    for obj in (
        {"apiVersion": "v1", "kind": "ConfigMap"},
        {"apiVersion": "batch/v1", "kind": "Job", "spec": spec},
    ):
        kubectl("create", "-n", cluster.namespace, "-f", "-", text=json.dumps({**obj, "metadata": metadata}))
    assert play().changed == 0

    kubectl("delete", "job", metadata["name"], "-n", cluster.namespace)
    assert play().last_result("pc_schedule")["deleted"] == [
        f"ConfigMap/{cluster.namespace}/{metadata['name']}"
    ]


@pytest.mark.core
def test_schedule_playbook_creates_its_objects_idempotently_and_removes_them(
    cluster, stateful_set, drill_namespace
):
    def play(*flags, **variables):
        settings = {
            "pc_schedules": ALL_SCHEDULES,
            "pc_drill_namespace": drill_namespace,
        }
        return cluster.play("schedule", *flags, **settings | variables)

    assert play(pc_schedules={**ALL_SCHEDULES, "backup": "61 * * * *"}).failure()["reason"] == "bad_input"
    planned = play("--check").last_result("pc_schedule")
    assert planned["changed"] and not read_objects(cluster), planned

    assert play().last_result("pc_schedule")["applied"] == planned["applied"]
    created = read_objects(cluster)
    assert set(created) == set(planned["applied"])
    for run in (play(), play(pc_schedules="")):
        assert (run.exit_code, run.changed) == (0, 0), run.output
        assert len(run.last_result("pc_schedule")["schedules"]) == 3
    assert read_objects(cluster) == created

    check_upgrade_keeps_the_configmaps_of_an_unfinished_job(cluster, play)

    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace)
    assert set(cluster.play("schedule", pc_schedules={}).last_result("pc_schedule")["deleted"]) == set(
        created
    )
    assert not read_objects(cluster)


def test_scheduled_jobs_cannot_touch_volumes_or_snapshots_of_another_team(
    cluster, stateful_set, drill_namespace, tmp_path
):
    theirs, ours = f"theirs-{cluster.namespace}", f"ours-{cluster.namespace}"
    their_drill = "pc-b-20260101-000000-abcd-drill"
    reclaim = '{"spec": {"persistentVolumeReclaimPolicy": "Delete"}}'
    take, give = (
        json.dumps({"spec": {"claimRef": {"namespace": each}}}) for each in (cluster.namespace, "b")
    )
    volume_writes = [
        ("patch", "pv", name, "-p", patch)
        for name, patch in ((theirs, reclaim), (theirs, take), (f"{theirs}-drill", reclaim), (ours, give))
    ]
    snapshot_writes = [
        (
            "patch",
            "volumesnapshotcontent",
            theirs,
            "--type=merge",
            "-p",
            '{"spec":{"deletionPolicy":"Delete"}}',
        ),
        ("delete", "volumesnapshotcontent", theirs, "--wait=false"),
    ]
    with (
        another_team.temporary_released_pv(theirs),
        another_team.temporary_released_pv(f"{theirs}-drill", their_drill),
        another_team.temporary_released_pv(ours, cluster.namespace),
        another_team.temporary_snapshot_content(theirs),
    ):
        variables = {"pc_schedule_image": IMAGE, "pc_drill_namespace": drill_namespace}
        cluster.play_successfully("schedule", pc_schedules=ALL_SCHEDULES, **variables)
        for playbook, writes in (("backup", volume_writes + snapshot_writes), ("drill", volume_writes)):
            kubeconfig = write_kubeconfig(cluster.namespace, f"{NAME}-schedule-{playbook}", tmp_path)
            for write in writes:
                assert POLICY_DENIAL in run_kubectl_as(kubeconfig, *write), (playbook, write)
            label = json.dumps({"metadata": {"labels": {"by": playbook}}})
            assert "patched" in run_kubectl_as(kubeconfig, "patch", "pv", ours, "-p", label)
        assert another_team.read_pv_spec(theirs)["persistentVolumeReclaimPolicy"] == "Retain"

    cluster.play_successfully("destroy", pc_confirm=NAME)
    assert not [key for key in read_objects(cluster) if key.startswith(("Cluster", "Validating"))]
    assert cluster.play_successfully("destroy", pc_confirm=NAME).changed == 0


def test_schedule_grants_nothing_if_it_cannot_create_the_admission_policy(cluster, operator):
    right = Permission("create", "validatingadmissionpolicybindings", "admissionregistration.k8s.io")
    account = operator("admin", without=right)
    labels = {"app": "robustmq"}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": NAME, "image": IMAGE}]}}
    spec = {"replicas": 0, "selector": {"matchLabels": labels}, "template": template}
    statefulset = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": NAME}, "spec": spec}
    kubectl("create", "-n", cluster.namespace, "-f", "-", text=json.dumps(statefulset))
    options = {"schedules": {"backup": NEVER}, "image": IMAGE, "kubeconfig": account.kubeconfig}
    result = cluster.run_module("pc_schedule", **options)
    assert (result["reason"], right.resource in result["msg"]) == ("forbidden", True), result
    assert not read_objects(cluster)


# The options, the reason code, and a part of the message.
BAD_INPUTS = [
    ({"time_zone": "Mars/Olympus"}, "bad_input", "Mars/Olympus"),
    ({"image": "ee:latest"}, "image_unpinned", "ee:latest"),
    ({"variables": {"pc_backup_method": "tar"}}, "bad_input", "pc_backup_method"),
    ({"variables": {"pc_backup_method": "restic"}}, "repository_missing", "repository"),
    ({"variables": {"pc_backup_ca": "/missing.pem"}}, "bad_input", "missing.pem"),
    ({"variables": {"pc_profile": "v9"}}, "bad_input", "pc_profile"),
    ({"schedules": STATUS_SCHEDULE, "variables": {"pc_checks": ["healthy"]}}, "bad_input", "pc_checks"),
    (
        {"schedules": STATUS_SCHEDULE, "variables": {"pc_checks": [{"that": "a ==", "says": "b"}]}},
        "bad_input",
        "JMESPath",
    ),
    (
        {"schedules": STATUS_SCHEDULE, "image": PUBLISHED_IMAGE, "variables": {"pc_status_probe": True}},
        "bad_input",
        "paho",
    ),
    ({"variables": {"pc_backup_repository": "rest:https://me:hunter2@h/x"}}, "bad_input", "credentials"),
    (
        {"schedules": ALL_SCHEDULES, "variables": {"pc_drill_namespace": "missing"}},
        "bad_input",
        "does not exist",
    ),
]


def check_bad_input_creates_nothing(cluster):
    for options, reason, text in BAD_INPUTS:
        result = cluster.run_module(
            "pc_schedule", **{"schedules": {"backup": NEVER}, "image": IMAGE, **options}
        )
        assert (result.get("reason"), text in result.get("msg", "")) == (reason, True), (options, result)
        assert "hunter2" not in json.dumps(result), options
        assert not read_objects(cluster), options


def check_dry_run_shows_the_differences_and_an_unused_repository(cluster):
    assert cluster.run_module("pc_schedule", schedules={"backup": NEVER, **STATUS_SCHEDULE}, image=IMAGE)[
        "changed"
    ]
    variables = {"pc_schedules": {"backup": "5 0 29 2 *"}, "pc_backup_repository": "pvc:offsite/pc"}
    variables["pc_backup_method"] = "snapshot"
    run = cluster.play_successfully("schedule", "--check", "--diff", pc_schedule_image=IMAGE, **variables)
    for text in ("+  schedule: 5 0 29 2 *", f"-  name: {NAME}-status", "repository_unused"):
        assert text in run.output
    assert "+apiVersion" not in run.output and "part-000" not in run.output
    assert f"removed: {NAME}-status" in run.last_result("pc_schedule")["summary"]


def check_cronjob_of_the_user_is_left_alone(cluster):
    kubectl(
        "create", "cronjob", f"{NAME}-backup", "-n", cluster.namespace, "--image=x", f"--schedule={NEVER}"
    )
    result = cluster.run_module("pc_schedule", schedules={"backup": NEVER}, image=IMAGE)
    assert result["reason"] == "field_conflict"
    assert not cluster.run_module("pc_schedule", schedules={})["changed"]
    kubectl("delete", "cronjob", f"{NAME}-backup", "-n", cluster.namespace)


def test_schedule_rejects_bad_input_never_overwrites_a_users_cronjob_and_shows_a_diff_in_check_mode(
    cluster, stateful_set
):
    check_bad_input_creates_nothing(cluster)
    check_cronjob_of_the_user_is_left_alone(cluster)
    check_dry_run_shows_the_differences_and_an_unused_repository(cluster)


def test_schedule_needs_exactly_the_documented_roles(cluster, operator, drill_namespace):
    account = operator("admin")
    assert cluster.play("deploy").exit_code == 0
    options = {
        "schedules": ALL_SCHEDULES,
        "image": IMAGE,
        "variables": {"pc_drill_namespace": drill_namespace},
    }
    options["kubeconfig"] = account.kubeconfig
    result = cluster.run_module("pc_schedule", **options)
    assert (result["reason"], drill_namespace in result["msg"]) == ("forbidden", True), result
    assert not read_objects(cluster)

    account.grant_drill_role(drill_namespace, "admin")
    result = cluster.run_module("pc_schedule", **options)
    assert result["changed"] and not result.get("failed"), result
    assert cluster.run_module("pc_schedule", **{**options, "schedules": STATUS_SCHEDULE})["deleted"]
    assert not [
        key for key in read_objects(cluster) if key.endswith(("drill", "backup")) or "Validating" in key
    ]
