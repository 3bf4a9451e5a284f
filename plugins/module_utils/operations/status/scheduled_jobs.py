# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warns about schedules that are suspended, overdue or outdated, or whose Jobs fail or cannot start."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence

from ...base.aliases import Object
from ...base.errors import PcError, end_sentence
from ...base.redact import format_safe_excerpt
from ...base.timestamps import parse_timestamp
from ...base.version import COLLECTION_VERSION
from ...cluster import schedule_names
from ...cluster.model import Reason
from ...k8s.client import Kube
from ...k8s.objects import get_container_status, get_owner_uids, get_true_condition_types
from ...k8s.pod_diagnosis import describe_abnormal_termination, diagnose_pod
from ..schedule import command, cron

MAX_CAUSE_LENGTH = 700
OVERDUE_SECONDS = 120
CAUSE_BY_EXIT_CODE = {
    command.EXIT_NO_ANSIBLE: "the image does not contain ansible-playbook",
    command.EXIT_COLLECTION_CHANGED: "a ConfigMap with a part of the collection was changed or deleted",
}


def check_scheduled_jobs(kube: Kube, namespace: str, name: str) -> list[Reason]:
    """Return a warning for each schedule that does not work; none if the Jobs cannot be listed."""
    selector = schedule_names.build_label_selector(namespace, name)
    try:
        cronjobs = kube.list_objects("CronJob", namespace, selector).items
        if not cronjobs:
            return []
        jobs = kube.list_objects("Job", namespace, selector).items
        pods = kube.list_objects("Pod", namespace, selector).items
        events = kube.list_objects("Event", namespace, field_selector="type=Warning").items
    except PcError:
        return []
    stopped = [reason for cronjob in cronjobs for reason in check_schedule_runs(cronjob, kube.now())]
    return find_failed_schedules(cronjobs, jobs, pods, events) + stopped + find_outdated_schedules(cronjobs)


def find_outdated_schedules(cronjobs: Sequence[Object]) -> list[Reason]:
    """Return a warning for each CronJob whose Jobs run an older release of the collection than this one."""
    warnings = []
    for metadata in (cronjob["metadata"] for cronjob in cronjobs):
        version = _parse_version(
            (metadata.get("annotations") or {}).get(schedule_names.VERSION_ANNOTATION, "")
        )
        if version >= _parse_version(COLLECTION_VERSION):
            continue
        source = (
            f"runs release {'.'.join(map(str, version))} of the collection"
            if version
            else "comes from an earlier release, and runs the collection that its image contains"
        )
        text = f"CronJob {metadata['name']} {source}. This run uses release {COLLECTION_VERSION}."
        warnings.append(Reason("schedule_outdated", text))
    return warnings


def _parse_version(text: str) -> tuple[int, ...]:
    """Return the three numbers of a release; an empty tuple if the text is not a version."""
    match = re.match(r"(\d{1,9})\.(\d{1,9})\.(\d{1,9})", text)
    return tuple(map(int, match.groups())) if match else ()


def check_schedule_runs(cronjob: Object, now: float) -> list[Reason]:
    """Return a warning if the CronJob is suspended, never runs, or did not start a Job that was due."""
    metadata, spec, status = cronjob["metadata"], cronjob["spec"], cronjob.get("status", {})
    subject = f"CronJob {metadata['name']}"
    if spec.get("suspend"):
        name, namespace = metadata["name"], metadata["namespace"]
        patch = json.dumps({"spec": {"suspend": False}})
        hint = f"To resume the schedule, run ``kubectl patch cronjob {name} -n {namespace} -p '{patch}'``."
        return [Reason("schedule_stopped", f"{subject} is suspended, so it starts no Job.", hint=hint)]

    # A run that fell before the last edit, or into an earlier Job, was not due.
    times = [metadata["creationTimestamp"], status.get("lastScheduleTime")]
    times += [entry.get("time") for entry in metadata.get("managedFields") or ()]
    since = max(parse_timestamp(each) or 0 for each in times)
    due = cron.list_run_times(spec["schedule"], spec.get("timeZone", ""), since, 1)
    if due == []:
        return [
            Reason(
                "schedule_stopped",
                f"{subject} never runs, because its cron schedule names a date that does not exist.",
            )
        ]
    if due and not status.get("active") and now - due[0].timestamp() > OVERDUE_SECONDS:
        return [
            Reason("schedule_stopped", f"{subject} is overdue: no Job was started at {due[0].isoformat()}.")
        ]
    return []


def find_failed_schedules(
    cronjobs: Sequence[Object],
    jobs: Sequence[Object],
    pods: Sequence[Object],
    events: Sequence[Object],
) -> list[Reason]:
    """Return a warning for each CronJob whose newest Job cannot start or whose last finished Job failed."""
    warnings = []
    for cronjob in cronjobs:
        own_jobs = [job for job in jobs if cronjob["metadata"]["uid"] in get_owner_uids(job)]
        own_jobs.sort(key=lambda job: job["metadata"]["creationTimestamp"], reverse=True)
        if problem := _describe_problem(cronjob, own_jobs, pods, events):
            text = f"CronJob {cronjob['metadata']['name']}: {problem}"
            warnings.append(
                Reason("schedule_failed", end_sentence(format_safe_excerpt(text, MAX_CAUSE_LENGTH)))
            )
    return warnings


def _describe_problem(
    cronjob: Object, newest_first: Sequence[Object], pods: Sequence[Object], events: Sequence[Object]
) -> str:
    """Return what is wrong with a schedule, or an empty string."""
    last_created = newest_first[0]["metadata"]["creationTimestamp"] if newest_first else ""
    if rejection := _find_creation_error(cronjob, events, last_created):
        return f"no Job can be created: {rejection}"
    for job in newest_first:
        name, conditions = job["metadata"]["name"], get_true_condition_types(job)
        own_pods = [pod for pod in pods if job["metadata"]["uid"] in get_owner_uids(pod)]
        pod = max(own_pods, key=lambda pod: pod["metadata"]["creationTimestamp"], default=None)
        if conditions & {"Complete", "SuccessCriteriaMet"}:
            return ""
        if conditions & {"Failed", "FailureTarget"}:
            return f"Job {name} failed: {_explain_failure(job, pod, events)}"
        cause = _find_creation_error(job, events) if pod is None else _explain_start_failure(pod)
        if cause:
            return f"Job {name} cannot start: {cause}"
    return ""


def _explain_start_failure(pod: Object) -> str:
    """Return why a pod cannot start, or an empty string if the pod runs or may still start by itself."""
    code, message = diagnose_pod(pod, get_container_status(pod, schedule_names.CONTAINER), is_ready=False)
    if code == "pod_image":
        return f"the image cannot be pulled: {message}"
    return message if code else ""


def _explain_failure(job: Object, pod: Object | None, events: Sequence[Object]) -> str:
    conditions = job["status"]["conditions"]
    if any(condition.get("reason") == "DeadlineExceeded" for condition in conditions):
        # Kubernetes deletes the pod at the deadline, so only Events can show why the pod did not start.
        name = job["metadata"]["name"]
        related = [
            event for event in events if name in (_get_subject(event), _get_subject(event).rpartition("-")[0])
        ]
        cause = f"it exceeded its deadline of {job['spec'].get('activeDeadlineSeconds')} s"
        return f"{cause}. Last warning: {max(related, key=_get_time).get('message')}" if related else cause
    if pod is None:
        return f"{conditions[-1].get('message') or 'no message'}. Its pod no longer exists"
    terminated = get_container_status(pod, schedule_names.CONTAINER).get("state", {}).get("terminated") or {}
    message = " ".join(str(terminated.get("message") or "").split()).removeprefix("Result: ")
    if not message.startswith("FAILED"):  # the end of the log, because the playbook printed no summary
        message = format_safe_excerpt(message, len(message) + 1)[-MAX_CAUSE_LENGTH // 2 :]
    return (
        CAUSE_BY_EXIT_CODE.get(terminated.get("exitCode", 0))
        or describe_abnormal_termination(pod, schedule_names.CONTAINER)
        or message
        or f"exit code {terminated.get('exitCode', 'unknown')}"
    )


def _find_creation_error(owner: Object, events: Sequence[Object], after: str = "") -> str:
    """Return why a CronJob or Job could not create its Job or pod, or an empty string."""
    failures = [
        event
        for event in events
        if event.get("reason") == "FailedCreate"
        and event.get("involvedObject", {}).get("uid") == owner["metadata"]["uid"]
        and _get_time(event) > after
    ]
    return str(max(failures, key=_get_time).get("message") or "") if failures else ""


def _get_subject(event: Object) -> str:
    return str(event.get("involvedObject", {}).get("name") or "")


def _get_time(event: Object) -> str:
    return str(event.get("lastTimestamp") or event["metadata"]["creationTimestamp"])
