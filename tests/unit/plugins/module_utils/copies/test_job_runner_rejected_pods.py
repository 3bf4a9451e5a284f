# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Job whose pod cannot run fails as early as the cause allows, and the error has the original message."""

from __future__ import annotations

import base64
import math
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Forbidden, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import get_hint
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import job_runner, jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube, ObjectList

from .test_jobs import MOVER
from .test_mover_output import UNTRUSTED

Object = dict[str, t.Any]
FORBIDDEN = 'Error creating: pods "h-x" is forbidden: '
MISSING_LIMITS = f"{FORBIDDEN}failed quota: q: must specify limits.cpu for: rclone; limits.memory for: rclone"

REJECTION_TIMEOUTS = [
    (MISSING_LIMITS, 0),
    (f'{FORBIDDEN}violates PodSecurity "restricted:latest": runAsNonRoot != true', 0),
    (f"{FORBIDDEN}ValidatingAdmissionPolicy 'p' with binding 'b' denied request: a label owner", 0),
    ('Error creating: admission webhook "w" denied the request: no', 0),
    (f"{FORBIDDEN}exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3", 20),
    (f'{FORBIDDEN}error looking up service account n/default: serviceaccount "default" not found', 20),
    ('Error creating: Internal error occurred: failed calling webhook "w": connection refused', 20),
]


@pytest.mark.parametrize("message, seconds", REJECTION_TIMEOUTS)
def test_rejected_pod_creation_is_waited_for_only_if_the_cause_may_be_temporary(
    message: str, seconds: float
) -> None:
    assert job_runner.choose_pending_timeout(f"FailedCreate: {message}") == seconds


@pytest.mark.parametrize(
    "problem, seconds",
    [
        ("pod_image: ImagePullBackOff: not found", 60),
        ("pod_crashing: init container mesh: CrashLoopBackOff", 60),
        ("pod_config: CreateContainerConfigError: no secret", 20),
        ('pod_unschedulable: 0/1 nodes are available: persistentvolumeclaim "bakcups" not found.', 20),
    ],
)
def test_mover_pod_with_a_bad_image_bad_config_crash_loop_or_missing_pvc_times_out_within_a_minute(
    problem: str, seconds: float
) -> None:
    assert job_runner.choose_pending_timeout(problem) == seconds


def test_mover_pod_that_waits_for_a_free_node_gets_no_shortened_pending_timeout() -> None:
    assert job_runner.choose_pending_timeout("pod_unschedulable: 0/3 nodes are available") == math.inf


class FakeKube:
    """A fake API server that accepts a Job but never creates a pod for it."""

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

    def wait_for_change(self, *_args: object) -> None:
        pass


def test_pod_rejected_by_a_quota_fails_the_job_immediately_with_a_hint() -> None:
    cluster = FakeKube(
        [{"reason": "FailedCreate", "message": MISSING_LIMITS, "involvedObject": {"uid": "u"}}]
    )
    runner = job_runner.JobRunner(t.cast(Kube, cluster), MOVER, lambda _line: None, Waiter(900))
    with pytest.raises(Refused) as caught:
        runner.run(jobs.build_file_hashing_task("h", "data-pc-2"))
    assert caught.value.reason == "mover_stuck" and "must specify limits.cpu" in str(caught.value)
    assert "pc_mover_resources" in caught.value.hint and cluster.job is None


class FixedLogKube(FakeKube):
    """A fake API server with a running pod whose log never changes."""

    def __init__(self, log: str) -> None:
        super().__init__([])
        self.log = log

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

    def read_pod_log(self, *_args: object) -> str:
        return self.log


def test_untrusted_repository_certificate_fails_the_job_immediately() -> None:
    cluster = FixedLogKube(UNTRUSTED)
    runner = job_runner.JobRunner(t.cast(Kube, cluster), MOVER, lambda _line: None, Waiter(900))
    with pytest.raises(Refused) as caught:
        runner.run(jobs.build_restic_task("r", "cat", "config"))
    assert caught.value.reason == "repository_untrusted" and "pc_backup_ca" in caught.value.hint


class SecretKube(FakeKube):
    """A fake API server with one Secret. Reading the Secret is forbidden if it has no values."""

    def __init__(self, **values: str) -> None:
        super().__init__([])
        self.data = {key: base64.b64encode(value.encode()).decode() for key, value in values.items()}

    def get(self, kind: str, name: str, _namespace: str) -> Object | None:
        assert (kind, name) == ("Secret", "pc-backup")
        if not self.data:
            raise Forbidden("no")
        return {"data": self.data}


SECRET_CASES = [
    (
        SecretKube(RESTIC_PASSWORD="a", AWS_SECRET_ACCESS_KEY="k\n"),
        "secret_line_end",
        "AWS_SECRET_ACCESS_KEY",
    ),
    (SecretKube(RESTIC_PASSWORD="a\r\n", AWS_SECRET_ACCESS_KEY="k"), "secret_line_end", "RESTIC_PASSWORD"),
    (
        SecretKube(RESTIC_PASSWORD="a", AWS_SECRET_ACCESS_KEY="k"),
        "repository_forbidden",
        get_hint("repository_forbidden"),
    ),
    (SecretKube(), "repository_forbidden", "pc-backup"),
]


@pytest.mark.parametrize("cluster, code, expected_text", SECRET_CASES)
def test_trailing_newline_in_the_secret_is_reported_when_the_repository_denies_access(
    cluster: FakeKube, code: str, expected_text: str
) -> None:
    runner = job_runner.JobRunner(t.cast(Kube, cluster), MOVER, lambda _line: None, Waiter(900))
    error = runner.build_job_failure_error("repository_forbidden", "Access Denied.")
    assert error.reason == code and expected_text in error.full_message and "Access Denied." in str(error)
    assert runner.build_job_failure_error("repository_full", "no space left").reason == "repository_full"
