# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A data mover ends when its own container exits, even if an admission webhook added a sidecar."""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Forbidden, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import (
    JobResult,
    JobRunner,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList

from .test_jobs import MOVER

Object = dict[str, t.Any]
TASK = jobs.build_file_hashing_task("h", "data-pc-2")
OWNER = {"kind": "Job", "name": "h", "uid": "job", "controller": True}
SIDECAR = {"name": "mesh-proxy", "state": {"running": {}}}


class FakeKube:
    """A fake API server with one Job, whose pods exit with the given codes in order. None means running."""

    def __init__(self, *exit_codes: int | None, sidecar: bool) -> None:
        self.exit_codes = list(exit_codes)
        self.sidecar = sidecar
        self.deleted: list[str] = []
        self.can_delete_pods = True
        self.logged_containers: set[str] = set()

    def create(self, obj: Object) -> Object:
        return {**obj, "metadata": {**obj["metadata"], "uid": "job"}}

    def get(self, kind: str, name: str, namespace: str = "") -> Object:
        if kind == "Secret":
            return {}
        assert kind == "Job"
        return {"metadata": {"name": name, "uid": "job"}, "status": {}}

    def list_objects(self, kind: str, namespace: str = "", labels: str = "") -> ObjectList:
        code = self.exit_codes[0]
        state: Object = {"running": {}} if code is None else {"terminated": {"exitCode": code}}
        phase = "Running" if code is None or self.sidecar else "Failed" if code else "Succeeded"
        meta = {
            "name": f"pod-{len(self.exit_codes)}",
            "uid": "u",
            "creationTimestamp": "1",
            "ownerReferences": [OWNER],
        }
        sidecars = [SIDECAR] if self.sidecar else []
        status = {"phase": phase, "containerStatuses": [*sidecars, {"name": "rclone", "state": state}]}
        spec = {"containers": [{"name": "rclone", "image": "rclone:1"}]}
        return ObjectList([{"metadata": meta, "spec": spec, "status": status}], "1")

    def read_pod_log(self, namespace: str, pod: str, container: str, lines: int = 0) -> str:
        self.logged_containers.add(container)
        return "[]"

    def delete(self, obj: Object) -> None:
        if obj["kind"] == "Pod" and not self.can_delete_pods:
            raise Forbidden("no right to delete pods")
        self.deleted.append(obj["kind"])
        if obj["kind"] == "Pod":
            del self.exit_codes[0]

    def wait_for_change(self, *_args: t.Any) -> None:
        if self.exit_codes[0] is None:
            del self.exit_codes[0]


def run_job(api: FakeKube) -> JobResult:
    return JobRunner(t.cast(t.Any, api), MOVER, lambda line: None, Waiter(5.0)).run(TASK)


@pytest.mark.parametrize("sidecar", [False, True], ids=["no sidecar", "with a running sidecar"])
@pytest.mark.parametrize("code", [0, 1], ids=["success", "permanent failure"])
def test_mover_job_ends_when_its_container_exits_even_if_a_sidecar_keeps_running(
    code: int, sidecar: bool
) -> None:
    api = FakeKube(None, code, sidecar=sidecar)
    result = run_job(api)
    assert (result.exit_code, result.log) == (code, "[]")
    assert api.deleted == ["Job"] and api.logged_containers == {"rclone"}


@pytest.mark.parametrize(
    ("log", "is_pod_deleted", "exit_code"),
    [
        ("", False, 0),
        ("[]", True, 0),
        ("", True, None),
        ("unable to retrieve container logs for containerd://1f", False, None),
    ],
)
def test_mover_log_that_was_deleted_with_its_pod_is_not_treated_as_empty_output(
    log, is_pod_deleted, exit_code
) -> None:
    class PodDeletingKube(FakeKube):
        def read_pod_log(self, *_args: t.Any) -> str:
            if is_pod_deleted:
                self.list_objects = lambda *_args: ObjectList([], "2")
            return log

    result = run_job(PodDeletingKube(0, sidecar=False))
    assert (result.exit_code, bool(result.kill_reason)) == (exit_code, exit_code is None)


class FirstPodDoesNotStart(FakeKube):
    def __init__(self, message: str) -> None:
        super().__init__(128, 0, sidecar=False)
        self.message = message

    def list_objects(self, *args: t.Any) -> ObjectList:
        pods = super().list_objects(*args)
        if self.exit_codes[0]:
            terminated = pods.items[0]["status"]["containerStatuses"][0]["state"]["terminated"]
            terminated |= {"reason": "StartError", "message": self.message}
        return pods

    def wait_for_change(self, *_args: t.Any) -> None:
        del self.exit_codes[0]


def test_container_start_error_is_retried_only_if_the_runtime_canceled_the_start() -> None:
    prefix = "failed to create containerd task: failed to create shim task: "
    assert run_job(FirstPodDoesNotStart(f"{prefix}context canceled: unknown")).exit_code == 0
    with pytest.raises(Refused) as caught:
        run_job(FirstPodDoesNotStart(f'{prefix}exec: "rclone": executable file not found in $PATH'))
    assert caught.value.reason == "mover_stuck" and "pc_rclone_image" in caught.value.hint


def test_killed_mover_is_retried_even_if_a_sidecar_keeps_its_pod_running() -> None:
    api = FakeKube(None, 137, None, 0, sidecar=True)
    assert run_job(api).exit_code == 0
    assert api.deleted == ["Pod", "Job"]


def test_killed_movers_exit_code_is_returned_when_deleting_its_pod_is_forbidden() -> None:
    api = FakeKube(137, sidecar=True)
    api.can_delete_pods = False
    assert run_job(api).exit_code == 137


class TwoStepKube(FakeKube):
    """A Job whose pod runs restic in an init container. Each state is the exit codes of restic and rclone."""

    def list_objects(self, *args: t.Any) -> ObjectList:
        restic, rclone = codes = self.exit_codes[0]
        states = [{"running": {}} if code is None else {"terminated": {"exitCode": code}} for code in codes]
        pods = FakeKube(rclone, sidecar=False).list_objects(*args)
        status = pods.items[0]["status"]
        status["initContainerStatuses"] = [{"name": "restic", "state": states[0]}]
        if restic != 0:
            status["containerStatuses"][0]["state"] = {"waiting": {"reason": "PodInitializing"}}
            status["phase"] = "Failed" if restic else "Pending"
        return pods

    def read_pod_log(self, namespace: str, pod: str, container: str, lines: int = 0) -> str:
        return f"log of {container}"

    def wait_for_change(self, *_args: t.Any) -> None:
        del self.exit_codes[0]


def run_two_steps(*states: tuple[int | None, int | None], second=TASK) -> tuple[list[str], list[str]]:
    lines: list[str] = []
    runner = JobRunner(t.cast(t.Any, TwoStepKube(*states, sidecar=False)), MOVER, lines.append, Waiter(5.0))
    return runner.run_steps_or_raise([jobs.build_restore_task("h", "3dd8abc9", "c"), second], str), lines


def test_job_with_two_steps_reports_the_progress_and_log_of_both_also_after_a_killed_pod() -> None:
    logs, lines = run_two_steps((None, None), (0, None), (0, 137), (None, None), (0, 0))
    assert logs == ["log of restic", "log of rclone"]
    assert lines == [f"Job h: log of {program}" for program in ("restic", "rclone", "restic")]


@pytest.mark.parametrize(
    ("codes", "reason", "program"),
    [((12, None), "repository_password", "restic"), ((0, 3), "mover_failed", "rclone")],
)
def test_failure_of_a_job_with_two_steps_is_that_of_the_failed_program(codes, reason, program) -> None:
    with pytest.raises(Refused) as caught:
        run_two_steps(codes)
    assert caught.value.reason == reason and f"log of {program}" in str(caught.value)


def test_failed_optional_step_only_loses_its_own_log() -> None:
    optional = TASK._replace(is_optional=True)
    assert run_two_steps((0, 3), second=optional)[0] == ["log of restic"]
    with pytest.raises(Refused):
        run_two_steps((12, None), second=optional)


class RecordingKube(FakeKube):
    """Records each Job's numbers of init containers and containers. A quota allows ``max_containers``."""

    def __init__(self, max_containers):
        super().__init__(0, sidecar=False)
        self.max_containers, self.shapes, self.has_job = max_containers, [], False

    def create(self, obj):
        spec = obj["spec"]["template"]["spec"]
        self.shapes.append((len(spec.get("initContainers", ())), len(spec["containers"])))
        if len(spec["containers"]) > self.max_containers:
            raise Refused("mover_stuck", "FailedCreate: exceeded quota")
        self.has_job = True
        return super().create(obj)

    def get(self, *args):
        return super().get(*args) if self.has_job else None

    def list_objects(self, *args):
        return super().list_objects(*args) if self.has_job else ObjectList([], "1")


@pytest.mark.parametrize(
    ("resources", "max_containers", "shapes"),
    [({}, 2, [(1, 2)]), ({}, 1, [(1, 2), (2, 1)]), ({"limits": {"memory": "1Gi"}}, 2, [(2, 1)])],
)
def test_last_steps_run_together_only_if_their_resources_do_not_add_up(resources, max_containers, shapes):
    kube, mover = RecordingKube(max_containers), dataclasses.replace(MOVER, resources=resources)
    steps = [TASK, TASK, TASK._replace(joins_previous=True)]
    assert JobRunner(kube, mover, print, Waiter(5.0)).run_steps_or_raise(steps) == ["[]"] * 3
    assert kube.shapes == shapes


def test_existing_mover_job_matches_the_desired_job_despite_a_sidecar_but_not_with_other_arguments() -> None:
    desired, live = jobs.build_job(MOVER, TASK), jobs.build_job(MOVER, TASK)
    live["spec"]["template"]["spec"]["containers"].insert(0, {"name": "mesh-proxy", "image": "proxy:1"})
    assert jobs.is_equivalent_job(live, desired)
    live["spec"]["template"]["spec"]["containers"][1]["args"] = ["version"]
    assert not jobs.is_equivalent_job(live, desired)
