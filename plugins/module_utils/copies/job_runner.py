# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a mover: a Job whose output is followed until it ends."""

from __future__ import annotations

import base64
import contextlib
import time
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import names
from ..errors import Conflict, Forbidden, PcError, Refused, TimedOut, Unauthorized, Unreachable
from ..k8s.client import Kube, ObjectList
from ..k8s.event_messages import find_pod_creation_error, format_relevant_event
from ..k8s.lookups import list_object_events
from ..k8s.objects import get_exit_code, get_true_conditions
from ..k8s.pod_diagnosis import OOM_KILLED, START_FAILURE_REASONS, describe_abnormal_termination
from ..kubectl_commands import format_secret_patch_command
from ..reasons import get_hint, get_rule
from ..wait import Waiter
from . import jobs, mover_output
from .jobs import BACKOFF_LIMIT, MoverConfig, MoverTask
from .pending_pods import (
    FAILED_CREATE_REASON,
    choose_pending_timeout,
    explain_pending_pod,
    find_hint_for_error,
)

POLL_SECONDS = 1.0
LOG_TAIL_LINES = 5
REPORT_STUCK_AFTER_SECONDS = 10.0  # seconds after which it is told what keeps a pod from running
# Codes of a storage that takes no keys, or of a password that opens nothing.
CREDENTIAL_ERROR_CODES = ("repository_forbidden", "repository_password")


class JobResult(t.NamedTuple):
    """How a program ended: its exit code (None: its pods were taken away), and all that it said."""

    exit_code: int | None
    log: str
    duration_seconds: float
    kill_reason: str = ""  # why Kubernetes has ended it, where it was not the program's own end


class JobStatus(t.NamedTuple):
    """One look at a task."""

    pod_name: str  # the name of the newest
    resource_version: str  # from which pods may change
    has_ended: bool = False
    exit_code: int | None = None
    is_running: bool = False
    log_tail: str = ""  # the newest lines of its log
    stuck_reason: str = ""  # why it does not run
    lingering_pod: Object | None = None  # its pod, which others keep alive although the program has ended
    kill_reason: str = ""  # as above


@dataclass(frozen=True)
class JobRunner:
    """Runs tasks one after the other.

    The waiter's timeout is how long a task may go without progress.
    """

    kube: Kube
    mover: MoverConfig
    log: t.Callable[[str], None]
    waiter: Waiter
    adopt_existing_job: bool = (
        False  # go on with the same Job of a run that was killed; another of its name goes first
    )

    def run(
        self, task: MoverTask, told: t.Callable[[str], str] = lambda log: "", timeout_seconds: float = 0
    ) -> JobResult:
        """The end of it, good or bad.

        :param told: the line to say of the newest lines of its log, when it changes. :param patience: where
            it is to have less.
        :raises TimedOut: it stood still for too long. :raises Refused: its pod cannot run, or its repository
            does not serve.
        """
        start = time.monotonic()
        made = self._create_or_adopt_job(task)
        try:
            last = self._wait_for_job_end(
                task, told, min(timeout_seconds or self.waiter.timeout_seconds, self.waiter.timeout_seconds)
            )
            if last.kill_reason.startswith(START_FAILURE_REASONS):
                raise _build_stuck_pod_error(task, last.kill_reason)
            log = self.waiter.retry(lambda: self._read_pod_log(last.pod_name, task.program))
        finally:
            with contextlib.suppress(PcError):
                self.kube.delete({**made, "kind": "Job"})

        return JobResult(last.exit_code, log, time.monotonic() - start, last.kill_reason)

    def run_checked(self, task: MoverTask, told: t.Callable[[str], str] = lambda log: "") -> JobResult:
        """The same, where only exit code 0 will do.

        :raises Refused: it ended otherwise.
        """
        ended = self.run(task, told)
        if ended.exit_code != 0:
            why = mover_output.classify_failure(task.program, ended.exit_code, ended.log)
            if ended.kill_reason:
                text = f"{task.name}: {task.program} was ended by Kubernetes: {ended.kill_reason}"
                raise Refused("mover_killed", text, find_hint_for_error(text))
            raise self.build_error(why.code, f"{task.name}: {why.message}")
        return ended

    @contextlib.contextmanager
    def run_in_background(self, task: MoverTask, ready: str, seconds: float) -> t.Iterator[None]:
        """A task runs while this lasts, from when it has said ``ready``.

        :raises PcError: it may not be made, has ended, or does not say that within so many ``seconds``.
        """
        made = self._create_or_adopt_job(task)
        try:
            for _attempt in self.waiter.poll(0, seconds):
                seen = self._read_job_status(task)
                if seen.has_ended or ready in seen.log_tail:
                    break
                self.kube.wait_for_change("Pod", self.mover.namespace, seen.resource_version, POLL_SECONDS)
            if ready not in seen.log_tail:
                raise _build_stuck_pod_error(
                    task, seen.stuck_reason or seen.kill_reason or f"exit code {seen.exit_code}"
                )
            yield
        finally:
            with contextlib.suppress(PcError):
                self.kube.delete({**made, "kind": "Job"})

    def build_error(self, code: str, text: str) -> Refused:
        """A program's failure; where the storage takes no keys, with what is wrong in the Secret."""
        if code not in CREDENTIAL_ERROR_CODES:
            return Refused(code, text, find_hint_for_error(text))
        name = self.mover.secret_name
        try:
            live = self.kube.get("Secret", name, self.mover.namespace) or {}
        except PcError:  # few operators may read it
            hint = f"{get_hint(code)} See that no value in Secret {name} ends with a line end."
            return Refused(code, text, hint)
        keys = find_keys_with_trailing_newline(live.get("data") or {})
        if not keys:
            return Refused(code, text)
        said = f"{text}; in Secret {name} a line end is part of {', '.join(keys)}"
        anew = format_secret_patch_command(name, self.mover.namespace, keys)
        return Refused("secret_line_end", said, f"write the value anew, without it: ``{anew}``")

    def _create_or_adopt_job(self, task: MoverTask) -> Object:
        wanted = jobs.build_job(self.mover, task)
        while True:
            try:
                return self.kube.create(wanted)
            except Conflict:
                live = self.kube.get("Job", task.name, self.mover.namespace)
                if not self.adopt_existing_job:
                    raise
            if (
                live is not None
                and jobs.is_equivalent_job(live, wanted)
                and "deletionTimestamp" not in live["metadata"]
            ):
                return live
            self.delete_job_and_wait(task.name)

    def delete_job_and_wait(self, name: str) -> None:
        """Take a Job away, and be back when none of its pods mounts anything any more.

        :raises TimedOut: its pods do not go.
        """
        live = self.kube.get("Job", name, self.mover.namespace)
        if live is not None:
            self.kube.delete({**live, "kind": "Job"})

        for _attempt in self.waiter.poll(0):
            pods = self._list_job_pods(name)
            if not pods.items and self.kube.get("Job", name, self.mover.namespace) is None:
                return
            self.kube.wait_for_change("Pod", self.mover.namespace, pods.resource_version, POLL_SECONDS)
        raise TimedOut(f"pods of Job {name} do not go", "look after their node; then run again")

    def _list_job_pods(self, job: str, uid: str = "") -> ObjectList:
        """The pods that a Job has made, that of this UID or any of its name: its label can be on any pod."""
        labelled = f"batch.kubernetes.io/job-name={job}"
        found = self.kube.list_objects("Pod", self.mover.namespace, labelled)
        made = [pod for pod in found.items if _is_owned_by_job(pod, job, uid)]
        return ObjectList(made, found.resource_version)

    def _wait_for_job_end(self, task: MoverTask, told: t.Callable[[str], str], patience: float) -> JobStatus:
        """The last look at the run that counted. :param patience: for a pod that runs; one that does not yet
        has ours.
        """
        moved = time.monotonic()
        told_of = ""
        before: set[str] = set()  # what was so before is no progress
        pods: set[str] = set()
        while True:
            self.waiter.check()
            seen = self.waiter.retry(lambda: self._read_job_status(task))
            if seen.has_ended:
                return seen
            if seen.lingering_pod:  # its Job repeats the program once the pod is gone
                try:
                    self.kube.delete({**seen.lingering_pod, "kind": "Pod"})
                except Forbidden:
                    return seen

            pods.add(seen.pod_name)  # one that is taken away again and again does not get on either
            # What keeps it has other addresses and numbers each time, and is the same.
            state = (
                mover_output.build_progress_fingerprint(seen.log_tail)
                if seen.is_running
                else seen.stuck_reason.partition(":")[0]
            )
            now = f"{min(len(pods), BACKOFF_LIMIT)} {state}"
            if now not in before:
                before.add(now)
                moved = time.monotonic()

            wrong = mover_output.find_retried_error(seen.log_tail)
            text = f"restic repeats what fails: {wrong.message}" if wrong else told(seen.log_tail)
            news = text
            if seen.stuck_reason and time.monotonic() - moved > REPORT_STUCK_AFTER_SECONDS:
                text, news = f"its pod does not run: {seen.stuck_reason}", state
            if news and news != told_of:
                told_of = news
                self.log(f"{task.name}: {text}")

            hopeless = not task.pvc and wrong is not None and get_rule(wrong.code).never_retry
            if hopeless or time.monotonic() - moved > self._choose_stall_timeout(seen, patience):
                raise self._build_stall_error(task, seen, time.monotonic() - moved)
            self.kube.wait_for_change("Pod", self.mover.namespace, seen.resource_version, POLL_SECONDS)

    def _choose_stall_timeout(self, seen: JobStatus, running: float) -> float:
        """How many seconds it may stand where it is."""
        if seen.is_running:
            return running
        return min(self.waiter.timeout_seconds, choose_pending_timeout(seen.stuck_reason))

    def _read_job_status(self, task: MoverTask) -> JobStatus:
        """Its newest pod, and what the program in it says: a sidecar that was put beside it may run on."""
        job = self.kube.get("Job", task.name, self.mover.namespace)
        if job is None:
            raise Refused("mover_killed", f"{task.name}: its Job was deleted by somebody")

        pods = self._list_job_pods(task.name, job["metadata"]["uid"])
        newest = max(pods.items, key=lambda pod: pod["metadata"]["creationTimestamp"], default={})
        name = newest.get("metadata", {}).get("name", "")
        phase = newest.get("status", {}).get("phase")
        words = (
            self._read_pod_log(name, task.program, LOG_TAIL_LINES) if phase in ("Running", "Failed") else ""
        )
        code = get_exit_code(newest, task.program)
        taken = describe_abnormal_termination(newest, task.program)
        if code == 1 and names.is_pvc_terminating(
            newest
        ):  # restic may exit with 1 on SIGTERM, and its log may be gone
            taken = taken or "its pod was deleted"

        ended = get_true_conditions(job)
        succeeded = phase == "Succeeded" or code == 0  # a second or two before the Job says so
        if "Complete" in ended or succeeded:
            return JobStatus(name, pods.resource_version, True, 0)

        over = phase == "Failed" or code is not None
        why = mover_output.classify_failure(task.program, code, words)
        is_evicted = jobs.DISRUPTION_CONDITION in get_true_conditions(newest)
        has_failed_for_good = (
            code in jobs.FATAL_EXIT_CODES or mover_output.is_permanent_failure(why)
        ) and not is_evicted
        final = over and (has_failed_for_good or taken.startswith((OOM_KILLED, *START_FAILURE_REASONS)))
        if "Failed" in ended or final:
            return JobStatus(name, pods.resource_version, True, code, kill_reason=taken)

        stuck = self._explain_pending_pod(newest, task.program) if newest else self._explain_missing_pod(job)
        running = phase == "Running" and not over
        held = None
        if over and phase == "Running" and not names.is_pvc_terminating(newest):
            held = newest
        return JobStatus(name, pods.resource_version, False, code, running, words, stuck, held, taken)

    def _build_stall_error(self, task: MoverTask, seen: JobStatus, stood: float) -> PcError:
        keeping = (
            ()
            if seen.is_running
            else (seen.stuck_reason or seen.kill_reason, self._explain_unbound_pvc(task.pvc))
        )
        stuck = "; ".join(filter(None, keeping))
        if stuck:
            return _build_stuck_pod_error(task, stuck)

        why = mover_output.find_retried_error(seen.log_tail) or mover_output.classify_failure(
            task.program, 1, seen.log_tail
        )
        code = why.code
        if task.program == "restic" and not task.pvc and not mover_output.is_permanent_failure(why):
            code = "repository_unreachable"

        last = mover_output.find_last_message(seen.log_tail) or "it says nothing"
        text = f"{task.name} has not moved for {stood:.0f} s; last: {last}"
        if code != "mover_failed":
            return self.build_error(code, text)
        return TimedOut(text, "see whether the repository answers; then run again")

    def _explain_missing_pod(self, job: Object) -> str:
        """Why a Job has no pod, in the controller's words where it has said any."""
        if job["spec"].get("suspend"):
            return "its Job is suspended, as Kueue does with one that names no queue"
        if said := find_pod_creation_error(
            list_object_events(self.kube, self.mover.namespace, job["metadata"]["uid"])
        ):
            return f"{FAILED_CREATE_REASON}: {said}"
        return "it does not exist"

    def _explain_pending_pod(self, pod: Object, program: str) -> str:
        """What keeps its pod from running; empty while nothing does."""
        waits = pod.get("status", {}).get("phase") == "Pending"
        events = list_object_events(self.kube, self.mover.namespace, pod["metadata"]["uid"]) if waits else []
        return explain_pending_pod(pod, program, events)

    def _explain_unbound_pvc(self, claim: str) -> str:
        """Why a claim has no volume, in the provisioner's words; empty where it has one, or that cannot be
        learned.
        """
        if not claim:
            return ""

        with contextlib.suppress(PcError):
            live = self.kube.get("PersistentVolumeClaim", claim, self.mover.namespace)
            if live is not None and live.get("status", {}).get("phase") != "Bound":
                uid = live["metadata"]["uid"]
                events = list_object_events(self.kube, self.mover.namespace, uid)
                return f"claim {claim} has no volume: {format_relevant_event(events, uid)}"
        return ""

    def _read_pod_log(self, pod: str, program: str, lines: int = 0) -> str:
        if not pod:
            return ""
        try:
            return self.kube.read_pod_log(self.mover.namespace, pod, program, lines)
        except (Unauthorized, Unreachable):
            raise
        except PcError:
            return ""  # it has not started, or is gone


def _build_stuck_pod_error(task: MoverTask, why: str) -> Refused:
    text = f"{task.name}: its pod does not run: {why}"
    return Refused("mover_stuck", text, find_hint_for_error(text))


def _is_owned_by_job(pod: Object, job: str, uid: str) -> bool:
    for owner in pod["metadata"].get("ownerReferences") or []:
        if owner.get("controller") and (owner["kind"], owner["name"]) == ("Job", job):
            return uid in ("", owner["uid"])
    return False


def find_keys_with_trailing_newline(data: t.Mapping[str, str]) -> list[str]:
    """Keys of a Secret whose value ends with a line end, as ``echo VALUE | base64`` leaves one."""
    found = []
    for key, value in sorted(data.items()):
        with contextlib.suppress(ValueError):
            if base64.b64decode(value).endswith((b"\n", b"\r")):
                found.append(key)
    return found
