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
from . import jobs, output
from .jobs import RETRIES, Mover, Task
from .waiting import NOT_MADE, kept, patience_with, way_out

LOOK_SECONDS = 1.0
TAIL = 5
QUIET = 10.0  # seconds after which it is told what keeps a pod from running
# Codes of a storage that takes no keys, or of a password that opens nothing.
BY_SECRET = ("repository_forbidden", "repository_password")


class Ended(t.NamedTuple):
    """How a program ended: its exit code (None: its pods were taken away), and all that it said."""

    code: int | None
    log: str
    seconds: float
    taken: str = ""  # why Kubernetes has ended it, where it was not the program's own end


class Seen(t.NamedTuple):
    """One look at a task."""

    pod: str  # the name of the newest
    version: str  # from which pods may change
    ended: bool = False
    code: int | None = None
    running: bool = False
    words: str = ""  # the newest lines of its log
    stuck: str = ""  # why it does not run
    held: Object | None = None  # its pod, which others keep alive although the program has ended
    taken: str = ""  # as above


@dataclass(frozen=True)
class Runner:
    """Runs tasks one after the other.

    The waiter's timeout is how long a task may go without progress.
    """

    kube: Kube
    mover: Mover
    say: t.Callable[[str], None]
    waiter: Waiter
    adopt: bool = False  # go on with the same Job of a run that was killed; another of its name goes first

    def run(self, task: Task, told: t.Callable[[str], str] = lambda log: "", patience: float = 0) -> Ended:
        """The end of it, good or bad.

        :param told: the line to say of the newest lines of its log, when it changes. :param patience: where
            it is to have less.
        :raises TimedOut: it stood still for too long. :raises Refused: its pod cannot run, or its repository
            does not serve.
        """
        start = time.monotonic()
        made = self._begun(task)
        try:
            last = self._followed(
                task, told, min(patience or self.waiter.timeout_seconds, self.waiter.timeout_seconds)
            )
            if last.taken.startswith(START_FAILURE_REASONS):
                raise _stuck(task, last.taken)
            log = self.waiter.retry(lambda: self._log(last.pod, task.program))
        finally:
            with contextlib.suppress(PcError):
                self.kube.delete({**made, "kind": "Job"})

        return Ended(last.code, log, time.monotonic() - start, last.taken)

    def good(self, task: Task, told: t.Callable[[str], str] = lambda log: "") -> Ended:
        """The same, where only exit code 0 will do.

        :raises Refused: it ended otherwise.
        """
        ended = self.run(task, told)
        if ended.code != 0:
            why = output.failure(task.program, ended.code, ended.log)
            if ended.taken:
                text = f"{task.name}: {task.program} was ended by Kubernetes: {ended.taken}"
                raise Refused("mover_killed", text, way_out(text))
            raise self.refusal(why.code, f"{task.name}: {why.words}")
        return ended

    @contextlib.contextmanager
    def beside(self, task: Task, ready: str, seconds: float) -> t.Iterator[None]:
        """A task runs while this lasts, from when it has said ``ready``.

        :raises PcError: it may not be made, has ended, or does not say that within so many ``seconds``.
        """
        made = self._begun(task)
        try:
            for _attempt in self.waiter.poll(0, seconds):
                seen = self._look(task)
                if seen.ended or ready in seen.words:
                    break
                self.kube.wait_for_change("Pod", self.mover.namespace, seen.version, LOOK_SECONDS)
            if ready not in seen.words:
                raise _stuck(task, seen.stuck or seen.taken or f"exit code {seen.code}")
            yield
        finally:
            with contextlib.suppress(PcError):
                self.kube.delete({**made, "kind": "Job"})

    def refusal(self, code: str, text: str) -> Refused:
        """A program's failure; where the storage takes no keys, with what is wrong in the Secret."""
        if code not in BY_SECRET:
            return Refused(code, text, way_out(text))
        name = self.mover.secret
        try:
            live = self.kube.get("Secret", name, self.mover.namespace) or {}
        except PcError:  # few operators may read it
            hint = f"{get_hint(code)} See that no value in Secret {name} ends with a line end."
            return Refused(code, text, hint)
        keys = line_ends(live.get("data") or {})
        if not keys:
            return Refused(code, text)
        said = f"{text}; in Secret {name} a line end is part of {', '.join(keys)}"
        anew = format_secret_patch_command(name, self.mover.namespace, keys)
        return Refused("secret_line_end", said, f"write the value anew, without it: ``{anew}``")

    def _begun(self, task: Task) -> Object:
        wanted = jobs.job(self.mover, task)
        while True:
            try:
                return self.kube.create(wanted)
            except Conflict:
                live = self.kube.get("Job", task.name, self.mover.namespace)
                if not self.adopt:
                    raise
            if live is not None and jobs.same(live, wanted) and "deletionTimestamp" not in live["metadata"]:
                return live
            self.end(task.name)

    def end(self, name: str) -> None:
        """Take a Job away, and be back when none of its pods mounts anything any more.

        :raises TimedOut: its pods do not go.
        """
        live = self.kube.get("Job", name, self.mover.namespace)
        if live is not None:
            self.kube.delete({**live, "kind": "Job"})

        for _attempt in self.waiter.poll(0):
            pods = self._pods(name)
            if not pods.items and self.kube.get("Job", name, self.mover.namespace) is None:
                return
            self.kube.wait_for_change("Pod", self.mover.namespace, pods.resource_version, LOOK_SECONDS)
        raise TimedOut(f"pods of Job {name} do not go", "look after their node; then run again")

    def _pods(self, job: str, uid: str = "") -> ObjectList:
        """The pods that a Job has made, that of this UID or any of its name: its label can be on any pod."""
        labelled = f"batch.kubernetes.io/job-name={job}"
        found = self.kube.list_objects("Pod", self.mover.namespace, labelled)
        made = [pod for pod in found.items if _is_owned(pod, job, uid)]
        return ObjectList(made, found.resource_version)

    def _followed(self, task: Task, told: t.Callable[[str], str], patience: float) -> Seen:
        """The last look at the run that counted. :param patience: for a pod that runs; one that does not yet
        has ours.
        """
        moved = time.monotonic()
        told_of = ""
        before: set[str] = set()  # what was so before is no progress
        pods: set[str] = set()
        while True:
            self.waiter.check()
            seen = self.waiter.retry(lambda: self._look(task))
            if seen.ended:
                return seen
            if seen.held:  # its Job repeats the program once the pod is gone
                try:
                    self.kube.delete({**seen.held, "kind": "Pod"})
                except Forbidden:
                    return seen

            pods.add(seen.pod)  # one that is taken away again and again does not get on either
            # What keeps it has other addresses and numbers each time, and is the same.
            state = output.moving(seen.words) if seen.running else seen.stuck.partition(":")[0]
            now = f"{min(len(pods), RETRIES)} {state}"
            if now not in before:
                before.add(now)
                moved = time.monotonic()

            wrong = output.complaint(seen.words)
            text = f"restic repeats what fails: {wrong.words}" if wrong else told(seen.words)
            news = text
            if seen.stuck and time.monotonic() - moved > QUIET:
                text, news = f"its pod does not run: {seen.stuck}", state
            if news and news != told_of:
                told_of = news
                self.say(f"{task.name}: {text}")

            hopeless = not task.claim and wrong is not None and get_rule(wrong.code).never_retry
            if hopeless or time.monotonic() - moved > self._limit(seen, patience):
                raise self._late(task, seen, time.monotonic() - moved)
            self.kube.wait_for_change("Pod", self.mover.namespace, seen.version, LOOK_SECONDS)

    def _limit(self, seen: Seen, running: float) -> float:
        """How many seconds it may stand where it is."""
        if seen.running:
            return running
        return min(self.waiter.timeout_seconds, patience_with(seen.stuck))

    def _look(self, task: Task) -> Seen:
        """Its newest pod, and what the program in it says: a sidecar that was put beside it may run on."""
        job = self.kube.get("Job", task.name, self.mover.namespace)
        if job is None:
            raise Refused("mover_killed", f"{task.name}: its Job was deleted by somebody")

        pods = self._pods(task.name, job["metadata"]["uid"])
        newest = max(pods.items, key=lambda pod: pod["metadata"]["creationTimestamp"], default={})
        name = newest.get("metadata", {}).get("name", "")
        phase = newest.get("status", {}).get("phase")
        words = self._log(name, task.program, TAIL) if phase in ("Running", "Failed") else ""
        code = get_exit_code(newest, task.program)
        taken = describe_abnormal_termination(newest, task.program)
        if code == 1 and names.is_pvc_terminating(
            newest
        ):  # restic may exit with 1 on SIGTERM, and its log may be gone
            taken = taken or "its pod was deleted"

        ended = get_true_conditions(job)
        succeeded = phase == "Succeeded" or code == 0  # a second or two before the Job says so
        if "Complete" in ended or succeeded:
            return Seen(name, pods.resource_version, True, 0)

        over = phase == "Failed" or code is not None
        why = output.failure(task.program, code, words)
        is_evicted = jobs.DISRUPTED in get_true_conditions(newest)
        has_failed_for_good = (code in jobs.FINAL or output.final(why)) and not is_evicted
        final = over and (has_failed_for_good or taken.startswith((OOM_KILLED, *START_FAILURE_REASONS)))
        if "Failed" in ended or final:
            return Seen(name, pods.resource_version, True, code, taken=taken)

        stuck = self._kept(newest, task.program) if newest else self._not_made(job)
        running = phase == "Running" and not over
        held = None
        if over and phase == "Running" and not names.is_pvc_terminating(newest):
            held = newest
        return Seen(name, pods.resource_version, False, code, running, words, stuck, held, taken)

    def _late(self, task: Task, seen: Seen, stood: float) -> PcError:
        keeping = () if seen.running else (seen.stuck or seen.taken, self._unbound(task.claim))
        stuck = "; ".join(filter(None, keeping))
        if stuck:
            return _stuck(task, stuck)

        why = output.complaint(seen.words) or output.failure(task.program, 1, seen.words)
        code = why.code
        if task.program == "restic" and not task.claim and not output.final(why):
            code = "repository_unreachable"

        last = output.last_words(seen.words) or "it says nothing"
        text = f"{task.name} has not moved for {stood:.0f} s; last: {last}"
        if code != "mover_failed":
            return self.refusal(code, text)
        return TimedOut(text, "see whether the repository answers; then run again")

    def _not_made(self, job: Object) -> str:
        """Why a Job has no pod, in the controller's words where it has said any."""
        if job["spec"].get("suspend"):
            return "its Job is suspended, as Kueue does with one that names no queue"
        if said := find_pod_creation_error(
            list_object_events(self.kube, self.mover.namespace, job["metadata"]["uid"])
        ):
            return f"{NOT_MADE}: {said}"
        return "it does not exist"

    def _kept(self, pod: Object, program: str) -> str:
        """What keeps its pod from running; empty while nothing does."""
        waits = pod.get("status", {}).get("phase") == "Pending"
        events = list_object_events(self.kube, self.mover.namespace, pod["metadata"]["uid"]) if waits else []
        return kept(pod, program, events)

    def _unbound(self, claim: str) -> str:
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

    def _log(self, pod: str, program: str, lines: int = 0) -> str:
        if not pod:
            return ""
        try:
            return self.kube.read_pod_log(self.mover.namespace, pod, program, lines)
        except (Unauthorized, Unreachable):
            raise
        except PcError:
            return ""  # it has not started, or is gone


def _stuck(task: Task, why: str) -> Refused:
    text = f"{task.name}: its pod does not run: {why}"
    return Refused("mover_stuck", text, way_out(text))


def _is_owned(pod: Object, job: str, uid: str) -> bool:
    for owner in pod["metadata"].get("ownerReferences") or []:
        if owner.get("controller") and (owner["kind"], owner["name"]) == ("Job", job):
            return uid in ("", owner["uid"])
    return False


def line_ends(data: t.Mapping[str, str]) -> list[str]:
    """Keys of a Secret whose value ends with a line end, as ``echo VALUE | base64`` leaves one."""
    found = []
    for key, value in sorted(data.items()):
        with contextlib.suppress(ValueError):
            if base64.b64decode(value).endswith((b"\n", b"\r")):
                found.append(key)
    return found
