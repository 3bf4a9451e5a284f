# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects, permissions and options of the scheduled Jobs."""

from __future__ import annotations

import itertools
import json
import pathlib

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule import (
    collection_parts,
    command,
    options,
    render,
)

from testbed.job_image import PUBLISHED_IMAGE

ROOT = pathlib.Path(__file__).parents[6]
NAME = "placement-center"
ALL_SCHEDULES = dict.fromkeys(render.PLAYBOOKS, "0 3 * * *")
COLLECTION = collection_parts.split_archive(NAME, b"archive")


def flatten_rules(rules):
    return {
        entry
        for rule in rules
        for entry in itertools.product(
            rule["apiGroups"], rule["resources"], rule["verbs"], rule.get("resourceNames", [""])
        )
    }


def build_schedule_objects(namespace="mq", name=NAME, **variables):
    variables = {"drill": {"pc_drill_namespace": "scratch"}, **variables}
    collection = collection_parts.split_archive(name, b"archive")
    return render.build_objects(
        render.ScheduleSpec(namespace, name, ALL_SCHEDULES, collection, variables=variables)
    )


def read_job_rules(playbook, **variables):
    """Return the permissions of a Job's Role and ClusterRole, by kind."""
    variables = {playbook: {"pc_drill_namespace": "scratch", **variables}}
    objects = render.build_objects(
        render.ScheduleSpec(
            "mq", NAME, {playbook: "@daily"}, COLLECTION, variables=variables, tls_secret="broker-tls"
        )
    )
    roles = [obj for obj in objects if "rules" in obj and obj["metadata"].get("namespace") != "scratch"]
    return {role["kind"]: flatten_rules(role["rules"]) for role in roles}


WRITES_OF_EVERY_COPY = {"jobs", "persistentvolumeclaims", "persistentvolumes", "configmaps"}


@pytest.mark.parametrize(
    ("playbook", "source", "any_object", "named_objects"),
    [
        ("backup", "auto", "pods volumesnapshots volumesnapshotcontents", "leases networkpolicies"),
        ("backup", "live", "pods", "leases networkpolicies"),
        ("backup", "cold", "pods", "leases networkpolicies statefulsets poddisruptionbudgets"),
        ("drill", "auto", "", "leases"),
    ],
)
def test_rbac_rules_let_a_scheduled_job_change_only_what_its_backup_source_needs(
    playbook, source, any_object, named_objects
):
    granted = read_job_rules(playbook, pc_backup_source=source)
    writes = [entry for entry in set().union(*granted.values()) if entry[2] in ("patch", "delete")]
    assert {entry[1] for entry in writes if not entry[3]} == WRITES_OF_EVERY_COPY | set(any_object.split())
    assert {entry[1] for entry in writes if entry[3]} == set(named_objects.split())
    entries = set().union(*granted.values())
    assert {entry[2] for entry in entries} <= {"get", "list", "watch", "create", "patch", "delete"}
    assert {entry[1] for entry in entries if entry[2] == "create"} == {
        *("jobs", "persistentvolumeclaims", "configmaps", "leases", "pods/proxy"),
        *(("pods", "secrets", "networkpolicies") if playbook == "backup" else ()),
        *(("volumesnapshots",) if (playbook, source) == ("backup", "auto") else ()),
    }
    assert (("", "nodes", "list", "") in granted["ClusterRole"]) == (source == "cold")


def test_scheduled_status_job_only_reads_and_its_only_secret_is_the_brokers_certificate():
    granted = set().union(*read_job_rules("status").values())
    assert {entry[1:] for entry in granted if entry[2] not in ("get", "list", "watch")} == {
        ("pods/proxy", "create", ""),
        ("pods/portforward", "create", "broker-101"),
    }
    assert {entry[2:] for entry in granted if entry[1] == "secrets"} == {("get", "broker-tls")}


def test_schedule_playbook_forwards_exactly_the_variables_that_scheduled_jobs_accept():
    passed = yaml.safe_load((ROOT / "playbooks/vars/names.yml").read_text())["schedule_variables"]
    assert set(passed) == {options.SIGNING_KEY_FILE}.union(*options.VARIABLES_BY_PLAYBOOK.values())


@pytest.mark.parametrize("playbook", render.PLAYBOOKS)
def test_admission_policy_precedes_and_names_every_account_that_writes_cluster_wide(playbook):
    variables = {"drill": {"pc_drill_namespace": "scratch"}}
    spec = render.ScheduleSpec("mq", NAME, {playbook: "@daily"}, COLLECTION, variables=variables)
    objects = render.build_objects(spec)
    (role,) = (obj for obj in objects if obj["kind"] == "ClusterRole")
    writes = {entry[2] for entry in flatten_rules(role["rules"])} - {"get", "list"}
    assert [obj["kind"].startswith("Validating") for obj in objects[:2]] == [bool(writes)] * 2
    policy = json.dumps(objects[0])
    assert (f"'system:serviceaccount:mq:{NAME}-schedule-{playbook}'" in policy) == bool(writes)
    assert ("'scratch'" in policy) == (playbook == "drill")


def test_default_image_is_the_one_whose_contents_the_testbed_has():
    assert render.DEFAULT_IMAGE == PUBLISHED_IMAGE
    assert PUBLISHED_IMAGE in (ROOT / "requirements/job-image.in").read_text()


def test_schedules_of_two_clusters_share_no_object_name():
    def list_keys(objects):
        return {(obj["kind"], obj["metadata"].get("namespace"), obj["metadata"]["name"]) for obj in objects}

    assert not list_keys(build_schedule_objects("a-b", "c")) & list_keys(build_schedule_objects("a", "b-c"))
    assert not list_keys(build_schedule_objects(name="x" * 51 + "a")) & list_keys(
        build_schedule_objects(name="x" * 51 + "b")
    )
    assert {
        len(obj["metadata"]["name"])
        for obj in build_schedule_objects(name="x" * 52)
        if obj["kind"] == "CronJob"
    } == {52}


@pytest.mark.parametrize(
    ("dest", "has_gateway"), [("", True), ("/tmp/a.prom", True), ("http://gw:9091", False)]
)
def test_schedule_creates_a_pushgateway_unless_a_pushgateway_url_is_set(dest, has_gateway):
    objects = build_schedule_objects(status=options.select_variables("status", {"pc_metrics_dest": dest}))
    assert ({"Deployment", "Service", "NetworkPolicy"} <= {obj["kind"] for obj in objects}) == has_gateway
    container = objects[-1]["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"][0]
    expected = f"http://{NAME}-metrics.mq.svc:9091" if has_gateway else dest
    assert json.loads(container["command"][-1])["pc_metrics_dest"] == expected


def test_only_the_scheduled_pod_that_pushes_to_the_users_pushgateway_allows_service_mesh_injection():
    def list_annotations(objects):
        workloads = [
            obj["spec"].get("jobTemplate", obj) for obj in objects if obj["kind"] in ("CronJob", "Deployment")
        ]
        return [each["spec"]["template"]["metadata"]["annotations"] for each in workloads]

    assert [each["linkerd.io/inject"] for each in list_annotations(build_schedule_objects())] == [
        "disabled"
    ] * 4
    *others, status = list_annotations(build_schedule_objects(status={"pc_metrics_dest": "http://gw:9091"}))
    assert [each["linkerd.io/inject"] for each in others] == ["disabled"] * 2
    assert "linkerd.io/inject" not in status and status["sidecar.istio.io/nativeSidecar"] == "true"


def test_ttl_of_a_finished_scheduled_job_lasts_until_the_deadline_of_the_next_job():
    jobs = [
        obj["spec"]["jobTemplate"]["spec"] for obj in build_schedule_objects() if obj["kind"] == "CronJob"
    ]
    assert [job["ttlSecondsAfterFinished"] / 3600 for job in jobs] == [27, 27, 24.25]


def test_job_variables_are_escaped_for_the_kubelet_and_for_ansible():
    argument = command.build_command("backup", {"pc_annotations": {"a": "{{ 1 }}", "b": "$(HOME)"}}, "")[-1]
    assert json.loads(argument) == {"pc_annotations": {"a": {"__ansible_unsafe": "{{ 1 }}"}, "b": "$$(HOME)"}}


@pytest.mark.parametrize(
    "schedules",
    [{"upgrade": "@daily"}, {"backup": ""}, {"backup": None}, {"backup": 5}, {"drill": "0 0 30 02 *"}],
)
def test_invalid_schedules_are_rejected(schedules):
    with pytest.raises(BadInput):
        options.parse_schedules(schedules)


@pytest.mark.parametrize(
    ("playbook", "variables"),
    [
        ("backup", {"pc_backup_signing_key_file": "key"}),
        ("backup", {"pc_keep_last": "-1"}),
        ("backup", {"pc_kubeconfig": "hunter2"}),
        ("drill", {}),
        ("status", {"pc_metrics_dest": "gw:9091"}),
        ("status", {"pc_metrics_dest": "https://gw?token=hunter2"}),
        ("status", {"pc_metrics_dest": "https://me:hunter2@gw"}),
    ],
)
def test_schedule_rejects_invalid_missing_or_secret_job_variables_without_showing_the_secret(
    playbook, variables
):
    with pytest.raises(BadInput) as error:
        options.select_variables(playbook, variables)
    assert "hunter2" not in error.value.full_message


def test_scheduled_job_gets_only_the_variables_of_its_playbook_including_false_and_zero_values():
    given = {"pc_backup_verify": False, "pc_keep_last": 0, "pc_step_timeout": "1h", "pc_backup_max_age": "2d"}
    assert options.select_variables("backup", given) == {
        "pc_backup_verify": False,
        "pc_keep_last": 0,
        "pc_step_timeout": 3600,
    }
    assert options.select_variables("status", given) == {"pc_backup_max_age": 48}
