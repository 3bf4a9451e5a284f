# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A mover's end is that of its program, whatever an admission has put into its pod."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import (
    JobResult,
    JobRunner,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Forbidden, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

from .test_jobs import MOVER

Object = dict[str, t.Any]
TASK = jobs.build_file_hashing_task("h", "data-pc-2")
OWNER = {"kind": "Job", "name": "h", "uid": "job", "controller": True}
SIDECAR = {"name": "mesh-proxy", "state": {"running": {}}}


class Api:
    """A cluster that runs one Job, whose pods end one after the other as they are told."""

    def __init__(self, *ends: int | None, sidecar: bool) -> None:
        self.ends = list(ends)
        self.sidecar = sidecar
        self.deleted: list[str] = []
        self.allowed = True  # to delete pods
        self.asked: set[str] = set()

    def create(self, obj: Object) -> Object:
        return {**obj, "metadata": {**obj["metadata"], "uid": "job"}}

    def get(self, kind: str, name: str, namespace: str = "") -> Object:
        assert kind == "Job"
        return {"metadata": {"name": name, "uid": "job"}, "status": {}}

    def list_objects(self, kind: str, namespace: str = "", labels: str = "") -> ObjectList:
        code = self.ends[0]
        state: Object = {"running": {}} if code is None else {"terminated": {"exitCode": code}}
        phase = "Running" if code is None or self.sidecar else "Failed" if code else "Succeeded"
        meta = {
            "name": f"pod-{len(self.ends)}",
            "uid": "u",
            "creationTimestamp": "1",
            "ownerReferences": [OWNER],
        }
        beside = [SIDECAR] if self.sidecar else []
        status = {"phase": phase, "containerStatuses": [*beside, {"name": "rclone", "state": state}]}
        spec = {"containers": [{"name": "rclone", "image": "rclone:1"}]}
        return ObjectList([{"metadata": meta, "spec": spec, "status": status}], "1")

    def read_pod_log(self, namespace: str, pod: str, container: str, lines: int = 0) -> str:
        self.asked.add(container)
        return "[]"

    def delete(self, obj: Object) -> None:
        if obj["kind"] == "Pod" and not self.allowed:
            raise Forbidden("no right to delete pods")
        self.deleted.append(obj["kind"])
        if obj["kind"] == "Pod":
            del self.ends[0]

    def wait_for_change(self, *_given: t.Any) -> None:
        if self.ends[0] is None:
            del self.ends[0]


def run(api: Api) -> JobResult:
    return JobRunner(t.cast(t.Any, api), MOVER, lambda line: None, Waiter(5.0)).run(TASK)


@pytest.mark.parametrize("sidecar", [False, True], ids=["alone", "beside a sidecar that runs on"])
@pytest.mark.parametrize("code", [0, 1], ids=["well", "for good"])
def test_a_mover_ends_with_its_program(code: int, sidecar: bool) -> None:
    api = Api(None, code, sidecar=sidecar)
    ended = run(api)
    assert (ended.exit_code, ended.log) == (code, "[]")
    assert api.deleted == ["Job"] and api.asked == {"rclone"}


@pytest.mark.parametrize(
    ("log", "is_pod_deleted", "exit_code"),
    [
        ("", False, 0),
        ("[]", True, 0),
        ("", True, None),
        ("unable to retrieve container logs for containerd://1f", False, None),
    ],
)
def test_a_log_that_was_deleted_with_its_pod_is_not_empty_output(log, is_pod_deleted, exit_code) -> None:
    class DeletingApi(Api):
        def read_pod_log(self, *_given: t.Any) -> str:
            if is_pod_deleted:
                self.list_objects = lambda *_given: ObjectList([], "2")
            return log

    result = run(DeletingApi(0, sidecar=False))
    assert (result.exit_code, bool(result.kill_reason)) == (exit_code, exit_code is None)


class FirstPodDoesNotStart(Api):
    def __init__(self, message: str) -> None:
        super().__init__(128, 0, sidecar=False)
        self.message = message

    def list_objects(self, *given: t.Any) -> ObjectList:
        pods = super().list_objects(*given)
        if self.ends[0]:
            terminated = pods.items[0]["status"]["containerStatuses"][0]["state"]["terminated"]
            terminated |= {"reason": "StartError", "message": self.message}
        return pods

    def wait_for_change(self, *_given: t.Any) -> None:
        del self.ends[0]


def test_only_a_start_that_the_container_runtime_abandoned_is_retried() -> None:
    prefix = "failed to create containerd task: failed to create shim task: "
    assert run(FirstPodDoesNotStart(f"{prefix}context canceled: unknown")).exit_code == 0
    with pytest.raises(Refused) as refusal:
        run(FirstPodDoesNotStart(f'{prefix}exec: "rclone": executable file not found in $PATH'))
    assert refusal.value.reason == "mover_stuck" and "pc_rclone_image" in refusal.value.hint


def test_a_program_that_was_killed_is_repeated_although_a_sidecar_keeps_its_pod() -> None:
    api = Api(None, 137, None, 0, sidecar=True)
    assert run(api).exit_code == 0
    assert api.deleted == ["Pod", "Job"]


def test_who_may_not_delete_that_pod_is_told_how_the_program_ended() -> None:
    api = Api(137, sidecar=True)
    api.allowed = False
    assert run(api).exit_code == 137


def test_a_job_is_the_same_whatever_was_put_into_its_template() -> None:
    wanted, live = jobs.build_job(MOVER, TASK), jobs.build_job(MOVER, TASK)
    live["spec"]["template"]["spec"]["containers"].insert(0, {"name": "mesh-proxy", "image": "proxy:1"})
    assert jobs.is_equivalent_job(live, wanted)
    live["spec"]["template"]["spec"]["containers"][1]["args"] = ["version"]
    assert not jobs.is_equivalent_job(live, wanted)
