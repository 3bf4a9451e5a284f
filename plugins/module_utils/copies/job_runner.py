# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a mover Job (restic or rclone) and follows its log until it ends."""

from __future__ import annotations

import base64
import contextlib
import re
import time
import typing as t
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ..base.aliases import Object
from ..base.errors import (
    Conflict,
    Forbidden,
    PcError,
    Refused,
    TimedOut,
    Unauthorized,
    Unreachable,
    end_sentence,
)
from ..base.reasons import get_hint, get_rule
from ..base.run_guard import cleaning_up
from ..base.wait import Waiter, describe_wait, wait_scope
from ..cluster import names
from ..engine.pods.pending_pods import (
    FAILED_CREATE_REASON,
    RUNTIME_TIMEOUT_TEXTS,
    choose_pending_timeout,
    explain_pending_pod,
    explain_unbindable_pvc,
    find_hint_for_error,
)
from ..k8s.client import Kube, ObjectList
from ..k8s.event_messages import find_pod_creation_error, format_relevant_event
from ..k8s.kubectl_commands import format_secret_patch_command
from ..k8s.lookups import list_object_events
from ..k8s.objects import get_container_status, get_exit_code, get_true_condition_types
from ..k8s.pod_diagnosis import OOM_KILLED, START_FAILURE_REASONS, describe_abnormal_termination
from . import jobs, mover_output
from .job_names import shorten_job_name
from .jobs import BACKOFF_LIMIT, DataMoverConfig, DataMoverTask

POLL_SECONDS = 1.0
LOG_TAIL_LINES = 5
REPORT_STUCK_AFTER_SECONDS = 10.0  # after this long, the reason why a pod is not running is logged
# Reason codes for rejected access keys and for a wrong repository password.
CREDENTIAL_ERROR_CODES = ("repository_forbidden", "repository_password")
MOUNT_REJECTED_PATTERN = re.compile(r"FailedMount: .*rpc error")  # the CSI driver's answer
SECOND_MOUNT_SECONDS = 20.0
UNBOUND_PVC_SECONDS = 30.0  # after this long, a PVC for which no volume is being created ends the Job
# How long a test of the repository may log nothing. On a busy node, restic needs long to derive its key.
SILENT_PROBE_SECONDS = 60.0
# While a member is stopped: how long restic may stall before a second pod tests the repository, how long that
# test may retry an error, and how long a pod may wait for a node. A backup's first step has that test too.
URGENT_STALL_SECONDS, URGENT_RETRY_SECONDS, URGENT_SCHEDULING_SECONDS = 12, 20, 40
# The kubelet sends this text, with status 200, in place of the log of a container that it has removed.
KUBELET_LOG_ERROR = "unable to retrieve container logs"
LOG_LOST_REASON = "the pod was deleted before its output was read"


class JobResult(t.NamedTuple):
    """The outcome of a restic or rclone Job: its exit code (None if its pods were killed) and its log."""

    exit_code: int | None
    log: str
    kill_reason: str = ""  # why Kubernetes killed the program; empty if it exited by itself
    program: str = ""  # the program that ran last, which the fields above describe
    earlier_logs: tuple[str, ...] = ()  # of the steps before that program, which have all succeeded


class JobStatus(t.NamedTuple):
    """The current status of a restic or rclone Job and of its newest pod."""

    step: DataMoverTask  # the first step of the task that has not succeeded, or else the last step
    pod_name: str  # the newest pod
    resource_version: str  # of the pod list; a watch for changes starts here
    has_ended: bool = False
    exit_code: int | None = None
    is_running: bool = False
    log_tail: str = ""  # the last lines of the pod's log
    stuck_reason: str = ""  # why the pod is not running
    lingering_pod: Object | None = None  # the pod, if a sidecar keeps it running after the program exited
    kill_reason: str = ""  # why Kubernetes killed the program; empty if it did not


class _SidecarInjected(Exception):
    """restic would run in an init container of a pod whose proxy starts only after the init containers."""


@dataclass(frozen=True)
class JobRunner:
    """Runs restic and rclone tasks as Kubernetes Jobs, one at a time.

    A task times out if it makes no progress for ``waiter.timeout_seconds``.
    """

    kube: Kube
    mover: DataMoverConfig
    log: Callable[[str], None]
    waiter: Waiter
    # If True, reuse an equivalent Job that a killed run left, and replace a different Job of the same name.
    adopt_existing_job: bool = False
    is_urgent: bool = False  # a member is stopped, so the Job waits for no repair of the repository or a node

    def run(
        self,
        task: DataMoverTask,
        format_progress: Callable[[str], str] = lambda log: "",
        use_pod: Callable[[str], None] = lambda pod_name: None,
    ) -> JobResult:
        """Run a task and return its result, whether it succeeded or failed.

        :param format_progress: builds a progress line from the log tail. The line is logged when it changes.
        :param use_pod: called with the pod's name after a success, while the task's companion still runs.
        :raises TimedOut: the task made no progress for too long.
        :raises Refused: the pod cannot run, or the repository is unavailable.
        """
        job = self._create_or_adopt_job(task)
        try:
            final_status = self._wait_for_job_end(task, format_progress)
            if final_status.exit_code == 0:
                use_pod(final_status.pod_name)
            if final_status.kill_reason.startswith(START_FAILURE_REASONS):
                raise _build_stuck_pod_error(task, final_status.kill_reason)
            pod_name, exit_code = final_status.pod_name, final_status.exit_code
            steps = task.steps[: task.steps.index(final_status.step) + 1]
            logs = self.waiter.retry(lambda: [self._read_pod_log(pod_name, step.container) for step in steps])
            kill_reason = final_status.kill_reason
            results = logs if exit_code == 0 else logs[:-1] if final_status.step.is_optional else []
            if any(self._is_log_lost(task, pod_name, log) for log in results):
                exit_code, kill_reason = None, LOG_LOST_REASON
        finally:
            with contextlib.suppress(PcError), cleaning_up():
                self.kube.delete({**job, "kind": "Job"})

        return JobResult(exit_code, logs[-1], kill_reason, steps[-1].program, tuple(logs[:-1]))

    def run_or_raise(
        self,
        task: DataMoverTask,
        format_progress: Callable[[str], str] = lambda log: "",
        use_pod: Callable[[str], None] = lambda pod_name: None,
    ) -> JobResult:
        """Run a task and return its result, requiring exit code 0 of each step that is not optional.

        :raises Refused: the program failed or was killed.
        """
        result = self.run(task, format_progress, use_pod=use_pod)
        if result.kill_reason == LOG_LOST_REASON:  # Kubernetes does not repeat a pod that has succeeded
            self.delete_job_and_wait(task.name)
            result = self.run(task, format_progress, use_pod=use_pod)
        has_failed = result.exit_code != 0 and not task.steps[len(result.earlier_logs)].is_optional
        if has_failed or result.kill_reason == LOG_LOST_REASON:
            failure = mover_output.classify_failure(result.program, result.exit_code, result.log)
            if result.kill_reason:
                text = end_sentence(
                    f"Kubernetes killed {result.program} in Job {task.name}: {result.kill_reason}"
                )
                raise Refused("mover_killed", text, find_hint_for_error(text))
            raise self.build_job_failure_error(failure.code, f"Job {task.name} failed: {failure.message}")
        return result

    def run_steps_or_raise(
        self, tasks: Sequence[DataMoverTask], format_progress: Callable[[str], str] = lambda log: ""
    ) -> list[str]:
        """Run tasks in order in one pod, so that their volumes are attached and mounted only once.

        Return the log of each task that has succeeded. Optional tasks come last, and may have no log.

        A service mesh can leave init containers without a network. In that case each task that is not
        optional gets a pod.

        :raises Refused: a program failed or was killed.
        """
        with contextlib.suppress(_SidecarInjected):
            result = self._run_in_one_pod(tasks, format_progress)
            return [*result.earlier_logs, *([result.log] if result.exit_code == 0 else [])]
        first, logs = tasks[0], []
        for task in (task for task in tasks if not task.is_optional):
            self.delete_job_and_wait(first.name)
            alone = task._replace(
                name=first.name, node=first.node, affinity=first.affinity, joins_previous=False
            )
            logs.append(self.run_or_raise(alone, format_progress).log)
        return logs

    def _run_in_one_pod(
        self, tasks: Sequence[DataMoverTask], format_progress: Callable[[str], str]
    ) -> JobResult:
        """Run the last steps together, unless the sum of their resources may be too much for the pod."""
        if any(task.joins_previous for task in tasks) and not self.mover.resources:
            try:
                return self.run_or_raise(jobs.combine_steps(tasks), format_progress)
            except Refused as error:  # a LimitRange can give each container resources
                if FAILED_CREATE_REASON not in str(error):
                    raise
            self.delete_job_and_wait(tasks[0].name)
        in_order = [task._replace(joins_previous=False) for task in tasks]
        return self.run_or_raise(jobs.combine_steps(in_order), format_progress)

    @contextlib.contextmanager
    def run_in_background(
        self, task: DataMoverTask, ready_line: str, timeout_seconds: float
    ) -> Iterator[str]:
        """Start a task, and yield its pod's name once it logs ``ready_line``. It ends with the context.

        :raises PcError: the Job cannot be created, has ended, or does not log the line in time.
        """
        job = self._create_or_adopt_job(task)
        try:
            for _attempt in self.waiter.poll(0, timeout_seconds):
                describe_wait(f"Job {task.name} has not reported that it is ready.")
                status = self._read_job_status(task)
                if status.has_ended or ready_line in status.log_tail:
                    break
                self.kube.wait_for_change("Pod", self.mover.namespace, status.resource_version, POLL_SECONDS)
            if ready_line not in status.log_tail:
                raise _build_stuck_pod_error(
                    task, status.stuck_reason or status.kill_reason or f"exit code {status.exit_code}"
                )
            yield status.pod_name
        finally:
            with contextlib.suppress(PcError), cleaning_up():
                self.kube.delete({**job, "kind": "Job"})

    def build_job_failure_error(self, code: str, text: str) -> Refused:
        """Return the exception to raise for a failed restic or rclone run.

        If the repository rejected the credentials, also check their Secret for values that end with a
        newline.
        """
        if code not in CREDENTIAL_ERROR_CODES:
            return Refused(code, text, find_hint_for_error(text))
        secret_name = self.mover.secret_name
        try:
            secret = self.kube.get("Secret", secret_name, self.mover.namespace) or {}
        except PcError:  # most users are not allowed to read the Secret
            hint = f"{get_hint(code)} Check that no value in Secret {secret_name} ends with a newline."
            return Refused(code, text, hint)
        keys = find_keys_with_trailing_newline(secret.get("data") or {})
        if not keys:
            return Refused(code, text)
        message = (
            f"{end_sentence(text)} The credentials were probably rejected because in Secret {secret_name},"
            f" the values of these keys end with a newline: {', '.join(keys)}."
        )
        patch_command = format_secret_patch_command(secret_name, self.mover.namespace, keys)
        return Refused(
            "secret_line_end",
            message,
            f"Set the Secret's values again without the trailing newline: ``{patch_command}``",
        )

    def _create_or_adopt_job(self, task: DataMoverTask) -> Object:
        desired = jobs.build_job(self.mover, task)
        while True:
            try:
                return self.kube.create(desired)
            except Conflict:
                existing = self.kube.get("Job", task.name, self.mover.namespace)
                if not self.adopt_existing_job:
                    raise
            if (
                existing is not None
                and jobs.is_equivalent_job(existing, desired)
                and "deletionTimestamp" not in existing["metadata"]
                and not existing.get("status", {}).get("failed")  # the cause may have been corrected since
            ):
                return existing
            self.delete_job_and_wait(task.name)

    def delete_job_and_wait(self, name: str) -> None:
        """Delete a Job and wait until its pods are gone, so that their volumes are no longer mounted.

        :raises TimedOut: the pods do not terminate.
        """
        job = self.kube.get("Job", name, self.mover.namespace)
        if job is not None:
            self.kube.delete({**job, "kind": "Job"})

        for _attempt in self.waiter.poll(0):
            describe_wait(f"Job {name} or its pods are still being deleted.")
            pods = self._list_job_pods(name)
            if not pods.items and self.kube.get("Job", name, self.mover.namespace) is None:
                return
            self.kube.wait_for_change("Pod", self.mover.namespace, pods.resource_version, POLL_SECONDS)
        raise TimedOut(
            f"Timed out waiting for the pods of Job {name} to terminate.",
            "Check the node of the Job's pods, then run the playbook again.",
        )

    def _list_job_pods(self, job_name: str, uid: str = "") -> ObjectList:
        """Return the pods that a Job owns, according to their owner references.

        The job-name label alone is not enough, because any pod can have that label.

        :param uid: the Job's UID; empty matches any Job with this name.
        """
        selector = f"batch.kubernetes.io/job-name={job_name}"
        labelled_pods = self.kube.list_objects("Pod", self.mover.namespace, selector)
        owned_pods = [pod for pod in labelled_pods.items if _is_owned_by_job(pod, job_name, uid)]
        return ObjectList(owned_pods, labelled_pods.resource_version)

    @wait_scope()
    def _wait_for_job_end(self, task: DataMoverTask, format_progress: Callable[[str], str]) -> JobStatus:
        """Follow the Job until it ends or an optional step stalls, and return its final status."""
        last_progress_at = probed_at = time.monotonic()
        last_logged_key = ""
        known_states: set[str] = set()  # returning to an earlier state is not progress
        pod_names: set[str] = set()
        has_progressed = False
        while True:
            self.waiter.check()
            status = self.waiter.retry(lambda: self._read_job_status(task))
            if status.has_ended:
                return status
            if status.lingering_pod:  # the Job retries only after this pod is gone
                try:
                    self.kube.delete({**status.lingering_pod, "kind": "Pod"})
                except Forbidden:
                    return status

            pod_names.add(status.pod_name)  # endlessly replaced pods do not count as progress
            # Compare only the prefix of a stuck reason: its details contain changing addresses and numbers.
            fingerprint = (
                mover_output.build_progress_fingerprint(status.log_tail)
                if status.is_running
                else status.stuck_reason.partition(":")[0]
            )
            current_state = f"{min(len(pod_names), BACKOFF_LIMIT)} {status.step.container} {fingerprint}"
            if current_state not in known_states:
                known_states.add(current_state)
                last_progress_at = time.monotonic()

            retried_error = mover_output.find_error_being_retried(status.log_tail)
            text = (
                f"restic is retrying after an error: {retried_error.message}"
                if retried_error
                else format_progress(status.log_tail)
            )
            log_key = text
            if status.stuck_reason and time.monotonic() - last_progress_at > REPORT_STUCK_AFTER_SECONDS:
                text, log_key = f"the pod is not running: {status.stuck_reason}", fingerprint
            describe_wait(
                f"Job {task.name} has not finished: {text or 'no progress is reported'}", self.mover.namespace
            )
            if log_key and log_key != last_logged_key:
                last_logged_key = log_key
                self.log(f"Job {task.name}: {text}")

            stalled_seconds = time.monotonic() - last_progress_at
            if self._is_waiting_useless(task, status, stalled_seconds):
                return self._end_stalled_job(status, stalled_seconds)
            is_probe_due = min(stalled_seconds, time.monotonic() - probed_at) > URGENT_STALL_SECONDS
            has_progressed |= status.step.tests_repository and bool(
                mover_output.parse_progress(status.log_tail)
            )
            is_tested = self.is_urgent or (status.step.tests_repository and not has_progressed)
            if is_tested and is_probe_due and status.is_running and status.step.needs_repository:
                self._raise_if_repository_is_down(task.name)
                probed_at = time.monotonic()
            self.kube.wait_for_change("Pod", self.mover.namespace, status.resource_version, POLL_SECONDS)

    def _end_stalled_job(self, status: JobStatus, stalled_seconds: float) -> JobStatus:
        """Return the status if only an optional step has stalled, and otherwise raise."""
        if not status.step.is_optional:
            raise self._build_stall_error(status.step, status, stalled_seconds)
        return status

    def _is_waiting_useless(self, task: DataMoverTask, status: JobStatus, stalled_seconds: float) -> bool:
        if not status.is_running and stalled_seconds > UNBOUND_PVC_SECONDS:
            self._raise_if_pvc_cannot_bind(task)
        step, error = status.step, mover_output.find_error_being_retried(status.log_tail)
        cannot_succeed = error is not None and (
            stalled_seconds > step.retry_seconds or (not step.pvc and get_rule(error.code).never_retry)
        )
        return cannot_succeed or stalled_seconds > self._choose_stall_timeout(task, status)

    def _raise_if_pvc_cannot_bind(self, task: DataMoverTask) -> None:
        """Raise Refused if the task's PVC or the repository's PVC is Pending, and waiting does not help."""
        repository = (
            self.mover.parse_pvc_repository() if any(s.needs_repository for s in task.steps) else None
        )
        own_pvcs = dict.fromkeys(step.pvc for step in task.steps)
        for name in filter(None, (repository[0] if repository else "", *own_pvcs)):
            events = self._list_events_of_unbound_pvc(name) or []
            if cause := explain_unbindable_pvc(events, has_known_provisioner=name in own_pvcs):
                raise _build_stuck_pod_error(task, f"PVC {name} stays Pending: {cause}")

    def _raise_if_repository_is_down(self, job_name: str) -> None:
        """Open the repository in a second pod, because restic's log cannot tell an outage from a slow link.

        :raises Refused: the repository does not answer, or rejects restic.
        """
        if self.mover.parse_pvc_repository():
            return
        prober = replace(
            self,
            waiter=replace(self.waiter, timeout_seconds=SILENT_PROBE_SECONDS),
            adopt_existing_job=True,
            is_urgent=False,
        )
        task = jobs.build_restic_task(shorten_job_name(f"{job_name}-test"), "cat", "config", "--no-lock")
        try:
            prober.run_or_raise(task._replace(retry_seconds=URGENT_RETRY_SECONDS))
        except PcError as error:  # any other error, such as a full quota, says nothing about the repository
            if error.reason.startswith("repository_"):
                text = f"The repository does not work, so Job {job_name} was ended. {error}"
                raise Refused(error.reason, text, error.hint) from error

    def _choose_stall_timeout(self, task: DataMoverTask, status: JobStatus) -> float:
        """Return how many seconds the Job may stay in its current state."""
        if status.is_running:
            return min(self.waiter.timeout_seconds, status.step.stall_seconds)
        # A task with a node reads a volume that is attached and mounted there already.
        if task.node and MOUNT_REJECTED_PATTERN.search(status.stuck_reason):
            return min(self.waiter.timeout_seconds, SECOND_MOUNT_SECONDS)
        if self.is_urgent and status.stuck_reason.startswith("pod_unschedulable"):
            return min(self.waiter.timeout_seconds, URGENT_SCHEDULING_SECONDS)
        return min(self.waiter.timeout_seconds, choose_pending_timeout(status.stuck_reason))

    def _read_job_status(self, task: DataMoverTask) -> JobStatus:
        """Return the Job's status, based on the restic or rclone container in the Job's newest pod.

        The pod's phase is not enough, because an injected sidecar may keep running.
        """
        job = self.kube.get("Job", task.name, self.mover.namespace)
        if job is None:
            raise Refused("mover_killed", f"Job {task.name} was deleted by another user or controller.")

        pods = self._list_job_pods(task.name, job["metadata"]["uid"])
        pod = max(pods.items, key=lambda item: item["metadata"]["creationTimestamp"], default={})
        pod_name = pod.get("metadata", {}).get("name", "")
        phase = pod.get("status", {}).get("phase")
        step = next((step for step in task.steps if get_exit_code(pod, step.container) != 0), task)
        needs_network_early = any(each.program == "restic" for each in task.init_steps)
        own_count = len(task.steps) - len(task.init_steps)
        if (
            needs_network_early
            and step in task.init_steps
            and pod
            and len(pod["spec"]["containers"]) > own_count
        ):
            raise _SidecarInjected
        container_state = get_container_status(pod, step.container).get("state", {})
        if phase == "Pending" and container_state.keys() & {"running", "terminated"}:
            phase = "Running"  # a pod is still Pending while its init container runs
        log_tail = (
            self._read_pod_log(pod_name, step.container, LOG_TAIL_LINES)
            if phase in ("Running", "Failed")
            else ""
        )
        exit_code = get_exit_code(pod, step.container)
        kill_reason = describe_abnormal_termination(pod, step.container)
        # restic may exit with 1 on SIGTERM, and its log may already be gone.
        is_deleted = exit_code == 1 and names.is_terminating(pod)
        if is_deleted:
            kill_reason = kill_reason or "the pod was deleted"

        job_conditions = get_true_condition_types(job)
        succeeded = phase == "Succeeded" or exit_code == 0  # 1 or 2 s before the Job reports it
        if "Complete" in job_conditions or succeeded:
            return JobStatus(task, pod_name, pods.resource_version, True, 0)

        has_exited = phase == "Failed" or exit_code is not None
        failure = mover_output.classify_failure(step.program, exit_code, log_tail)
        is_evicted = jobs.DISRUPTION_CONDITION in get_true_condition_types(pod)
        has_failed_permanently = (
            exit_code in step.fatal_exit_codes or mover_output.is_permanent_failure(failure)
        ) and not (is_evicted or is_deleted)
        cannot_run = kill_reason.startswith((OOM_KILLED, *START_FAILURE_REASONS)) and not any(
            text in kill_reason for text in RUNTIME_TIMEOUT_TEXTS
        )
        is_final = has_exited and (has_failed_permanently or cannot_run)
        if "Failed" in job_conditions or is_final:
            return JobStatus(step, pod_name, pods.resource_version, True, exit_code, kill_reason=kill_reason)

        stuck_reason = "" if pod else self._explain_missing_pod(job)
        if phase == "Pending":
            events = list_object_events(self.kube, self.mover.namespace, pod["metadata"]["uid"])
            stuck_reason = explain_pending_pod(
                pod, (task if step in task.init_steps else step).container, events
            )
        is_running = phase == "Running" and not has_exited
        lingering_pod = None
        if has_exited and phase == "Running" and not names.is_terminating(pod):
            lingering_pod = pod
        return JobStatus(
            step,
            pod_name,
            pods.resource_version,
            False,
            exit_code,
            is_running,
            log_tail,
            stuck_reason,
            lingering_pod,
            kill_reason,
        )

    def _build_stall_error(self, task: DataMoverTask, status: JobStatus, stalled_seconds: float) -> PcError:
        causes = (
            ()
            if status.is_running
            else (status.stuck_reason or status.kill_reason, self._explain_unbound_pvc(task.pvc))
        )
        stuck_reason = "; ".join(filter(None, causes))
        if stuck_reason:
            return _build_stuck_pod_error(task, stuck_reason)

        failure = mover_output.find_error_being_retried(status.log_tail) or mover_output.classify_failure(
            task.program, 1, status.log_tail
        )
        code = failure.code
        if task.program == "restic" and not task.pvc and not mover_output.is_permanent_failure(failure):
            code = "repository_unreachable"

        last_message = mover_output.find_last_log_message(status.log_tail) or "(no output)"
        duration = f" for {stalled_seconds:.0f} s" if stalled_seconds >= 1 else ""
        text = f"Job {task.name} has made no progress{duration}. Last output: {last_message}"
        if code != "mover_failed":
            return self.build_job_failure_error(code, text)
        return TimedOut(text, "Check that the backup repository responds, then run the playbook again.")

    def _explain_missing_pod(self, job: Object) -> str:
        """Return why a Job has no pod, using the Job controller's error if there is one."""
        if job["spec"].get("suspend"):
            return "the Job is suspended (Kueue suspends Jobs that do not name a queue)"
        if creation_error := find_pod_creation_error(
            list_object_events(self.kube, self.mover.namespace, job["metadata"]["uid"])
        ):
            return f"{FAILED_CREATE_REASON}: {creation_error}"
        return "the Job controller has not created the pod"

    def _explain_unbound_pvc(self, pvc_name: str) -> str:
        """Return why a PVC is not bound, according to its Events.

        Return an empty string if the PVC is bound or cannot be read.
        """
        events = self._list_events_of_unbound_pvc(pvc_name) if pvc_name else None
        if events is None:
            return ""
        uid = events[0]["involvedObject"].get("uid") if events else ""
        return f"PVC {pvc_name} is not bound: {format_relevant_event(events, uid)}"

    def _list_events_of_unbound_pvc(self, pvc_name: str) -> list[Object] | None:
        """Return a PVC's Events; None if the PVC is bound or cannot be read."""
        with contextlib.suppress(PcError):
            pvc = self.kube.get("PersistentVolumeClaim", pvc_name, self.mover.namespace)
            if pvc is not None and pvc.get("status", {}).get("phase") != "Bound":
                return list_object_events(self.kube, self.mover.namespace, pvc["metadata"]["uid"])
        return None

    def _is_log_lost(self, task: DataMoverTask, pod_name: str, log: str) -> bool:
        """Return whether a pod was deleted before its log was read.

        The log is the program's result, so a lost log must not be mistaken for empty output.
        """
        if log.startswith(KUBELET_LOG_ERROR):
            return True
        if log:
            return False
        pods = self.waiter.retry(lambda: self._list_job_pods(task.name))
        return all(names.is_terminating(pod) for pod in pods.items if pod["metadata"]["name"] == pod_name)

    def _read_pod_log(self, pod_name: str, container: str, tail_lines: int = 0) -> str:
        if not pod_name:
            return ""
        try:
            return self.kube.read_pod_log(self.mover.namespace, pod_name, container, tail_lines)
        except (Unauthorized, Unreachable):
            raise
        except PcError:
            return ""  # the pod has not started yet, or is gone


def _build_stuck_pod_error(task: DataMoverTask, cause: str) -> Refused:
    text = end_sentence(f"The pod of Job {task.name} is not running: {cause}")
    return Refused("mover_stuck", text, find_hint_for_error(text))


def _is_owned_by_job(pod: Object, job_name: str, uid: str) -> bool:
    for owner in pod["metadata"].get("ownerReferences") or []:
        if owner.get("controller") and (owner["kind"], owner["name"]) == ("Job", job_name):
            return uid in ("", owner["uid"])
    return False


def find_keys_with_trailing_newline(secret_data: Mapping[str, str]) -> list[str]:
    """Return the Secret keys whose value ends with a newline, as ``echo VALUE | base64`` produces.

    A key that is used as a file, because another value is its path, may end with a newline.
    """
    values = {}
    for key, value in sorted(secret_data.items()):
        with contextlib.suppress(ValueError):
            values[key] = base64.b64decode(value)
    paths = {value.strip() for value in values.values()}
    return [
        key
        for key, value in values.items()
        if value.endswith((b"\n", b"\r")) and f"{jobs.CREDENTIALS_MOUNT}/{key}".encode() not in paths
    ]
