# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies a copy of a member's volume: hashes its files, and runs an isolated server on it."""

from __future__ import annotations

import contextlib
import copy
import time
import typing as t
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

from ..base.aliases import Log, Object
from ..base.errors import InvalidObject, PcError, Refused, end_sentence
from ..base.run_guard import cleaning_up, raise_if_run_must_stop, sleep
from ..base.wait import Waiter, describe_wait, wait_scope
from ..cluster import names, views
from ..cluster.health.server_exit import explain_exit_by_log
from ..cluster.model import Member
from ..cluster.names import COPY_OF_LABEL, POD_INDEX_LABEL, find_data_pvc_template
from ..cluster.nodes import spread
from ..cluster.observe import Observer
from ..engine.pods.helper_pods import StartTimeout, poll_pods
from ..engine.pods.pending_pods import choose_pending_timeout, explain_pending_pod
from ..k8s.api_server_peers import add_current_sources, find_api_server_policy_peers
from ..k8s.client import Kube, check_configmaps_and_secrets_exist
from ..k8s.lookups import list_api_server_cidrs_if_allowed, list_object_events
from ..k8s.namespace_limits import is_quota_error
from ..k8s.objects import DISABLED_DNS_SETTINGS, get_exit_code
from ..k8s.pod_diagnosis import describe_abnormal_termination, is_crash
from ..k8s.pod_references import find_configmap_and_secret_references
from ..records.volumes import HashedFile
from ..render.pod_specs import disable_mesh_injection
from ..server.calls import read_member_records
from ..server.command import remove_duties
from ..server.content import RecordLists
from ..server.duties import LOG_HOLD, MEMBER_DUTIES
from ..server.metrics import RaftGroupView
from . import isolation, jobs, mover_output
from .job_runner import JobRunner

T = t.TypeVar("T")
# How a block-level copy fails if it is missing unsynced writes: its log ends early, or a file is empty.
UNSYNCED_DISK_CODES = ("copy_short", "copy_does_not_open")


def retry_after_disk_sync(create_copy: Callable[[int], T], flush_delay_seconds: int, log: Log) -> T:
    """Call ``create_copy`` and return its result. Retry once if the snapshot was missing committed writes.

    The server can acknowledge a write before the write is on disk. The retry allows time for such writes to
    be flushed before the snapshot is taken.

    :param create_copy: takes a snapshot. Its argument is the seconds to allow for flushing, which is 0 on the
        first attempt.
    :param flush_delay_seconds: how long the flush may take; 0 if a second snapshot would be no better.
    """
    try:
        return create_copy(0)
    except Refused as error:
        if error.reason not in UNSYNCED_DISK_CODES or not flush_delay_seconds:
            raise
        log(f"retrying the copy, because the server's unsynced writes were not on disk yet: {error}")
    return create_copy(flush_delay_seconds)


@contextlib.contextmanager
def keep_disk_synced(
    runner: JobRunner, name: str, source: Member, flush_delay_seconds: float
) -> Iterator[None]:
    """Run a Job that keeps flushing a running member's writes to disk until the context exits.

    If the Job cannot run, wait for the kernel to flush the writes instead. Waiting is less reliable. RobustMQ
    0.4 creates a new file every 100 log entries, and needs that file in order to start. Under steady writes,
    one such file is therefore always missing from the disk.

    :param flush_delay_seconds: how long Linux takes to flush writes by itself; 0 disables the sync.
    """
    flushed_at = time.monotonic() + flush_delay_seconds
    with contextlib.ExitStack() as stack:
        try:
            if flush_delay_seconds and source.pvc and source.pod:
                task = jobs.build_disk_sync_task(
                    name,
                    source.pvc.name,
                    source.pod.node,
                    round(flush_delay_seconds + runner.waiter.timeout_seconds),
                )
                stack.enter_context(runner.run_in_background(task, jobs.SYNC_READY_LINE, flush_delay_seconds))
        except PcError as exc:
            raise_if_run_must_stop()
            runner.log(
                f"cannot sync the disk before copying the volume; waiting up to {flush_delay_seconds:.0f} s"
                f" for the kernel to flush the member's data: {exc}"
            )
            runner.waiter.sleep(
                flushed_at - time.monotonic(),
                "Waiting for the kernel to flush the member's data to disk before copying it.",
            )
        yield


def list_files_with_hashes(
    runner: JobRunner, job_name: str, pvc_name: str, affinity: Object | None = None
) -> tuple[HashedFile, ...]:
    """Return every file on a PVC with its hash.

    :raises Refused: a file could not be read, or the list is truncated.
    """
    task = jobs.build_file_hashing_task(job_name, pvc_name)._replace(affinity=affinity)
    return read_file_list(job_name, runner.run_or_raise(task).log, needs_hashes=True)


def list_files_in_use(runner: JobRunner, job_name: str, pvc_name: str, node: str) -> tuple[HashedFile, ...]:
    """Return the files of a running server with their sizes, but without hashes."""
    task = jobs.build_file_listing_task(job_name, pvc_name)._replace(node=node)
    return read_file_list(job_name, runner.run_or_raise(task).log, needs_hashes=False)


def read_file_list(job_name: str, log: str, needs_hashes: bool) -> tuple[HashedFile, ...]:
    """Return the files in the log of a listing task.

    :raises Refused: a file could not be read, or the list is truncated.
    """
    files = mover_output.parse_file_list(log, needs_hashes)
    if files is not None:
        return files

    read_error = mover_output.find_file_read_error(log)
    if read_error:
        raise Refused("backup_incomplete", f"Job {job_name} could not read a file: {read_error}")
    raise Refused(
        "listing_incomplete",
        f"Cannot verify the volume's files: the file list in the log of Job {job_name} is truncated.",
    )


PROBE_AND_LIFECYCLE_KEYS = ("livenessProbe", "readinessProbe", "startupProbe", "lifecycle")


def build_verification_pod(
    statefulset: Object, ordinal: int, pvc_name: str, name: str, labels: Mapping[str, str]
) -> Object:
    """Return an isolated pod that runs member ``ordinal`` of the StatefulSet on another PVC.

    The pod has a member's host name and data, so it would act as that member if it reached the cluster. It
    therefore has no DNS, and none of the labels that the Services and the StatefulSet select.
    """
    spec = isolation.strip_sidecars(statefulset["spec"]["template"]["spec"])
    data_template_name = find_data_pvc_template(statefulset)
    volumes = [volume for volume in spec["volumes"] if volume["name"] != data_template_name]
    volumes += isolation.build_placeholder_volumes(statefulset, data_template_name)
    spec["volumes"] = [
        *volumes,
        {"name": data_template_name, "persistentVolumeClaim": {"claimName": pvc_name}},
    ]
    spec |= {
        "hostname": f"{statefulset['metadata']['name']}-{ordinal}",
        "restartPolicy": "Never",
        "terminationGracePeriodSeconds": 1,
        **copy.deepcopy(DISABLED_DNS_SETTINGS),
    }

    for container in spec["containers"]:
        # Other duties would wait for a permit or a leader. The checks of the copy report what is missing.
        remove_duties(container, set(MEMBER_DUTIES) - {LOG_HOLD})
        for key in PROBE_AND_LIFECYCLE_KEYS:
            container.pop(key, None)
    for key in (spread.SPREAD_CONSTRAINTS_KEY, "hostNetwork", "hostAliases", "subdomain"):
        spec.pop(key, None)
    # If a member's node is gone, its new volume is provisioned on the node where this pod runs.
    spec["affinity"] = spread.build_preferred_anti_affinity(statefulset["spec"]["selector"])

    metadata = {
        "name": name,
        "namespace": statefulset["metadata"]["namespace"],
        "labels": {**labels, POD_INDEX_LABEL: str(ordinal), COPY_OF_LABEL: statefulset["metadata"]["name"]},
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": disable_mesh_injection(metadata),
        "spec": spec,
    }


def move_to_background(pod: Object, affinity: Object) -> None:
    """Make a verification pod yield the CPU to the servers, and replace its affinity unless that is empty."""
    spec = pod["spec"]
    spec["affinity"] = affinity or spec["affinity"]
    isolation.lower_cpu_requests(spec)


POLL_SECONDS = 0.5
# How long to wait for capacity for the extra pod. A copy that cannot be verified is only a warning.
MAX_PENDING_SECONDS = 120.0
EXIT_LOG_LINES = 50  # a stack trace can follow the error
QUOTA_WAIT_SECONDS = 20.0  # a ResourceQuota counts a deleted PVC or a finished pod a little longer


class _ServerCrashed(Exception):
    """A signal has ended the test server. That is no evidence of a bad copy."""


class CopyContents(t.NamedTuple):
    """What a test server found in the copy of a volume."""

    raft: dict[str, RaftGroupView]
    records: RecordLists | str  # or why the records are unknown; empty if they were not read


@wait_scope()
def create_object_when_quota_allows(kube: Kube, obj: Object, timeout_seconds: float) -> Object:
    """Create an object and return it. While a ResourceQuota rejects it, retry until the timeout."""
    deadline = time.monotonic() + timeout_seconds
    while True:
        try:
            return kube.create(obj)
        except PcError as error:
            if not is_quota_error(error) or time.monotonic() >= deadline:
                raise
        describe_wait(f"A ResourceQuota does not allow the new {obj['kind']} yet.")
        sleep(POLL_SECONDS)


def read_api_server_peers(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Return the ingress peers through which the members' NetworkPolicy admits the API server.

    The API server's current addresses are included even if that policy is out of date. Return an empty list
    if the members have no NetworkPolicy.
    """
    members_policy = kube.get("NetworkPolicy", name, namespace)
    if members_policy is None:
        return []
    sources = list_api_server_cidrs_if_allowed(kube) or ()
    return find_api_server_policy_peers(add_current_sources(members_policy, sources), sources)


@dataclass(frozen=True)
class VolumeCopyVerifier:
    """Verifies copies of one cluster's volumes by running an isolated server on them."""

    observer: Observer
    labels: Mapping[str, str]
    waiter: Waiter
    waits_for_pod_deletion: bool = True  # needed if another pod mounts the PVC next
    # None runs the test server as a member would run. Any other value is passed to ``move_to_background``.
    background_affinity: Object | None = None

    def inspect_copy(
        self,
        statefulset: Object,
        ordinal: int,
        pvc_name: str,
        pod_name: str,
        groups: Mapping[str, t.Any],
        session_cutoff: int | None = None,
    ) -> CopyContents | str:
        """Start an isolated test server on a volume copy, and return what the server finds there.

        If the server's pod cannot run, or the server crashes twice, return a message that says why.

        :param groups: the cluster's raft groups, in the format of the backup manifest.
        :param session_cutoff: skip the sessions that expire by this Unix time. None reads no records.
        :raises Refused: the server exited or did not respond.
        """
        kube = self.observer.kube
        pod_manifest = build_verification_pod(statefulset, ordinal, pvc_name, pod_name, self.labels)
        if self.background_affinity is not None:
            move_to_background(pod_manifest, self.background_affinity)
        missing_references = check_configmaps_and_secrets_exist(
            kube, self.observer.namespace, find_configmap_and_secret_references(pod_manifest)
        )
        if missing_references:
            return str(missing_references[0])
        isolation_risk = isolation.explain_why_isolation_would_fail(groups)
        if isolation_risk:
            return isolation_risk
        try:
            self.apply_network_policy()
        except InvalidObject as exc:  # an admission policy
            return f"Cannot apply the NetworkPolicy that isolates the verification pod: {exc}"
        try:
            return self._read_copy(pod_manifest, session_cutoff)
        except _ServerCrashed:
            self._wait_for_pod_deletion(pod_name)
        try:
            return self._read_copy(pod_manifest, session_cutoff)
        except _ServerCrashed as crash:
            return f"The test server crashed twice. In pod {pod_name}, it {crash}."

    def _read_copy(self, pod_manifest: Object, session_cutoff: int | None) -> CopyContents | str:
        kube, pod_name = self.observer.kube, pod_manifest["metadata"]["name"]
        pod = create_object_when_quota_allows(kube, pod_manifest, QUOTA_WAIT_SECONDS)
        try:
            raft_status = self._wait_for_raft_status(pod_name)
            if isinstance(raft_status, str):
                return raft_status
            if session_cutoff is None:
                return CopyContents(raft_status, "")
            namespace, profile = self.observer.namespace, self.observer.profile
            records = read_member_records(kube, namespace, pod_name, profile, "", session_cutoff)
            return CopyContents(raft_status, records)
        finally:
            with cleaning_up():
                kube.delete({**pod, "kind": "Pod"})
                if self.waits_for_pod_deletion:
                    self._wait_for_pod_deletion(pod_name)

    def apply_network_policy(self, dry_run: bool = False) -> None:
        """Apply the NetworkPolicy that isolates verification pods. Call this before creating such a pod.

        :raises Forbidden: the user is not allowed to apply the policy.
        """
        kube, namespace, name = self.observer.kube, self.observer.namespace, self.observer.name
        policy = isolation.build_network_policy(namespace, name, read_api_server_peers(kube, namespace, name))
        kube.apply(policy, dry_run, force=True)

    def _wait_for_raft_status(self, pod_name: str) -> dict[str, RaftGroupView] | str:
        kube = self.observer.kube
        namespace = self.observer.namespace
        start_timeout = StartTimeout(kube)
        last_error = "the pod has not started"
        attempts = self.waiter.poll(0)
        for found in poll_pods(
            kube, namespace, attempts, pod_name, watch_seconds=POLL_SECONDS, retry=self.waiter.retry
        ):
            if not found:
                raise Refused("mover_killed", f"Pod {pod_name} was deleted by another user or controller.")

            pod = found[0]
            view = views.parse_pod(pod, self.observer.profile.container_name)
            if view.container_running:
                raft_status, failure = self.observer.read_raft_status(pod_name)
                if raft_status:
                    return raft_status
                last_error = failure.detail or failure.reason
            container_name = self.observer.profile.find_container(pod["spec"])["name"]
            # A killed pod is not evidence of a bad copy.
            if kill_reason := describe_abnormal_termination(pod, container_name):
                return end_sentence(f"Kubernetes killed pod {pod_name}: {kill_reason}")
            exit_code = get_exit_code(pod, container_name)
            if view.phase in ("Failed", "Succeeded") or exit_code is not None:
                log_tail = kube.read_pod_log(namespace, pod_name, container_name, EXIT_LOG_LINES)
                ending = explain_exit_by_log(exit_code, log_tail, quotes_any_line=not is_crash(exit_code))
                if is_crash(exit_code):
                    raise _ServerCrashed(ending)
                text = f"The test server {ending} when it was started on the volume copy."
                raise Refused("copy_does_not_open", text)

            stuck_reason = "" if view.container_running else explain_pending_pod(pod, container_name, [])
            max_pending_seconds = min(choose_pending_timeout(stuck_reason), MAX_PENDING_SECONDS)
            if stuck_reason and start_timeout.has_expired(pod, max_pending_seconds):
                break
            describe_wait(f"The test server in pod {pod_name} has not answered yet: {last_error}")

        if not view.container_running:
            events = list_object_events(kube, namespace, pod["metadata"]["uid"])
            return explain_pending_pod(pod, container_name, events) or "The pod has not started."
        text = f"The test server is running on the volume copy but does not respond: {last_error}"
        raise Refused("copy_does_not_open", end_sentence(text) + self._describe_blocked_proxy(pod_name))

    def _describe_blocked_proxy(self, pod_name: str) -> str:
        """Return a sentence to append if a NetworkPolicy may hide the pod; otherwise an empty string."""
        observer = self.observer
        problem = observer.kube.pod_router.routes.list_unreachable_pods(observer.namespace).get(pod_name)
        if not problem:
            return ""
        return (
            f" NetworkPolicy {names.get_network_policy_name_for_copies(observer.name)} may block the API"
            f" server's pod proxy, and a port-forward could not be used instead: {problem}."
        )

    def _wait_for_pod_deletion(self, pod_name: str) -> None:
        """Wait until the pod is gone, which frees its volume."""
        kube = self.observer.kube
        for _attempt in self.waiter.poll(POLL_SECONDS):
            describe_wait(f"Pod {pod_name} has not terminated yet.")
            if kube.get("Pod", pod_name, self.observer.namespace) is None:
                return
