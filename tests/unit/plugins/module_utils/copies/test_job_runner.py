# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Job's output is that of the pods that it has made itself, whatever labels others have."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import JobRunner
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import DataMoverConfig
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_options import (
    MOVER_SPEC,
    build_data_mover_config,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

Object = dict[str, t.Any]
TASK = jobs.build_restic_task("list", "snapshots")


def pod(name: str, created: str, **owner: t.Any) -> Object:
    """One that has ended well, and carries the Job's label."""
    meta: Object = {"name": name, "creationTimestamp": created}
    if owner:
        meta["ownerReferences"] = [{"kind": "Job", "name": "list", "uid": "j1", "controller": True, **owner}]
    return {"metadata": meta, "status": {"phase": "Succeeded"}}


class Pods:
    """One Job that runs until it is deleted, and pods."""

    def __init__(self, *pods: Object) -> None:
        self.pods = list(pods)
        self.job: Object | None = None

    def create(self, obj: Object) -> Object:
        self.job = {**obj, "metadata": {**obj["metadata"], "uid": "j1"}}
        return self.job

    def get(self, _kind: str, _name: str, _namespace: str) -> Object | None:
        return self.job

    def list_objects(self, _kind: str, _namespace: str, _selector: str) -> ObjectList:
        return ObjectList(self.pods, "1")

    def read_pod_log(self, _namespace: str, pod: str, _container: str, _lines: int) -> str:
        return f"said by {pod}"

    def delete(self, _obj: Object) -> None:
        self.job = None


def runner(kube: Pods) -> JobRunner:
    mover = DataMoverConfig("ns", {}, {}, {"restic": "r"}, repository="s3:x", secret_name="s")
    return JobRunner(t.cast(Kube, kube), mover, lambda line: None, Waiter(1.0))


OTHERS = {
    "nobody's": {},
    "a Job's of the same name that is gone": {"uid": "j0"},
    "one that names the Job, but not as its controller": {"controller": False},
    "a ReplicaSet's": {"kind": "ReplicaSet"},
}


@pytest.mark.parametrize("owner", OTHERS.values(), ids=OTHERS.keys())
def test_a_newer_pod_with_the_jobs_label_is_not_believed(owner: Object) -> None:
    others = pod("planted", "2026-12-01T00:00:01Z", **owner)
    kube = Pods(pod("own", "2026-12-01T00:00:00Z", uid="j1"), others)
    assert runner(kube).run_or_raise(TASK).log == "said by own"


def test_an_image_without_the_program_is_told_in_the_kubelets_words_and_tried_once() -> None:
    never = {"exitCode": 128, "reason": "StartError", "message": 'exec: "--json": not found in $PATH'}
    status = {"name": "restic", "state": {"terminated": never}}
    made = pod("own", "2026-12-01T00:00:00Z", uid="j1")
    made |= {"status": {"phase": "Failed", "containerStatuses": [status]}}
    with pytest.raises(Refused) as caught:
        runner(Pods(made)).run(TASK)
    assert caught.value.reason == "mover_stuck" and 'exec: "--json"' in str(caught.value)
    assert "pc_restic_image" in caught.value.hint


def test_a_planted_pod_keeps_nobody_waiting_for_a_job_to_go() -> None:
    runner(Pods(pod("planted", "2026-12-01T00:00:01Z"))).delete_job_and_wait("list")


def mover(template: Object, notes: Object | None = None, **options: t.Any) -> DataMoverConfig:
    """The movers of a module with these options. :param notes: annotations of the namespace."""
    params = {name: option.get("default") for name, option in MOVER_SPEC.items()} | options
    kube = SimpleNamespace(get=lambda *_what: {"metadata": {"annotations": notes or {}}})
    job = SimpleNamespace(params=params, namespace="ns", name="pc", kube=kube)
    return build_data_mover_config(t.cast(t.Any, job), {}, template)


def members(pod: Object, **container: t.Any) -> Object:
    agent = {"name": "agent", "securityContext": {"runAsUser": 3}}
    own = {"name": "placement-center", **({"securityContext": container} if container else {})}
    return {"securityContext": pod, "containers": [agent, own]}


PROJECT = {"openshift.io/sa.scc.uid-range": "1000680000/10000"}
USERS: list[tuple[str, Object, Object, Object]] = [
    ("the pod's", members({"runAsUser": 7, "fsGroup": 8}), {}, {"runAsUser": 7, "fsGroup": 8}),
    ("the container's", members({"runAsUser": 7}, runAsUser=9), {}, {"runAsUser": 9, "fsGroup": 9}),
    ("root", members({"runAsUser": 0}), {}, {"runAsUser": 0, "runAsNonRoot": False}),
    ("nobody says", members({}), {}, {"runAsUser": 1000, "runAsNonRoot": True}),
    ("no set", {}, {}, {"runAsUser": 1000}),
    ("OpenShift gives one", members({}), PROJECT, {"runAsUser": 1000680000, "fsGroup": 1000680000}),
    ("OpenShift lets it have its own", members({"runAsUser": 7}), PROJECT, {"runAsUser": 7}),
    (
        "with a label of SELinux",
        members({"seLinuxOptions": {"level": "s0:c1"}}),
        {},
        {"seLinuxOptions": {"level": "s0:c1"}},
    ),
]


@pytest.mark.parametrize("template, notes, wanted", [c[1:] for c in USERS], ids=[c[0] for c in USERS])
def test_movers_run_as_the_members_do(template: Object, notes: Object, wanted: Object) -> None:
    security = mover(template, notes).security_context
    assert {key: security[key] for key in wanted} == wanted
    assert security["seccompProfile"] == {"type": "RuntimeDefault"}


@pytest.mark.parametrize("option", ["restic_image", "rclone_image"])
def test_an_image_that_may_be_another_tomorrow_is_refused(option: str) -> None:
    with pytest.raises(BadInput) as told:
        mover({}, **{option: "mirror:5000/tool:latest"})
    assert told.value.reason == "image_unpinned" and option in str(told.value)
