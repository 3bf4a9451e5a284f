# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A mover pod that is Pending or was terminated is explained with the message from Kubernetes."""

from __future__ import annotations

import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import (
    job_runner,
    jobs,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.pods import pending_pods
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.pod_diagnosis import (
    describe_abnormal_termination,
)

from tests.support.messages import mentions

from .test_jobs import MOVER

Object = dict[str, t.Any]
PULL_ERROR = 'Failed to pull image "r:1": dial tcp: read udp 10.0.0.1:%d->10.0.0.10:53: i/o timeout'
MULTI_ATTACH_ERROR = 'Multi-Attach error for volume "pvc-1" Volume is already used by pod(s) pc-2'


def build_pod(phase: str, *warnings: tuple[str, str], **state: t.Any) -> Object:
    """Return a Job's pod, with a Warning event for each (reason, message) under the extra key ``events``."""
    owner = {"kind": "Job", "name": "r", "uid": "u", "controller": True}
    meta = {"name": "p", "uid": "p", "creationTimestamp": "1", "ownerReferences": [owner]}
    status = {"phase": phase, "containerStatuses": [{"name": "restic", "state": state}]}
    spec = {"containers": [{"name": "restic", "image": "r:1"}]}
    events = [
        {
            "involvedObject": {"uid": "p"},
            "type": "Warning",
            "reason": reason,
            "message": message,
            "lastTimestamp": f"2026-01-01T00:00:{second:02}Z",
        }
        for second, (reason, message) in enumerate(warnings)
    ]
    return {"metadata": meta, "spec": spec, "status": status, "events": events}


def build_image_pull_failure(port: int = 1) -> Object:
    back_off = {"reason": "ImagePullBackOff", "message": 'Back-off pulling image "r:1"'}
    warnings = ("Failed", PULL_ERROR % port), ("Failed", "Error: ImagePullBackOff")
    return build_pod("Pending", *warnings, waiting=back_off)


CREATING = {"reason": "ContainerCreating"}
PENDING_CASES: list[tuple[str, Object, str]] = [
    (
        "an older kubelet names no cause of its own",
        build_image_pull_failure(),
        f"pod_image: Failed: {PULL_ERROR % 1}",
    ),
    (
        "the volume is attached to another pod",
        build_pod("Pending", ("FailedAttachVolume", MULTI_ATTACH_ERROR), waiting=CREATING),
        f"FailedAttachVolume: {MULTI_ATTACH_ERROR}",
    ),
    ("no warning events", build_pod("Pending", waiting=CREATING), ""),
    ("the pod is running", build_pod("Running", ("FailedAttachVolume", MULTI_ATTACH_ERROR), running={}), ""),
]


@pytest.mark.parametrize("pod, expected", [c[1:] for c in PENDING_CASES], ids=[c[0] for c in PENDING_CASES])
def test_pending_pod_is_explained_by_its_warning_events(pod: Object, expected: str) -> None:
    assert pending_pods.explain_pending_pod(pod, "restic", pod["events"]) == expected


EVICTED = "The node was low on resource: ephemeral-storage."
TERMINATION_CASES: list[tuple[Object, str]] = [
    (build_pod("Failed", terminated={"exitCode": 137, "reason": "OOMKilled"}), "OOMKilled"),
    (build_pod("Failed", terminated={"exitCode": 1, "reason": "Error"}), ""),
    (build_pod("Running", running={}), ""),
]


@pytest.mark.parametrize("pod, expected", TERMINATION_CASES)
def test_oom_kill_is_an_abnormal_termination_but_an_error_exit_is_not(pod: Object, expected: str) -> None:
    assert describe_abnormal_termination(pod, "restic").startswith(expected) and bool(
        describe_abnormal_termination(pod, "restic")
    ) == bool(expected)


def test_pod_eviction_is_reported_with_the_kubelets_message() -> None:
    pod = build_pod("Failed")
    pod["status"] |= {"reason": "Evicted", "message": f"{EVICTED} "}  # the kubelet adds this space
    assert describe_abnormal_termination(pod, "restic") == f"Evicted: {EVICTED}"


class FakeKube:
    """A fake API server with one Job, whose pod depends on the time. Each wait takes one second."""

    def __init__(self, pod_at: Callable[[int], Object]) -> None:
        self.pod_at, self.seconds = pod_at, 0

    def create(self, obj: Object) -> Object:
        return {**obj, "metadata": {**obj["metadata"], "uid": "u"}}

    def get(self, kind: str, name: str, _namespace: str) -> Object | None:
        return {"metadata": {"name": name, "uid": "u"}, "status": {}} if kind == "Job" else None

    def list_objects(
        self, kind: str, _namespace: str, _selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        pod = self.pod_at(self.seconds)
        return ObjectList(pod["events"] if kind == "Event" else [pod], "1")

    def read_pod_log(self, *_args: object) -> str:
        return ""

    def delete(self, _obj: Object) -> None:
        pass

    def wait_for_change(self, *_args: object) -> None:
        self.seconds += 1


def run_until_failure(
    pod_at: Callable[[int], Object], monkeypatch: pytest.MonkeyPatch
) -> tuple[PcError, int, list[str]]:
    """Run a Job that fails, and return the error, the elapsed seconds and the logged lines."""
    cluster, lines = FakeKube(pod_at), list[str]()
    monkeypatch.setattr(job_runner.time, "monotonic", lambda: float(cluster.seconds))
    runner = job_runner.JobRunner(t.cast(Kube, cluster), MOVER, lines.append, Waiter(900))
    with pytest.raises(PcError) as caught:
        runner.run_or_raise(jobs.build_restic_task("r", "snapshots"))
    return caught.value, cluster.seconds, lines


def test_image_pull_failure_ends_the_job_after_a_minute_even_if_the_message_varies(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    error, seconds, lines = run_until_failure(build_image_pull_failure, monkeypatch)
    assert error.reason == "mover_stuck" and "Failed to pull image" in str(error)
    assert 60 <= seconds < 70 and len(lines) == 1 and mentions(lines[0], "pod_image", "Failed to pull image")


def test_oom_killed_mover_is_not_retried(monkeypatch: pytest.MonkeyPatch) -> None:
    killed = build_pod("Failed", terminated={"exitCode": 137, "reason": "OOMKilled"})
    error, seconds, _lines = run_until_failure(lambda _second: killed, monkeypatch)
    assert error.reason == "mover_killed" and seconds == 0 and "pc_mover_resources" in error.hint


def build_terminating_pod(*conditions: str) -> Object:
    """Return a terminating pod whose restic container has exited with code 1."""
    pod = build_pod("Failed", terminated={"exitCode": 1, "reason": "Error"})
    pod["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:30Z"
    pod["status"]["conditions"] = [{"type": each, "status": "True"} for each in conditions]
    return pod


@pytest.mark.parametrize("conditions", [(), ("DisruptionTarget",)], ids=["deleted", "evicted"])
def test_job_runner_uses_the_result_of_the_next_pod_if_restic_exits_with_1_in_a_terminating_pod(
    conditions: tuple[str, ...], monkeypatch: pytest.MonkeyPatch
) -> None:
    wrong_password = build_pod("Failed", terminated={"exitCode": 12, "reason": "Error"})
    error, seconds, _lines = run_until_failure(
        lambda s: build_terminating_pod(*conditions) if s < 3 else wrong_password, monkeypatch
    )
    assert (error.reason, seconds) == ("repository_password", 3)


NO_CLASS = ("FailedBinding", "no persistent volumes available for this claim and no storage class is set")
ASKED, STARTED = ("ExternalProvisioning", "Waiting for a volume"), ("Provisioning", "is provisioning")
POOL_FULL = ("ProvisioningFailed", "rpc error: code = ResourceExhausted desc = the pool is full")


@pytest.mark.parametrize(
    ("events", "has_known_provisioner", "cause"),
    [
        ([], False, ""),
        ([("WaitForPodScheduled", "waiting for a node")], False, ""),
        ([NO_CLASS], True, "FailedBinding"),
        ([ASKED], False, "ExternalProvisioning"),
        ([ASKED], True, ""),
        ([NO_CLASS, STARTED, ASKED], False, ""),
        ([STARTED, POOL_FULL, ASKED], True, "ProvisioningFailed"),
        ([POOL_FULL, STARTED], True, ""),
        ([STARTED, ("ProvisioningFailed", "rpc error: code = DeadlineExceeded")], True, ""),
    ],
)
def test_pvc_counts_as_unbindable_only_if_no_provisioner_works_on_it(
    events, has_known_provisioner, cause
) -> None:
    text = pending_pods.explain_unbindable_pvc(build_pod("Pending", *events)["events"], has_known_provisioner)
    assert text.partition(":")[0] == cause
