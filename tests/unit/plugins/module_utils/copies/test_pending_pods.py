# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a program's pod, or has ended it, is told by who knows."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import (
    job_runner,
    jobs,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.pod_diagnosis import (
    describe_abnormal_termination,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import pending_pods
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

from tests.messages import mentions

from .test_jobs import MOVER

Object = dict[str, t.Any]
NOT_FOUND = 'Failed to pull image "r:1": dial tcp: read udp 10.0.0.1:%d->10.0.0.10:53: i/o timeout'
ATTACHED = 'Multi-Attach error for volume "pvc-1" Volume is already used by pod(s) pc-2'


def pod(phase: str, *said: tuple[str, str], **state: t.Any) -> Object:
    """One of a Job, and the warnings about it."""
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
        for second, (reason, message) in enumerate(said)
    ]
    return {"metadata": meta, "spec": spec, "status": status, "events": events}


def pulling(port: int = 1) -> Object:
    back_off = {"reason": "ImagePullBackOff", "message": 'Back-off pulling image "r:1"'}
    said = ("Failed", NOT_FOUND % port), ("Failed", "Error: ImagePullBackOff")
    return pod("Pending", *said, waiting=back_off)


CREATING = {"reason": "ContainerCreating"}
KEPT: list[tuple[str, Object, str]] = [
    ("an older kubelet names no cause of its own", pulling(), f"pod_image: Failed: {NOT_FOUND % 1}"),
    (
        "its volume is another's",
        pod("Pending", ("FailedAttachVolume", ATTACHED), waiting=CREATING),
        f"FailedAttachVolume: {ATTACHED}",
    ),
    ("nobody has said anything", pod("Pending", waiting=CREATING), ""),
    ("it runs", pod("Running", ("FailedAttachVolume", ATTACHED), running={}), ""),
]


@pytest.mark.parametrize("found, words", [c[1:] for c in KEPT], ids=[c[0] for c in KEPT])
def test_what_keeps_it(found: Object, words: str) -> None:
    assert pending_pods.explain_pending_pod(found, "restic", found["events"]) == words


EVICTED = "The node was low on resource: ephemeral-storage."
TAKEN: list[tuple[Object, str]] = [
    (pod("Failed", terminated={"exitCode": 137, "reason": "OOMKilled"}), "OOMKilled"),
    (pod("Failed", terminated={"exitCode": 1, "reason": "Error"}), ""),
    (pod("Running", running={}), ""),
]


@pytest.mark.parametrize("found, words", TAKEN)
def test_who_has_ended_it(found: Object, words: str) -> None:
    assert describe_abnormal_termination(found, "restic").startswith(words) and bool(
        describe_abnormal_termination(found, "restic")
    ) == bool(words)


def test_an_eviction_is_told_with_its_reason() -> None:
    found = pod("Failed")
    found["status"] |= {"reason": "Evicted", "message": EVICTED}
    assert describe_abnormal_termination(found, "restic") == f"Evicted: {EVICTED}"


class Cluster:
    """Runs one Job, whose pod is as it is told; a second passes with each look."""

    def __init__(self, look: t.Callable[[int], Object]) -> None:
        self.look, self.seconds = look, 0

    def create(self, obj: Object) -> Object:
        return {**obj, "metadata": {**obj["metadata"], "uid": "u"}}

    def get(self, kind: str, name: str, _namespace: str) -> Object | None:
        return {"metadata": {"name": name, "uid": "u"}, "status": {}} if kind == "Job" else None

    def list_objects(
        self, kind: str, _namespace: str, _selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        found = self.look(self.seconds)
        return ObjectList(found["events"] if kind == "Event" else [found], "1")

    def read_pod_log(self, *_given: object) -> str:
        return ""

    def delete(self, _obj: Object) -> None:
        pass

    def wait_for_change(self, *_given: object) -> None:
        self.seconds += 1


def ended(look: t.Callable[[int], Object], monkeypatch: pytest.MonkeyPatch) -> tuple[PcError, int, list[str]]:
    """How a run ends, after how many seconds, and what was said meanwhile."""
    cluster, said = Cluster(look), list[str]()
    monkeypatch.setattr(job_runner.time, "monotonic", lambda: float(cluster.seconds))
    runs = job_runner.JobRunner(t.cast(Kube, cluster), MOVER, said.append, Waiter(900))
    with pytest.raises(PcError) as caught:
        runs.run_or_raise(jobs.build_restic_task("r", "snapshots"))
    return caught.value, cluster.seconds, said


def test_an_image_that_never_comes_is_told_soon_though_each_attempt_has_another_port(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    error, seconds, said = ended(pulling, monkeypatch)
    assert error.reason == "mover_stuck" and "Failed to pull image" in str(error)
    assert 60 <= seconds < 70 and len(said) == 1 and mentions(said[0], "pod_image", "Failed to pull image")


def test_a_program_that_needs_more_memory_is_not_tried_again(monkeypatch: pytest.MonkeyPatch) -> None:
    killed = pod("Failed", terminated={"exitCode": 137, "reason": "OOMKilled"})
    error, seconds, _said = ended(lambda _second: killed, monkeypatch)
    assert error.reason == "mover_killed" and seconds == 0 and "pc_mover_resources" in error.hint


def stopped(*conditions: str) -> Object:
    """A pod in deletion whose restic has exited with 1."""
    found = pod("Failed", terminated={"exitCode": 1, "reason": "Error"})
    found["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:30Z"
    found["status"]["conditions"] = [{"type": each, "status": "True"} for each in conditions]
    return found


def test_a_deleted_pod_is_not_a_failure_of_its_program(monkeypatch: pytest.MonkeyPatch) -> None:
    assert ended(lambda _second: stopped(), monkeypatch)[0].reason == "mover_killed"


def test_after_an_eviction_the_next_pod_decides(monkeypatch: pytest.MonkeyPatch) -> None:
    wrong_password = pod("Failed", terminated={"exitCode": 12, "reason": "Error"})
    error, seconds, _said = ended(
        lambda s: stopped("DisruptionTarget") if s < 3 else wrong_password, monkeypatch
    )
    assert (error.reason, seconds) == ("repository_password", 3)
