# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Job's output comes only from the pods that the Job owns, even if other pods have the same labels."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import JobRunner
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import DataMoverConfig
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_options import (
    MOVER_SPEC,
    build_data_mover_config,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList

Object = dict[str, t.Any]
TASK = jobs.build_restic_task("list", "snapshots")


def build_pod(name: str, created: str, **owner: t.Any) -> Object:
    """Return a succeeded pod, which the fake API server lists as if the pod had the Job's label."""
    meta: Object = {"name": name, "creationTimestamp": created}
    if owner:
        meta["ownerReferences"] = [{"kind": "Job", "name": "list", "uid": "j1", "controller": True, **owner}]
    return {"metadata": meta, "status": {"phase": "Succeeded"}}


class FakeKube:
    """A fake API server with the given pods, and one Job that runs until it is deleted."""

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

    def read_pod_log(self, _namespace: str, pod_name: str, _container: str, _lines: int) -> str:
        return f"log of {pod_name}"

    def delete(self, _obj: Object) -> None:
        self.job = None


def build_runner(kube: FakeKube) -> JobRunner:
    config = DataMoverConfig("ns", {}, {}, {"restic": "r"}, repository="s3:x", secret_name="s")
    return JobRunner(t.cast(Kube, kube), config, lambda line: None, Waiter(1.0))


FOREIGN_OWNERS = {
    "no owner": {},
    "a deleted Job with the same name": {"uid": "j0"},
    "the Job, but not as the controller": {"controller": False},
    "a ReplicaSet": {"kind": "ReplicaSet"},
}


@pytest.mark.parametrize("owner", FOREIGN_OWNERS.values(), ids=FOREIGN_OWNERS.keys())
def test_job_runner_ignores_a_newer_pod_that_has_the_jobs_label_but_another_owner(owner: Object) -> None:
    foreign_pod = build_pod("planted", "2026-12-01T00:00:01Z", **owner)
    kube = FakeKube(build_pod("own", "2026-12-01T00:00:00Z", uid="j1"), foreign_pod)
    assert build_runner(kube).run_or_raise(TASK).log == "log of own"


def test_image_without_the_restic_binary_fails_the_job_with_the_kubelets_message() -> None:
    start_error = {"exitCode": 128, "reason": "StartError", "message": 'exec: "--json": not found in $PATH'}
    status = {"name": "restic", "state": {"terminated": start_error}}
    failed_pod = build_pod("own", "2026-12-01T00:00:00Z", uid="j1")
    failed_pod |= {"status": {"phase": "Failed", "containerStatuses": [status]}}
    with pytest.raises(Refused) as caught:
        build_runner(FakeKube(failed_pod)).run(TASK)
    assert caught.value.reason == "mover_stuck" and 'exec: "--json"' in str(caught.value)
    assert "pc_restic_image" in caught.value.hint


def test_job_deletion_does_not_wait_for_a_pod_that_the_job_does_not_own() -> None:
    kube = FakeKube(build_pod("planted", "2026-12-01T00:00:01Z"))
    kube.create({"metadata": {"name": "list"}})
    build_runner(kube).delete_job_and_wait("list")
    assert kube.job is None and len(kube.pods) == 1


def build_mover_config(
    template: Object, annotations: Object | None = None, **options: t.Any
) -> DataMoverConfig:
    """Return the data mover configuration of a module with these options.

    :param annotations: the annotations of the namespace.
    """
    params = {name: option.get("default") for name, option in MOVER_SPEC.items()} | options
    kube = SimpleNamespace(get=lambda *_args: {"metadata": {"annotations": annotations or {}}})
    ctx = SimpleNamespace(options=ModuleOptions(**params), namespace="ns", name="pc", kube=kube)
    return build_data_mover_config(t.cast(t.Any, ctx), {}, template)


def build_member_pod_spec(pod_security: Object, **container_security: t.Any) -> Object:
    agent = {"name": "agent", "securityContext": {"runAsUser": 3}}
    server = {
        "name": "placement-center",
        **({"securityContext": container_security} if container_security else {}),
    }
    return {"securityContext": pod_security, "containers": [agent, server]}


OPENSHIFT_ANNOTATIONS = {"openshift.io/sa.scc.uid-range": "1000680000/10000"}
USER_CASES: list[tuple[str, Object, Object, Object]] = [
    (
        "the pod's user",
        build_member_pod_spec({"runAsUser": 7, "fsGroup": 8}),
        {},
        {"runAsUser": 7, "fsGroup": 8},
    ),
    (
        "the container's user",
        build_member_pod_spec({"runAsUser": 7}, runAsUser=9),
        {},
        {"runAsUser": 9, "fsGroup": 9},
    ),
    ("root", build_member_pod_spec({"runAsUser": 0}), {}, {"runAsUser": 0, "runAsNonRoot": False}),
    ("no user is set", build_member_pod_spec({}), {}, {"runAsUser": 1000, "runAsNonRoot": True}),
    ("no StatefulSet", {}, {}, {"runAsUser": 1000}),
    (
        "OpenShift assigns the user",
        build_member_pod_spec({}),
        OPENSHIFT_ANNOTATIONS,
        {"runAsUser": 1000680000, "fsGroup": 1000680000},
    ),
    (
        "an explicit user on OpenShift",
        build_member_pod_spec({"runAsUser": 7}),
        OPENSHIFT_ANNOTATIONS,
        {"runAsUser": 7},
    ),
    (
        "with an SELinux label",
        build_member_pod_spec({"seLinuxOptions": {"level": "s0:c1"}}),
        {},
        {"seLinuxOptions": {"level": "s0:c1"}},
    ),
]


@pytest.mark.parametrize(
    "template, annotations, expected", [c[1:] for c in USER_CASES], ids=[c[0] for c in USER_CASES]
)
def test_data_movers_run_with_the_security_context_of_the_members(
    template: Object, annotations: Object, expected: Object
) -> None:
    security = build_mover_config(template, annotations).security_context
    assert {key: security[key] for key in expected} == expected
    assert security["seccompProfile"] == {"type": "RuntimeDefault"}


@pytest.mark.parametrize("option", ["restic_image", "rclone_image"])
def test_data_mover_image_with_the_latest_tag_is_rejected(option: str) -> None:
    with pytest.raises(BadInput) as caught:
        build_mover_config({}, **{option: "mirror:5000/tool:latest"})
    assert caught.value.reason == "image_unpinned" and option in str(caught.value)
