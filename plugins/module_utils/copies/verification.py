# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings a volume's content to another claim, and opens it under a member of its own."""

from __future__ import annotations

import contextlib
import copy
import time
import typing as t
from dataclasses import dataclass

from ..aliases import Log, Object
from ..cluster import views
from ..cluster.model import Member
from ..cluster.names import COPY_OF_LABEL, POD_INDEX_LABEL, find_data_pvc_template
from ..cluster.observe import Observer
from ..errors import Forbidden, InvalidObject, PcError, Refused
from ..k8s.api_server_peers import find_api_server_peers
from ..k8s.client import Kube, check_references_exist
from ..k8s.lookups import list_api_server_cidrs_if_allowed, list_object_events
from ..k8s.namespace_limits import is_quota_error
from ..k8s.objects import DISABLED_DNS_SETTINGS, get_exit_code
from ..k8s.pod_diagnosis import describe_abnormal_termination
from ..k8s.pod_references import find_config_references
from ..nodes import spread
from ..redact import MAX_EXCERPT_LENGTH, MAX_LINE_LENGTH, format_safe_excerpt
from ..server.metrics import RaftGroupView
from ..wait import Waiter
from . import isolation, jobs, mover_output
from .job_runner import JobRunner
from .mover_output import HashedFile
from .pending_pods import choose_pending_timeout, explain_pending_pod

T = t.TypeVar("T")
# What becomes of a copy of blocks that lacks what was not synced: its log ends early, or a file is empty.
UNSYNCED_DISK_CODES = ("copy_short", "copy_does_not_open")


def retry_after_disk_sync(make: t.Callable[[int], T], unwritten: int, say: Log) -> T:
    """What ``make`` makes of a snapshot; of one that lacks what was committed, once more, when the disk has
    what the server had acknowledged and not synced.

    :param make: told for how many seconds the disk is to have had what must be in the snapshot.
    :param unwritten: so many it may take; 0: another snapshot would lack the same.
    """
    try:
        return make(0)
    except Refused as short:
        if short.reason not in UNSYNCED_DISK_CODES or not unwritten:
            raise
        say(f"{short}; once more: the disk lacks what the server has not synced")
    return make(unwritten)


@contextlib.contextmanager
def keep_disk_synced(runner: JobRunner, name: str, source: Member, settling: float) -> t.Iterator[None]:
    """While this lasts, the disk of a member that serves has what it has written.

    To wait is only the second best: RobustMQ 0.4 makes a file each 100 entries without which it does not
    start, so that under steady writes there always is one that the disk lacks.

    :param settling: seconds after which Linux has written it by itself; 0: nothing is done.
    """
    written = time.monotonic() + settling
    with contextlib.ExitStack() as stack:
        try:
            if settling and source.pvc and source.pod:
                task = jobs.build_disk_sync_task(
                    name, source.pvc.name, source.pod.node, round(settling + runner.waiter.timeout_seconds)
                )
                stack.enter_context(runner.run_in_background(task, jobs.SYNC_READY_LINE, settling))
        except PcError as exc:
            runner.waiter.check()
            runner.log(f"waits up to {settling:.0f} s for the disk, which cannot be synced: {exc}")
            runner.waiter.sleep(written - time.monotonic())
        yield


def list_files_with_hashes(
    runner: JobRunner, name: str, claim_name: str, node: str = ""
) -> tuple[HashedFile, ...]:
    """Every file of a volume with its hash.

    :raises Refused: the list is not whole.
    """
    ended = runner.run_checked(jobs.build_hash_task(name, claim_name, node))
    files = mover_output.parse_file_list(ended.log)
    if files is not None:
        return files

    unread = mover_output.find_read_error(ended.log)
    if unread:
        raise Refused("backup_incomplete", f"{name}: a file could not be read: {unread}")
    raise Refused("listing_incomplete", f"{name}: the list of files was cut off")


PROBE_AND_LIFECYCLE_KEYS = ("livenessProbe", "readinessProbe", "startupProbe", "lifecycle")


def build_verification_pod(
    sts: Object, ordinal: int, pvc_name: str, name: str, labels: t.Mapping[str, str]
) -> Object:
    """A pod like member ``ordinal`` of the set, on another claim, out of everybody's reach.

    It has a member's name and a member's data. Were it to reach the members, it would be one more of them: so
    it knows no DNS, and it carries none of the labels that services and the StatefulSet select by.
    """
    spec = isolation.strip_sidecars(sts["spec"]["template"]["spec"])
    template = find_data_pvc_template(sts)
    volumes = [v for v in spec["volumes"] if v["name"] != template]
    volumes += isolation.build_placeholder_volumes(sts, template)
    spec["volumes"] = [*volumes, {"name": template, "persistentVolumeClaim": {"claimName": pvc_name}}]
    spec |= {
        "hostname": f"{sts['metadata']['name']}-{ordinal}",
        "restartPolicy": "Never",
        "terminationGracePeriodSeconds": 1,
        **copy.deepcopy(DISABLED_DNS_SETTINGS),
    }

    for each in spec["containers"]:
        for probe in PROBE_AND_LIFECYCLE_KEYS:
            each.pop(probe, None)
    for gone in (spread.SPREAD_CONSTRAINTS_KEY, "hostNetwork", "hostAliases", "subdomain"):
        spec.pop(gone, None)
    # A member whose node is gone gets its volume where this one is made.
    spec["affinity"] = spread.build_preferred_anti_affinity(sts["spec"]["selector"])

    meta = {
        "name": name,
        "namespace": sts["metadata"]["namespace"],
        "labels": {**labels, POD_INDEX_LABEL: str(ordinal), COPY_OF_LABEL: sts["metadata"]["name"]},
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": isolation.disable_mesh_injection(meta),
        "spec": spec,
    }


POLL_SECONDS = 0.5
MAX_PENDING_SECONDS = 120.0  # for one more member: a copy that nobody can open is a concern, and no failure


def create_within_quota(kube: Kube, obj: Object, seconds: float, waiter: Waiter) -> Object:
    """Create an object and return it. While a ResourceQuota rejects it, try again for this long."""
    deadline = time.monotonic() + seconds
    while True:
        waiter.check()
        try:
            return kube.create(obj)
        except PcError as error:
            if not is_quota_error(error) or time.monotonic() >= deadline:
                raise
        time.sleep(POLL_SECONDS)


def read_api_server_peers(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Where the API server comes from when it asks the members, as their network policy says."""
    own = kube.get("NetworkPolicy", name, namespace)
    return find_api_server_peers(own, list_api_server_cidrs_if_allowed(kube) or ()) if own else []


@dataclass(frozen=True)
class CopyVerifier:
    """Opens copies of one cluster's members."""

    observer: Observer
    labels: t.Mapping[str, str]
    waiter: Waiter
    waits_for_pod_deletion: bool = True  # wait until the pod is gone: somebody else needs its claim
    quota_wait_seconds: float = 0.0  # how long to wait for a ResourceQuota to allow the pod

    def run_server_on_copy(
        self,
        sts: Object,
        ordinal: int,
        claim: str,
        name: str,
        groups: t.Mapping[str, t.Any],
        while_open: t.Callable[[str], None] = lambda pod: None,
    ) -> dict[str, RaftGroupView] | str:
        """What the server says of every raft group in the copy; words, where its pod could not be run here.

        :param groups: of the cluster, as a manifest tells them.
        :param while_open: asks the pod for more, once it has answered.
        :raises Refused: the server ended on it, or said nothing.
        """
        kube = self.observer.kube
        wanted = build_verification_pod(sts, ordinal, claim, name, self.labels)
        waited = check_references_exist(kube, self.observer.namespace, find_config_references(wanted))
        if waited:
            return str(waited[0])
        doubt = isolation.explain_isolation_risk(groups)
        if doubt:
            return doubt
        try:
            self.apply_network_policy()
        except (Forbidden, InvalidObject) as exc:  # an account's rights, or a policy of the cluster
            return f"it may not be kept apart from others: {exc}"
        made = create_within_quota(kube, wanted, self.quota_wait_seconds, self.waiter)
        try:
            said = self._wait_for_raft_status(name)
            if not isinstance(said, str):
                while_open(name)
            return said
        finally:
            kube.delete({**made, "kind": "Pod"})
            if self.waits_for_pod_deletion:
                self._wait_for_pod_deletion(name)

    def apply_network_policy(self, dry_run: bool = False) -> None:
        """Have the policy that keeps copies to themselves, before there is one.

        :raises Forbidden: it may not be made.
        """
        kube, namespace, name = self.observer.kube, self.observer.namespace, self.observer.name
        policy = isolation.build_network_policy(namespace, name, read_api_server_peers(kube, namespace, name))
        kube.apply(policy, dry_run, force=True)

    def _wait_for_raft_status(self, name: str) -> dict[str, RaftGroupView] | str:
        kube = self.observer.kube
        namespace = self.observer.namespace
        start = time.monotonic()
        why = "it has not started"
        while True:
            self.waiter.check()
            found = self.waiter.retry(lambda: kube.get("Pod", name, namespace))
            if found is None:
                raise Refused("mover_killed", f"pod {name} was deleted by somebody")

            view = views.parse_pod(found, self.observer.profile.container_name)
            if view.container_running:
                said, failed = self.observer.read_raft_status(name)
                if said:
                    return said
                why = failed.detail or failed.reason
            member = views.find_server_container(found["spec"], self.observer.profile.container_name)["name"]
            if taken := describe_abnormal_termination(found, member):  # that says nothing of the copy
                return f"its pod was ended by Kubernetes: {taken}"
            if view.phase in ("Failed", "Succeeded") or get_exit_code(found, member) is not None:
                words = (
                    format_safe_excerpt(kube.read_pod_log(namespace, name, member, 5), MAX_LINE_LENGTH)
                    or "it said nothing"
                )
                text = f"the server ended on the copy: {words[-MAX_EXCERPT_LENGTH:]}"
                raise Refused("copy_does_not_open", text)

            stuck = "" if view.container_running else explain_pending_pod(found, member, [])
            waited = time.monotonic() - start
            if stuck and waited > min(choose_pending_timeout(stuck), MAX_PENDING_SECONDS):
                return self._explain_pod_not_started(found, member)
            if waited > self.waiter.timeout_seconds:
                if not view.container_running:
                    return self._explain_pod_not_started(found, member)
                text = f"the server runs on the copy and does not answer: {why}"
                raise Refused("copy_does_not_open", text)
            kube.wait_for_change("Pod", namespace, found["metadata"]["resourceVersion"], POLL_SECONDS, name)

    def _explain_pod_not_started(self, pod: Object, member: str) -> str:
        """Why it does not start."""
        events = list_object_events(self.observer.kube, self.observer.namespace, pod["metadata"]["uid"])
        return explain_pending_pod(pod, member, events) or "it has not started"

    def _wait_for_pod_deletion(self, name: str) -> None:
        """Its volume is free once it is."""
        kube = self.observer.kube
        for _attempt in self.waiter.without_check().poll(POLL_SECONDS):
            if kube.get("Pod", name, self.observer.namespace) is None:
                return
