# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes' objects into the model: what keeps a pod from running keeps Kubernetes' own words."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import views
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.event_messages import (
    find_pod_creation_error,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..contract import CONTRACT_SET

NAME = "placement-center"
UNSCHEDULABLE = "0/3 nodes are available: 3 Insufficient memory."


def pod(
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


def waiting(reason: str, message: str = "words") -> dict[str, t.Any]:
    return {"waiting": {"reason": reason, "message": message}}


def kept(kind: str, message: str) -> dict[str, t.Any]:
    return {"type": kind, "status": "False", "message": message}


BESIDE = {"name": "mesh", "state": waiting("CrashLoopBackOff")}
TROUBLE: list[tuple[str, dict[str, t.Any], str, str]] = [
    ("runs", pod(), "", ""),
    ("is being made", pod("Pending", "False", waiting("ContainerCreating")), "", "ContainerCreating"),
    (
        "no image",
        pod("Pending", "False", waiting("ImagePullBackOff", "no such tag")),
        "pod_image",
        "no such tag",
    ),
    ("no config", pod("Pending", "False", waiting("CreateContainerConfigError")), "pod_config", "words"),
    (
        "crashes",
        pod(
            "Running",
            "False",
            waiting("CrashLoopBackOff"),
            container={"lastState": {"terminated": {"exitCode": 137}}},
        ),
        "pod_crashing",
        "137",
    ),
    (
        "is killed for its memory",
        pod(
            "Running",
            "False",
            waiting("CrashLoopBackOff"),
            container={"lastState": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}},
        ),
        "pod_crashing",
        "137 (OOMKilled)",
    ),
    (
        "has an image without the server",
        pod(
            "Running",
            "False",
            waiting("CrashLoopBackOff"),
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
        pod("Failed", "False", {"terminated": {"exitCode": 143}}, reason="Evicted", message="low on disk"),
        "",
        "Evicted: low on disk",
    ),
    (
        "waits for a gate of a balancer",
        pod(
            conditions=[{"type": "Ready", "status": "False", "message": "readiness gate elb does not exist"}],
            container={"ready": True},
        ),
        "",
        "readiness gate elb does not exist",
    ),
    (
        "an init container that crashes",
        pod("Pending", "False", waiting("PodInitializing"), initContainerStatuses=[BESIDE]),
        "pod_crashing",
        "mesh: CrashLoopBackOff",
    ),
    (
        "a sidecar that crashes",
        pod("Running", "False", {"running": {}}, containerStatuses=[BESIDE, {"name": NAME}]),
        "pod_crashing",
        "mesh: CrashLoopBackOff",
    ),
    ("a sidecar that crashed, and all are Ready", pod(initContainerStatuses=[BESIDE]), "", ""),
    (
        "an init container that runs on",
        pod(
            "Pending",
            "False",
            waiting("PodInitializing"),
            conditions=[kept("Initialized", "containers with incomplete status: [vault-agent-init]")],
        ),
        "",
        "incomplete status: [vault-agent-init]",
    ),
    (
        "a gate that others open",
        pod("Running", "False", {"running": {}}, conditions=[kept("Ready", "readiness gate x is not True")]),
        "",
        "readiness gate x is not True",
    ),
    (
        "a finalizer that keeps what has ended",
        pod(
            "Failed",
            "False",
            {"terminated": {"exitCode": 0}},
            metadata={"deletionTimestamp": "now", "finalizers": ["example.com/hold"]},
        ),
        "",
        "example.com/hold",
    ),
    (
        "no room",
        {
            **pod("Pending", "False"),
            "status": {"conditions": [{"type": "PodScheduled", "status": "False", "message": UNSCHEDULABLE}]},
        },
        "pod_unschedulable",
        UNSCHEDULABLE,
    ),
]


@pytest.mark.parametrize("found, code, words", [c[1:] for c in TROUBLE], ids=[c[0] for c in TROUBLE])
def test_trouble(found: dict[str, t.Any], code: str, words: str) -> None:
    view = views.parse_pod(found, NAME)
    assert view.problem_code == code and words in view.message and view.image == "pc:1"


def test_that_a_member_is_not_ready_is_not_said_twice() -> None:
    itself = kept("Ready", f"containers with unready status: [{NAME}]")
    assert views.parse_pod(pod("Running", "False", {"running": {}}, conditions=[itself]), NAME).message == ""


def test_a_member_in_a_container_of_another_name_is_seen_to_run() -> None:
    found = pod()
    found["spec"]["containers"] = [{"name": "meta", "image": "pc:1"}]
    found["status"]["containerStatuses"][0]["name"] = "meta"
    view = views.parse_pod(found, NAME)
    assert (view.container_running, view.restart_count, view.image) == (True, 2, "pc:1")


LIVENESS = {"livenessProbe": {"initialDelaySeconds": 30, "periodSeconds": 10, "failureThreshold": 3}}
STARTUP = {**LIVENESS, "startupProbe": {"periodSeconds": 1, "failureThreshold": 3600}}
GRACES: list[tuple[str, dict[str, t.Any], bool, int]] = [
    ("it has started, and is no longer waited for", STARTUP, True, 0),
    ("its startup probe has not passed", STARTUP, False, 3600),
    ("it has no startup probe, so that nothing tells", LIVENESS, True, 60),
    ("it has no probe", {}, True, 30),
]


@pytest.mark.parametrize("probes, passed, seconds", [c[1:] for c in GRACES], ids=[c[0] for c in GRACES])
def test_how_long_a_container_may_take_to_start(probes: dict[str, t.Any], passed: bool, seconds: int) -> None:
    found = pod()
    found["spec"]["containers"][1] |= probes
    found["status"]["containerStatuses"][0]["started"] = passed
    assert views.parse_pod(found, NAME).startup_grace_seconds == seconds


EACH_SECOND = {"startupProbe": {"periodSeconds": 1}, "readinessProbe": {"periodSeconds": 1}}
LATE = {**EACH_SECOND, "readinessProbe": {"initialDelaySeconds": 45, "periodSeconds": 1}}
AFTER: list[tuple[str, dict[str, t.Any], str, int | None]] = [
    ("its probes look each second", EACH_SECOND, "True", 3),
    ("it is not ready now", EACH_SECOND, "False", None),
    ("its readiness is first asked for after 45 seconds", LATE, "True", None),
    ("it has no probe, so that it is ready at once", {}, "True", None),
]


@pytest.mark.parametrize("probes, ready, seconds", [c[1:] for c in AFTER], ids=[c[0] for c in AFTER])
def test_how_long_a_container_took_to_be_ready(
    probes: dict[str, t.Any], ready: str, seconds: int | None
) -> None:
    found = pod()
    found["spec"]["containers"][1] |= probes
    found["status"]["containerStatuses"][0]["state"] = {"running": {"startedAt": "2026-12-21T13:03:42Z"}}
    found["status"]["conditions"] = [
        {"type": "Ready", "status": ready, "lastTransitionTime": "2026-12-21T13:03:45Z"}
    ]
    assert views.parse_pod(found, NAME).seconds_to_ready == seconds


def test_absent_fields_are_no_knowledge_and_no_error() -> None:
    bare = {"metadata": {"name": "p", "uid": "u"}, "spec": {"containers": [{"name": "x", "image": "y"}]}}
    view = views.parse_pod(bare, NAME)
    assert (view.phase, view.ready, view.container_running, view.restart_count) == (
        "Unknown",
        False,
        False,
        0,
    )


def test_a_set_that_its_controller_has_not_seen_is_not_observed() -> None:
    fresh = {**CONTRACT_SET, "metadata": {**CONTRACT_SET["metadata"], "uid": "u", "generation": 2}}
    assert not views.parse_statefulset(
        {**fresh, "status": {"observedGeneration": 1}}, PROFILES["contract"]
    ).generation_observed
    assert not views.parse_statefulset(fresh, PROFILES["contract"]).generation_observed
    assert views.parse_statefulset(
        {**fresh, "status": {"observedGeneration": 2}}, PROFILES["contract"]
    ).generation_observed


def event(reason: str, at: str, message: str = "", about: str = "pc-0") -> dict[str, t.Any]:
    return {
        "reason": reason,
        "lastTimestamp": at,
        "message": message,
        "involvedObject": {"kind": "Pod", "name": about},
    }


EVENTS: list[tuple[str, list[dict[str, t.Any]], str]] = [
    ("none", [], ""),
    ("failed", [event("FailedCreate", "1", "exceeded quota")], "exceeded quota"),
    (
        "failed, then went well",
        [event("FailedCreate", "1", "exceeded quota"), event("SuccessfulCreate", "2")],
        "",
    ),
    (
        "went well, then failed",
        [event("SuccessfulCreate", "1"), event("FailedCreate", "2", "exceeded quota")],
        "exceeded quota",
    ),
]


@pytest.mark.parametrize("events, words", [c[1:] for c in EVENTS], ids=[c[0] for c in EVENTS])
def test_the_controllers_last_word_on_making_a_pod_counts(events: list[dict[str, t.Any]], words: str) -> None:
    assert find_pod_creation_error(events) == words


def test_only_the_last_minutes_warnings_about_the_members_are_kept_oldest_first() -> None:
    now = views.parse_timestamp("2026-01-01T01:00:00Z")
    assert now is not None
    given = [
        event("Late", "2026-01-01T00:59:00Z"),
        event("Early", "2026-01-01T00:55:00.123456Z"),
        event("Old", "2026-01-01T00:10:00Z"),
        event("Foreign", "2026-01-01T00:59:00Z", about="other"),
    ]
    assert [e.reason for e in views.parse_recent_events(given, {"pc-0"}, now)] == ["Early", "Late"]


def test_a_node_that_says_nothing_of_itself_is_not_ready() -> None:
    pressed = {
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
    assert views.parse_node("n", pressed).pressure_conditions == ("DiskPressure",)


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
def test_a_budget_covers_what_its_selector_takes_in(selector: dict[str, t.Any] | None, covers: bool) -> None:
    budget = {"metadata": {"name": "b"}, "spec": {"selector": selector}, "status": {"disruptionsAllowed": 1}}
    assert bool(views.parse_matching_pdbs([budget], {"app": "robustmq"})) is covers


def test_a_pod_that_mounts_a_members_claim_is_an_intruder_until_it_has_ended() -> None:
    def mounting(name: str, phase: str, owner: str = "") -> dict[str, t.Any]:
        volumes = [{"name": "v", "persistentVolumeClaim": {"claimName": "data-pc-1"}}]
        return {
            "metadata": {"uid": name, "name": name, "ownerReferences": [{"uid": owner}]},
            "spec": {"volumes": volumes},
            "status": {"phase": phase},
        }

    pods = [mounting("pc-1", "Running", "set"), mounting("copy", "Pending"), mounting("done", "Succeeded")]
    mounts = views.find_pvc_mounts(pods, {"metadata": {"name": "pc", "uid": "set"}})
    assert views.list_other_pods_writing_to_pvc(mounts["data-pc-1"], 1) == ("copy",)
    assert views.list_other_pods_writing_to_pvc(mounts["data-pc-1"], 0) == ("pc-1", "copy"), (
        "another member is one too"
    )


@pytest.mark.parametrize(
    "volume, mounts, writes",
    [
        ({}, [[{"readOnly": True}]], False),
        ({"readOnly": True}, [[{}]], False),
        ({}, [[{"readOnly": True}], [{}]], True),
        ({}, [[]], True),
    ],
    ids=["a container that reads", "a volume that is read", "one reads and one writes", "nobody knows"],
)
def test_a_pod_that_only_reads_a_members_claim_harms_nobody(
    volume: dict[str, t.Any], mounts: list[list[dict[str, t.Any]]], writes: bool
) -> None:
    containers = [{"volumeMounts": [{"name": "v", **mount} for mount in each]} for each in mounts]
    volumes = [{"name": "v", "persistentVolumeClaim": {"claimName": "data-pc-1", **volume}}]
    pod = {"metadata": {"name": "k8up"}, "spec": {"volumes": volumes, "containers": containers}}
    found = views.find_pvc_mounts([pod], None)["data-pc-1"]
    assert found[0].pod == "k8up" and bool(views.list_other_pods_writing_to_pvc(found, 1)) is writes
