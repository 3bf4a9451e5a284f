# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops a member for a cold copy of its volume, and restarts the member in time.

On servers whose raft snapshots omit records, the member must restart while the other members' logs still
contain every entry that it missed.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from ...base.aliases import Object
from ...base.errors import Conflict, PcError, Refused, TimedOut, Unreachable, end_sentence
from ...base.reasons import get_rule
from ...base.run_guard import cleaning_up
from ...base.untrusted import parse_non_negative_int
from ...base.wait import Waiter, describe_wait, wait_scope
from ...cluster.health.content import (
    WriteRate,
    check_write_rate,
    get_leader_log_indexes,
    has_incomplete_snapshots,
    measure_write_rate,
    would_fall_behind_log_retention,
)
from ...cluster.health.held_logs import describe_for_plan
from ...cluster.history import get_update_partition
from ...cluster.model import Observation
from ...cluster.names import COLD_REPLICAS_ANNOTATION, COLD_STRATEGY_ANNOTATION, is_terminating
from ...copies.commit_index import LogIndexByGroup
from ...engine.context import ModuleContext
from ...engine.locking.lock import block_evictions
from ...engine.restarts import downtime_estimates
from ...engine.restarts.restart_costs import read_replay_ms
from ...k8s.client import Kube, require_statefulset
from ...k8s.objects import get_annotations, get_desired_ordinals
from ...k8s.statefulset_patch import patch_without_restart
from .source_member import ObservationWithHealth, RaftMonitor

MIN_COPY_SECONDS = 10.0  # the shortest possible copy: two Jobs that run one after the other
CHECK_INTERVAL_SECONDS = 1.0
POLL_SECONDS = 0.5  # between two observations of raft or of a terminating pod
NO_LOG_HOLD_HINT = (
    "On RobustMQ 0.4, turn on the log hold: run ``robustmq.placement_center.deploy`` with ``pc_log_hold`` set"
    " to true. If the storage has snapshots, set ``pc_backup_source`` to snapshot, which stops no member."
    " Otherwise back up at a quieter time."
)


@dataclass
class StoppedMemberLagMonitor:
    """Checks that a member stopped for a cold copy can still catch up from the raft log when it restarts.

    The log keeps a limited number of entries, and the stopped member must not miss more than that number.
    """

    raft_monitor: RaftMonitor
    write_rate: WriteRate = field(default_factory=WriteRate)
    log_ends_at_stop: LogIndexByGroup = field(default_factory=dict)  # measured just before the stop
    _restart_seconds: float = 0.0  # from the end of the copy until the member is a follower again
    _next_check_at: float = 0.0  # a time.monotonic() value

    @property
    def _has_incomplete_snapshots(self) -> bool:
        return has_incomplete_snapshots(self.raft_monitor.observer.profile.raft_snapshots)

    def _update_write_rate(self, state: ObservationWithHealth) -> ObservationWithHealth:
        self.write_rate = measure_write_rate(self.write_rate, *state)
        return state

    def check_write_rate_before_stop(self, ordinal: int) -> list[Refused]:
        """Check that the write rate is low enough to stop a member for the shortest possible copy.

        Return a failed precondition if the member would miss more entries than the raft log keeps, or else an
        empty list.

        :raises TimedOut: the write rate could not be measured.
        """
        if not self._has_incomplete_snapshots:
            return []

        for _attempt in self.raft_monitor.waiter.poll(POLL_SECONDS):
            describe_wait("The cluster's write rate is still being measured.")
            observation, health = self._update_write_rate(self.raft_monitor.wait_for_stable_raft())
            if self.write_rate.entries_per_second:
                break
        else:
            raise TimedOut(
                "Timed out measuring the cluster's write rate.",
                "Run the ``status`` playbook to check the cluster.",
            )
        self.log_ends_at_stop = get_leader_log_indexes(observation, health)
        observer = self.raft_monitor.observer
        replay_ms = read_replay_ms(observer.kube, observer.namespace, observation, observer.profile)
        expected_downtime = downtime_estimates.estimate_restart_downtime_ms(
            observer.profile.restart_downtime_ms + replay_ms,
            [member.pod for member in observation.members],
        )
        self._restart_seconds = downtime_estimates.compute_max_downtime_seconds(expected_downtime)
        reason = check_write_rate(
            self.write_rate, observation.snapshot_behavior, ordinal, MIN_COPY_SECONDS + self._restart_seconds
        )
        return [_build_write_rate_error(reason.message, observation)] if reason else []

    def abort_if_member_lags_too_far(self) -> None:
        """Abort the copy if the stopped member must restart now to be able to catch up from the raft log.

        Call this repeatedly during the copy, because a log hold can end at any time.

        :raises Refused: the member would otherwise miss more entries than the raft log keeps.
        """
        if not self._has_incomplete_snapshots or time.monotonic() < self._next_check_at:
            return
        observation, health = self._update_write_rate(self.raft_monitor.observe())
        self._next_check_at = time.monotonic() + CHECK_INTERVAL_SECONDS
        if would_fall_behind_log_retention(
            observation, health, self.write_rate, self.log_ends_at_stop, self._restart_seconds
        ):
            written = compute_max_log_growth(
                self.log_ends_at_stop, get_leader_log_indexes(observation, health)
            )
            text = (
                "Aborted the cold copy (a backup of a stopped member), because the raft log cannot keep more"
                f" entries for that member. {written} entries were written while the member was stopped."
                f" Without the log hold, the log keeps {observation.snapshot_behavior.lag_threshold_entries}."
            )
            raise _build_write_rate_error(text, observation)


def _build_write_rate_error(text: str, observation: Observation) -> Refused:
    """Return the error for a log that is too short, with the state of the log hold as its cause."""
    if observation.sts and observation.sts.has_log_hold:
        hint = "Give every member's volume more than 10% of free space, or back up at a quieter time."
        return Refused("log_window", " ".join([text, *describe_for_plan(observation)]), hint)
    return Refused("log_window", text, NO_LOG_HOLD_HINT)


def compute_max_log_growth(earlier: LogIndexByGroup, current: LogIndexByGroup) -> int:
    """Return the largest number of log entries that any raft group has written between two readings.

    A group without a current leader is ignored.
    """
    growth = [end - earlier[group] for group, end in current.items() if group in earlier]
    return max(growth, default=0)


@contextlib.contextmanager
def block_evictions_until_healthy(ctx: ModuleContext, raft_monitor: RaftMonitor) -> Iterator[None]:
    """Block evictions during a ``with`` block that stops a member, and until the member has rejoined.

    The PodDisruptionBudget would allow an eviction while the StatefulSet is scaled down. It would also
    allow one once the restarted member is Ready, which can be before the leader reaches that member.

    :raises TimedOut: the block succeeded, but the cluster did not become healthy.
    """
    with block_evictions(ctx):
        try:
            yield
        except PcError as error:
            if get_rule(error.reason).control_lost:
                raise
            try:
                raft_monitor.wait_until_healthy()
            except Refused as damage:
                raise Refused(error.reason, f"{end_sentence(str(error))} {damage}", damage.hint) from error
            except PcError:
                pass  # the user needs the first error
            raise
        raft_monitor.wait_until_healthy()


@dataclass(frozen=True)
class ColdBackupScaler:
    """Stops one member by scaling the StatefulSet down, so that its volume can be copied (a cold copy).

    The StatefulSet is scaled back up afterwards. Scaling can only stop the member with the highest ordinal.
    """

    kube: Kube
    namespace: str
    name: str
    log: Callable[[str], None]
    waiter: Waiter

    def has_stopped_member(self) -> bool:
        """Return whether an earlier run stopped a member for a cold copy and did not restart it."""
        statefulset = self.kube.get("StatefulSet", self.name, self.namespace) or {}
        return COLD_REPLICAS_ANNOTATION in statefulset.get("metadata", {}).get("annotations", {})

    def stop_last_member(self, statefulset: Object, keeps_old_revision: bool = False) -> None:
        """Scale the StatefulSet down by one, and wait until the pod is deleted and its volume is free.

        :param keeps_old_revision: replace the strategy OnDelete with a partition above all members, until the
            member has a pod again. One write does both, so a killed run cannot upgrade the member either.
        :raises Conflict: the StatefulSet has changed since it was read.
        :raises Refused: the patch would also restart other members.
        """
        replicas = statefulset["spec"]["replicas"]
        resource_version = statefulset["metadata"]["resourceVersion"]
        metadata = {
            "resourceVersion": resource_version,
            "annotations": {COLD_REPLICAS_ANNOTATION: str(replicas)},
        }
        patch: Object = {"metadata": metadata, "spec": {"replicas": replicas - 1}}
        if keeps_old_revision:
            revision = statefulset["status"]["updateRevision"]
            patch["metadata"]["annotations"][COLD_STRATEGY_ANNOTATION] = revision
            strategy = {"type": "RollingUpdate", "rollingUpdate": {"partition": replicas}}
            patch["spec"]["updateStrategy"] = strategy
        patch_without_restart(self.kube, statefulset, patch)

        pod_name = f"{self.name}-{get_desired_ordinals(statefulset)[-1]}"
        self.log(f"stopping pod {pod_name} for a cold copy; the other members keep the quorum")
        self._wait_for_pod_deletion(pod_name)

    def _wait_for_pod_deletion(self, pod_name: str) -> None:
        """Block until the pod no longer exists.

        :raises TimedOut: the pod still exists when the step timeout expires.
        """
        for _attempt in self.waiter.poll(0):
            describe_wait(f"Pod {pod_name} has not terminated yet.")
            pod = self.waiter.retry(lambda: self.kube.get("Pod", pod_name, self.namespace))
            if pod is None:
                return
            resource_version = pod["metadata"]["resourceVersion"]
            self.kube.wait_for_change("Pod", self.namespace, resource_version, POLL_SECONDS, pod_name)

        text = f"Pod {pod_name} did not terminate within {self.waiter.timeout_seconds:.0f} s."
        raise TimedOut(text, "Check the pod's node. The next backup run restarts the stopped member.")

    @wait_scope()
    @cleaning_up()
    def restart_stopped_member(self) -> bool:
        """Scale the StatefulSet back up after a cold copy, and return whether the replica count was changed.

        An annotation on the StatefulSet stores the original replica count. If another client has set a
        different replica count in the meantime, that count stays and only the annotation is removed.
        """
        has_scaled_up = False
        failure: PcError = TimedOut(
            f"StatefulSet {self.name} did not create the stopped member's pod after the cold copy.",
            "Check the StatefulSet's Events, and run the ``backup`` playbook again.",
        )
        for _attempt in self.waiter.poll(POLL_SECONDS):
            describe_wait(f"StatefulSet {self.name} has not started the stopped member yet.")
            statefulset = self.waiter.retry(lambda: require_statefulset(self.kube, self.namespace, self.name))
            if COLD_REPLICAS_ANNOTATION not in get_annotations(statefulset):
                return has_scaled_up
            patch = build_restart_patch(statefulset, self._has_last_pod(statefulset))
            if patch is None:
                continue
            try:
                self.kube.merge_patch("StatefulSet", self.namespace, self.name, patch)
            except (Conflict, Unreachable) as error:  # retry, so that the member does not stay stopped
                failure = error
                continue
            if replicas := patch["spec"].get("replicas"):
                has_scaled_up = True
                self.log(f"scaled StatefulSet {self.name} back to {replicas} replicas after the cold copy")
            if patch["metadata"]["annotations"]:
                return has_scaled_up
        raise failure

    def _has_last_pod(self, statefulset: Object) -> bool:
        """Return whether the highest ordinal has a pod that stays. Only a replaced strategy needs to know."""
        ordinals = get_desired_ordinals(statefulset)
        if COLD_STRATEGY_ANNOTATION not in get_annotations(statefulset) or not ordinals:
            return False
        pod = self.waiter.retry(lambda: self.kube.get("Pod", f"{self.name}-{ordinals[-1]}", self.namespace))
        is_observed = statefulset["status"]["observedGeneration"] == statefulset["metadata"]["generation"]
        return is_observed and pod is not None and not is_terminating(pod)


def build_restart_patch(statefulset: Object, has_last_pod: bool) -> Object | None:
    """Return the next patch that undoes ``stop_last_member``; None while the member's pod must be awaited.

    Only the last patch removes the annotations. What another client has changed meanwhile is kept.
    """
    annotations, spec = get_annotations(statefulset), statefulset["spec"]
    status = statefulset.get("status", {})
    # None: this collection did not write the value
    replicas = parse_non_negative_int(annotations[COLD_REPLICAS_ANNOTATION])
    metadata = {
        "resourceVersion": statefulset["metadata"]["resourceVersion"],
        "annotations": dict.fromkeys((COLD_REPLICAS_ANNOTATION, COLD_STRATEGY_ANNOTATION)),
    }
    is_scaled_down = replicas is not None and spec["replicas"] == replicas - 1
    has_replaced_strategy = (
        replicas is not None
        and COLD_STRATEGY_ANNOTATION in annotations
        and annotations[COLD_STRATEGY_ANNOTATION] == status["updateRevision"] != status["currentRevision"]
        and get_update_partition(statefulset) == replicas
    )
    if is_scaled_down:
        if has_replaced_strategy:
            metadata["annotations"] = {}
        return {"metadata": metadata, "spec": {"replicas": replicas}}
    if not has_replaced_strategy:
        return {"metadata": metadata, "spec": {}}
    if not has_last_pod:
        return None
    return {"metadata": metadata, "spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": None}}}
