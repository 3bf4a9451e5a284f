# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A program whose pod cannot run ends as early as its reason allows, in the words of whoever refuses it."""

from __future__ import annotations

import base64
import math
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import job_runner, jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Forbidden, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.reasons import get_hint
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

from .test_jobs import MOVER
from .test_mover_output import UNTRUSTED

Object = dict[str, t.Any]
FORBIDDEN = 'Error creating: pods "h-x" is forbidden: '
COMPUTE = f"{FORBIDDEN}failed quota: q: must specify limits.cpu for: rclone; limits.memory for: rclone"

WORTH = [
    (COMPUTE, 0),
    (f'{FORBIDDEN}violates PodSecurity "restricted:latest": runAsNonRoot != true', 0),
    (f"{FORBIDDEN}ValidatingAdmissionPolicy 'p' with binding 'b' denied request: a label owner", 0),
    ('Error creating: admission webhook "w" denied the request: no', 0),
    (f"{FORBIDDEN}exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3", 20),
    (f'{FORBIDDEN}error looking up service account n/default: serviceaccount "default" not found', 20),
    ('Error creating: Internal error occurred: failed calling webhook "w": connection refused', 20),
]


@pytest.mark.parametrize("said, seconds", WORTH)
def test_how_long_a_pod_that_is_refused_is_waited_for(said: str, seconds: float) -> None:
    assert job_runner.choose_pending_timeout(f"FailedCreate: {said}") == seconds


@pytest.mark.parametrize(
    "stuck, seconds",
    [
        ("pod_image: ImagePullBackOff: not found", 60),
        ("pod_crashing: init container mesh: CrashLoopBackOff", 60),
        ("pod_config: CreateContainerConfigError: no secret", 20),
        ('pod_unschedulable: 0/1 nodes are available: persistentvolumeclaim "bakcups" not found.', 20),
    ],
)
def test_what_the_kubelet_repeats_is_not_waited_for_to_the_end(stuck: str, seconds: float) -> None:
    assert job_runner.choose_pending_timeout(stuck) == seconds


def test_what_kubernetes_may_still_mend_has_the_whole_patience() -> None:
    assert job_runner.choose_pending_timeout("pod_unschedulable: 0/3 nodes are available") == math.inf


class Cluster:
    """Takes Jobs, and makes no pod of them."""

    def __init__(self, events: list[Object]) -> None:
        self.events = events
        self.job: Object | None = None

    def create(self, obj: Object) -> Object:
        self.job = {**obj, "metadata": {**obj["metadata"], "uid": "u"}}
        return self.job

    def get(self, _kind: str, _name: str, _namespace: str) -> Object | None:
        return self.job

    def list_objects(
        self, kind: str, _namespace: str, _selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        return ObjectList(
            self.events if kind == "Event" and field_selector == "involvedObject.uid=u" else [], "1"
        )

    def delete(self, _obj: Object) -> None:
        self.job = None

    def wait_for_change(self, *_given: object) -> None:
        pass


def test_a_pod_that_is_refused_is_told_at_once_with_the_way_out() -> None:
    cluster = Cluster([{"reason": "FailedCreate", "message": COMPUTE, "involvedObject": {"uid": "u"}}])
    runs = job_runner.JobRunner(t.cast(Kube, cluster), MOVER, lambda _line: None, Waiter(900))
    with pytest.raises(Refused) as caught:
        runs.run(jobs.build_file_hashing_task("h", "data-pc-2"))
    assert caught.value.reason == "mover_stuck" and "must specify limits.cpu" in str(caught.value)
    assert "pc_mover_resources" in caught.value.hint and cluster.job is None


class Repeating(Cluster):
    """Runs a pod that says the same for ever."""

    def __init__(self, words: str) -> None:
        super().__init__([])
        self.words = words

    def list_objects(
        self, kind: str, _namespace: str, _selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        owner = {"kind": "Job", "name": "r", "uid": "u", "controller": True}
        meta = {"name": "p", "uid": "p", "creationTimestamp": "1", "ownerReferences": [owner]}
        return ObjectList(
            [
                {
                    "metadata": meta,
                    "spec": {"containers": [{"name": "restic", "image": "r"}]},
                    "status": {"phase": "Running"},
                }
            ],
            "1",
        )

    def read_pod_log(self, *_given: object) -> str:
        return self.words


def test_a_certificate_that_is_not_trusted_is_told_at_once() -> None:
    cluster = Repeating(UNTRUSTED)
    runs = job_runner.JobRunner(t.cast(Kube, cluster), MOVER, lambda _line: None, Waiter(900))
    with pytest.raises(Refused) as caught:
        runs.run(jobs.build_restic_task("r", "cat", "config"))
    assert caught.value.reason == "repository_untrusted" and "pc_backup_ca" in caught.value.hint


class Keeping(Cluster):
    """Has a Secret, or lets nobody read it."""

    def __init__(self, **values: str) -> None:
        super().__init__([])
        self.data = {key: base64.b64encode(value.encode()).decode() for key, value in values.items()}

    def get(self, kind: str, name: str, _namespace: str) -> Object | None:
        assert (kind, name) == ("Secret", "pc-backup")
        if not self.data:
            raise Forbidden("no")
        return {"data": self.data}


SECRETS = [
    (Keeping(RESTIC_PASSWORD="a", AWS_SECRET_ACCESS_KEY="k\n"), "secret_line_end", "AWS_SECRET_ACCESS_KEY"),
    (Keeping(RESTIC_PASSWORD="a\r\n", AWS_SECRET_ACCESS_KEY="k"), "secret_line_end", "RESTIC_PASSWORD"),
    (
        Keeping(RESTIC_PASSWORD="a", AWS_SECRET_ACCESS_KEY="k"),
        "repository_forbidden",
        get_hint("repository_forbidden"),
    ),
    (Keeping(), "repository_forbidden", "pc-backup"),
]


@pytest.mark.parametrize("cluster, code, words", SECRETS)
def test_a_line_end_in_the_secret_is_told_where_the_storage_refuses_it(
    cluster: Cluster, code: str, words: str
) -> None:
    runs = job_runner.JobRunner(t.cast(Kube, cluster), MOVER, lambda _line: None, Waiter(900))
    refused = runs.build_job_failure_error("repository_forbidden", "Access Denied.")
    assert refused.reason == code and words in refused.full_message and "Access Denied." in str(refused)
    assert runs.build_job_failure_error("repository_full", "no space left").reason == "repository_full"
