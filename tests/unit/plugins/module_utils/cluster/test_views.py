# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing Kubernetes objects into the model. A pod's problem keeps the message that Kubernetes reported."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timestamps import parse_timestamp
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import views
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.event_messages import (
    find_pod_creation_error,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..contract import CONTRACT_SET

NAME = "placement-center"
UNSCHEDULABLE = "0/3 nodes are available: 3 Insufficient memory."


def build_pod(
    phase: str = "Running", ready: str = "True", state: dict[str, t.Any] | None = None, **status: t.Any
) -> dict[str, t.Any]:
    container = {
        "name": NAME,
        "restartCount": 2,
        "state": {"running": {}} if state is None else state,
        **status.pop("container", {}),
    }
    return {
        "metadata": {
            "name": "placement-center-0",
            "uid": "u",
            "creationTimestamp": "2026-01-01T00:00:00Z",
            **status.pop("metadata", {}),
        },
        "spec": {"containers": [{"name": "sidecar", "image": "x:1"}, {"name": NAME, "image": "pc:1"}]},
        "status": {
            "phase": phase,
            "conditions": [{"type": "Ready", "status": ready}],
            "containerStatuses": [container],
            **status,
        },
    }


def build_waiting_state(reason: str, message: str = "words") -> dict[str, t.Any]:
    return {"waiting": {"reason": reason, "message": message}}


def build_false_condition(kind: str, message: str) -> dict[str, t.Any]:
    return {"type": kind, "status": "False", "message": message}


CRASHING_SIDECAR = {"name": "mesh", "state": build_waiting_state("CrashLoopBackOff")}
POD_PROBLEMS: list[tuple[str, dict[str, t.Any], str, str]] = [
    ("runs", build_pod(), "", ""),
    (
        "is being created",
        build_pod("Pending", "False", build_waiting_state("ContainerCreating")),
        "",
        "ContainerCreating",
    ),
    (
        "no image",
        build_pod("Pending", "False", build_waiting_state("ImagePullBackOff", "no such tag")),
        "pod_image",
        "no such tag",
    ),
    (
        "no config",
        build_pod("Pending", "False", build_waiting_state("CreateContainerConfigError")),
        "pod_config",
        "words",
    ),
    (
        "crashes",
        build_pod(
            "Running",
            "False",
            build_waiting_state("CrashLoopBackOff"),
            container={"lastState": {"terminated": {"exitCode": 137}}},
        ),
        "pod_crashing",
        "137",
    ),
    (
        "is killed for its memory",
        build_pod(
            "Running",
            "False",
            build_waiting_state("CrashLoopBackOff"),
            container={"lastState": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}},
        ),
        "pod_crashing",
        "137 (OOMKilled)",
    ),
    (
        "has an image without the server",
        build_pod(
            "Running",
            "False",
            build_waiting_state("CrashLoopBackOff"),
            container={
                "lastState": {
                    "terminated": {
                        "exitCode": 128,
                        "reason": "StartError",
                        "message": "stat /robustmq: no such",
                    }
                }
            },
        ),
        "pod_crashing",
        "128 (StartError): stat /robustmq: no such",
    ),
    (
        "was evicted",
        build_pod(
            "Failed", "False", {"terminated": {"exitCode": 143}}, reason="Evicted", message="low on disk"
        ),
        "",
        "Evicted: low on disk",
    ),
    (
        "waits for a load balancer's readiness gate",
        build_pod(
            conditions=[{"type": "Ready", "status": "False", "message": "readiness gate elb does not exist"}],
            container={"ready": True},
        ),
        "",
        "readiness gate elb does not exist",
    ),
    (
        "an init container that crashes",
        build_pod(
            "Pending",
            "False",
            build_waiting_state("PodInitializing"),
            initContainerStatuses=[CRASHING_SIDECAR],
        ),
        "pod_crashing",
        "mesh: CrashLoopBackOff",
    ),
    (
        "a sidecar that crashes",
        build_pod("Running", "False", {"running": {}}, containerStatuses=[CRASHING_SIDECAR, {"name": NAME}]),
        "pod_crashing",
        "mesh: CrashLoopBackOff",
    ),
    (
        "a sidecar that crashed, and all are Ready",
        build_pod(initContainerStatuses=[CRASHING_SIDECAR]),
        "",
        "",
    ),
    (
        "an init container that keeps running",
        build_pod(
            "Pending",
            "False",
            build_waiting_state("PodInitializing"),
            conditions=[
                build_false_condition("Initialized", "containers with incomplete status: [vault-agent-init]")
            ],
        ),
        "",
        "incomplete status: [vault-agent-init]",
    ),
    (
        "a readiness gate of another controller",
        build_pod(
            "Running",
            "False",
            {"running": {}},
            conditions=[build_false_condition("Ready", "readiness gate x is not True")],
        ),
        "",
        "readiness gate x is not True",
    ),
    (
        "a finalizer blocks the deletion of a finished pod",
        build_pod(
            "Failed",
            "False",
            {"terminated": {"exitCode": 0}},
            metadata={"deletionTimestamp": "now", "finalizers": ["example.com/hold"]},
        ),
        "",
        "example.com/hold",
    ),
    (
        "unschedulable",
        {
            **build_pod("Pending", "False"),
            "status": {"conditions": [{"type": "PodScheduled", "status": "False", "message": UNSCHEDULABLE}]},
        },
        "pod_unschedulable",
        UNSCHEDULABLE,
    ),
]


@pytest.mark.parametrize(
    "pod_object, code, expected_text", [c[1:] for c in POD_PROBLEMS], ids=[c[0] for c in POD_PROBLEMS]
)
def test_pod_problem_is_parsed_into_a_code_and_the_kubernetes_message(
    pod_object: dict[str, t.Any], code: str, expected_text: str
) -> None:
    view = views.parse_pod(pod_object, NAME)
    assert view.problem_code == code and expected_text in view.message and view.image == "pc:1"


def test_pod_message_omits_the_unready_condition_of_the_server_container_itself() -> None:
    own_condition = build_false_condition("Ready", f"containers with unready status: [{NAME}]")
    assert (
        views.parse_pod(
            build_pod("Running", "False", {"running": {}}, conditions=[own_condition]), NAME
        ).message
        == ""
    )


def test_server_container_with_a_custom_name_is_parsed_as_running() -> None:
    pod_object = build_pod()
    pod_object["spec"]["containers"] = [{"name": "meta", "image": "pc:1"}]
    pod_object["status"]["containerStatuses"][0]["name"] = "meta"
    view = views.parse_pod(pod_object, NAME)
    assert (view.container_running, view.restart_count, view.image) == (True, 2, "pc:1")


LIVENESS = {"livenessProbe": {"initialDelaySeconds": 30, "periodSeconds": 10, "failureThreshold": 3}}
STARTUP = {**LIVENESS, "startupProbe": {"periodSeconds": 1, "failureThreshold": 3600}}
STARTUP_GRACE_CASES: list[tuple[str, dict[str, t.Any], bool, int]] = [
    ("startup probe passed", STARTUP, True, 0),
    ("startup probe not passed", STARTUP, False, 3600),
    ("only a liveness probe", LIVENESS, True, 60),
    ("no probe", {}, True, 30),
]


@pytest.mark.parametrize(
    "probes, passed, seconds", [c[1:] for c in STARTUP_GRACE_CASES], ids=[c[0] for c in STARTUP_GRACE_CASES]
)
def test_startup_grace_period_is_derived_from_the_containers_probes(
    probes: dict[str, t.Any], passed: bool, seconds: int
) -> None:
    pod_object = build_pod()
    pod_object["spec"]["containers"][1] |= probes
    pod_object["status"]["containerStatuses"][0]["started"] = passed
    assert views.parse_pod(pod_object, NAME).startup_grace_seconds == seconds


EACH_SECOND = {"startupProbe": {"periodSeconds": 1}, "readinessProbe": {"periodSeconds": 1}}
DELAYED_READINESS = {**EACH_SECOND, "readinessProbe": {"initialDelaySeconds": 45, "periodSeconds": 1}}
TIME_TO_READY_CASES: list[tuple[str, dict[str, t.Any], str, int | None]] = [
    ("probes run every second", EACH_SECOND, "True", 3),
    ("not ready", EACH_SECOND, "False", None),
    ("readiness probe delayed by 45 seconds", DELAYED_READINESS, "True", None),
    ("no probe, so ready at once", {}, "True", None),
]


@pytest.mark.parametrize(
    "probes, ready, seconds", [c[1:] for c in TIME_TO_READY_CASES], ids=[c[0] for c in TIME_TO_READY_CASES]
)
def test_pod_startup_time_is_measured_only_for_a_ready_pod_with_an_undelayed_readiness_probe(
    probes: dict[str, t.Any], ready: str, seconds: int | None
) -> None:
    pod_object = build_pod()
    pod_object["spec"]["containers"][1] |= probes
    pod_object["status"]["containerStatuses"][0]["state"] = {"running": {"startedAt": "2026-12-21T13:03:42Z"}}
    pod_object["status"]["conditions"] = [
        {"type": "Ready", "status": ready, "lastTransitionTime": "2026-12-21T13:03:45Z"}
    ]
    assert views.parse_pod(pod_object, NAME).seconds_to_ready == seconds


def test_pod_without_a_status_is_parsed_as_unknown_and_not_ready() -> None:
    bare = {"metadata": {"name": "p", "uid": "u"}, "spec": {"containers": [{"name": "x", "image": "y"}]}}
    view = views.parse_pod(bare, NAME)
    assert (view.phase, view.ready, view.container_running, view.restart_count) == (
        "Unknown",
        False,
        False,
        0,
    )


def test_statefulset_spec_counts_as_processed_only_if_observed_generation_equals_generation() -> None:
    fresh = {**CONTRACT_SET, "metadata": {**CONTRACT_SET["metadata"], "uid": "u", "generation": 2}}
    assert not views.parse_statefulset(
        {**fresh, "status": {"observedGeneration": 1}}, PROFILES["contract"]
    ).generation_observed
    assert not views.parse_statefulset(fresh, PROFILES["contract"]).generation_observed
    assert views.parse_statefulset(
        {**fresh, "status": {"observedGeneration": 2}}, PROFILES["contract"]
    ).generation_observed


def build_event(reason: str, timestamp: str, message: str = "", pod_name: str = "pc-0") -> dict[str, t.Any]:
    return {
        "reason": reason,
        "lastTimestamp": timestamp,
        "message": message,
        "involvedObject": {"kind": "Pod", "name": pod_name},
    }


EVENTS: list[tuple[str, list[dict[str, t.Any]], str]] = [
    ("none", [], ""),
    ("failed", [build_event("FailedCreate", "1", "exceeded quota")], "exceeded quota"),
    (
        "failed, then succeeded",
        [build_event("FailedCreate", "1", "exceeded quota"), build_event("SuccessfulCreate", "2")],
        "",
    ),
    (
        "succeeded, then failed",
        [build_event("SuccessfulCreate", "1"), build_event("FailedCreate", "2", "exceeded quota")],
        "exceeded quota",
    ),
]


@pytest.mark.parametrize("events, expected_text", [c[1:] for c in EVENTS], ids=[c[0] for c in EVENTS])
def test_pod_creation_error_is_reported_only_if_the_latest_create_event_failed(
    events: list[dict[str, t.Any]], expected_text: str
) -> None:
    assert find_pod_creation_error(events) == expected_text


def test_only_recent_events_about_member_pods_are_kept_oldest_first() -> None:
    now = parse_timestamp("2026-01-01T01:00:00Z")
    assert now is not None
    events = [
        build_event("Late", "2026-01-01T00:59:00Z"),
        build_event("Early", "2026-01-01T00:55:00.123456Z"),
        build_event("Old", "2026-01-01T00:10:00Z"),
        build_event("Foreign", "2026-01-01T00:59:00Z", pod_name="other"),
    ]
    assert [e.reason for e in views.parse_recent_events(events, {"pc-0"}, now)] == ["Early", "Late"]


def test_node_with_unknown_status_is_not_ready_and_pressure_conditions_are_parsed() -> None:
    under_pressure = {
        "status": {
            "conditions": [{"type": "Ready", "status": "True"}, {"type": "DiskPressure", "status": "True"}]
        }
    }
    assert views.parse_node("n", None).ready is False
    assert views.parse_node("n", {}).ready is False
    assert (
        views.parse_node("n", {"status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}}).ready
        is False
    )
    assert views.parse_node("n", under_pressure).pressure_conditions == ("DiskPressure",)


SELECTORS: list[tuple[dict[str, t.Any] | None, bool]] = [
    (None, False),
    ({}, True),
    ({"matchLabels": {"app": "robustmq"}}, True),
    ({"matchLabels": {"app": "other"}}, False),
    ({"matchExpressions": [{"key": "app", "operator": "In", "values": ["robustmq"]}]}, True),
    ({"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["robustmq"]}]}, False),
    (
        {
            "matchExpressions": [
                {"key": "app", "operator": "Exists"},
                {"key": "x", "operator": "DoesNotExist"},
            ]
        },
        True,
    ),
    ({"matchExpressions": [{"key": "x", "operator": "Exists"}]}, False),
]


@pytest.mark.parametrize("selector, covers", SELECTORS)
def test_pdb_counts_as_covering_the_members_only_if_its_selector_matches_their_labels(
    selector: dict[str, t.Any] | None, covers: bool
) -> None:
    budget = {"metadata": {"name": "b"}, "spec": {"selector": selector}, "status": {"disruptionsAllowed": 1}}
    assert bool(views.parse_matching_pdbs([budget], {"app": "robustmq"})) is covers


def test_other_pod_that_mounts_a_members_pvc_counts_as_a_writer_until_it_finishes() -> None:
    def build_mounting_pod(name: str, phase: str, owner: str = "") -> dict[str, t.Any]:
        volumes = [{"name": "v", "persistentVolumeClaim": {"claimName": "data-pc-1"}}]
        return {
            "metadata": {"uid": name, "name": name, "ownerReferences": [{"uid": owner}]},
            "spec": {"volumes": volumes},
            "status": {"phase": phase},
        }

    pods = [
        build_mounting_pod("pc-1", "Running", "set"),
        build_mounting_pod("copy", "Pending"),
        build_mounting_pod("done", "Succeeded"),
    ]
    mounts = views.find_pvc_mounts(pods, {"metadata": {"name": "pc", "uid": "set"}})
    assert views.list_other_pods_writing_to_pvc(mounts["data-pc-1"], 1) == ("copy",)
    assert views.list_other_pods_writing_to_pvc(mounts["data-pc-1"], 0) == ("pc-1", "copy"), (
        "another member also counts as a writer"
    )


@pytest.mark.parametrize(
    "volume, mounts, writes",
    [
        ({}, [[{"readOnly": True}]], False),
        ({"readOnly": True}, [[{}]], False),
        ({}, [[{"readOnly": True}], [{}]], True),
        ({}, [[]], True),
    ],
    ids=["read-only mount", "read-only volume", "read-only and writable mounts", "no mount listed"],
)
def test_pod_that_mounts_a_members_pvc_read_only_is_not_a_writer(
    volume: dict[str, t.Any], mounts: list[list[dict[str, t.Any]]], writes: bool
) -> None:
    containers = [{"volumeMounts": [{"name": "v", **mount} for mount in each]} for each in mounts]
    volumes = [{"name": "v", "persistentVolumeClaim": {"claimName": "data-pc-1", **volume}}]
    reader_pod = {"metadata": {"name": "k8up"}, "spec": {"volumes": volumes, "containers": containers}}
    pvc_mounts = views.find_pvc_mounts([reader_pod], None)["data-pc-1"]
    assert pvc_mounts[0].pod == "k8up" and bool(views.list_other_pods_writing_to_pvc(pvc_mounts, 1)) is writes
