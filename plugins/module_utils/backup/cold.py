# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cold copy: its member stops for it, and has to be back while the others' log still has all that it lacks,
where a server's snapshots would not bring it.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass, field

from ..aliases import Object
from ..cluster.content import (
    WriteRate,
    check_write_rate,
    get_leader_log_indexes,
    has_incomplete_snapshots,
    measure_write_rate,
)
from ..copies.commit_index import LogIndexByGroup
from ..errors import Conflict, Refused, TimedOut, Unreachable
from ..k8s.client import Kube, require_statefulset
from ..k8s.objects import get_desired_ordinals
from ..k8s.statefulset_patch import patch_without_restart
from ..operation import downtime_estimates
from ..server.profiles import RaftSnapshotBehavior
from ..untrusted import parse_non_negative_int
from ..wait import Waiter
from .plan import COLD_REPLICAS_ANNOTATION
from .source_member import ObservationWithHealth, RaftMonitor

MIN_COPY_SECONDS = 10.0  # that a volume is read for at the least: two Jobs, one after the other
CHECK_INTERVAL_SECONDS = 1.0
POLL_SECONDS = 0.5  # between two looks, at raft or at a pod that goes
HIGH_WRITE_RATE_HINT = (
    "``pc_backup_source=snapshot`` stops nobody; else slow the writers, or take a quieter hour"
)


@dataclass
class LogWindowMonitor:
    """Watches what is written while a member is away."""

    raft_monitor: RaftMonitor
    write_rate: WriteRate = field(default_factory=WriteRate)
    log_ends_at_stop: LogIndexByGroup = field(default_factory=dict)  # where the logs ended when it went
    _restart_seconds: float = 0.0  # from the end of the copy until it follows again
    _next_check_at: float = 0.0  # when to look again

    @property
    def _raft_snapshot_settings(self) -> RaftSnapshotBehavior:
        return self.raft_monitor.observer.profile.raft_snapshots

    def _update_write_rate(self, look: ObservationWithHealth) -> ObservationWithHealth:
        self.write_rate = measure_write_rate(self.write_rate, *look)
        return look

    def check_before_stop(self, ordinal: int) -> list[Refused]:
        """Why it may not go now: the shortest copy would take too long.

        :raises TimedOut: nobody tells how fast is written.
        """
        if not has_incomplete_snapshots(self._raft_snapshot_settings):
            return []

        for _attempt in self.raft_monitor.waiter.poll(POLL_SECONDS):
            seen, verdict = self._update_write_rate(self.raft_monitor.wait_for_stable_raft())
            if self.write_rate.entries_per_second:
                break
        else:
            raise TimedOut("how fast is written could not be measured", "see what ``status`` says")
        self.log_ends_at_stop = get_leader_log_indexes(seen, verdict)
        expected = downtime_estimates.estimate_restart_downtime_ms(
            self.raft_monitor.observer.profile.restart_downtime_ms, [m.pod for m in seen.members]
        )
        self._restart_seconds = downtime_estimates.compute_downtime_limits(expected).max_seconds
        reason = check_write_rate(
            self.write_rate, self._raft_snapshot_settings, ordinal, MIN_COPY_SECONDS + self._restart_seconds
        )
        return [Refused(reason.code, reason.message, HIGH_WRITE_RATE_HINT)] if reason else []

    def check_log_window(self) -> None:
        """Ask it again and again while the member is away.

        :raises Refused: it has to come back now.
        """
        if (
            not has_incomplete_snapshots(self._raft_snapshot_settings)
            or time.monotonic() < self._next_check_at
        ):
            return
        seen, verdict = self._update_write_rate(self.raft_monitor.observe())
        self._next_check_at = time.monotonic() + CHECK_INTERVAL_SECONDS

        written = max_entries_written(self.log_ends_at_stop, get_leader_log_indexes(seen, verdict))
        coming = max(self.write_rate.entries_per_second, default=0.0) * self._restart_seconds
        if written + coming >= self._raft_snapshot_settings.lag_threshold_entries:
            text = (
                f"the copy was given up, so that its member is back in time: {written} entries were written"
                f" meanwhile, and the log keeps {self._raft_snapshot_settings.lag_threshold_entries}"
            )
            raise Refused("log_window", text, HIGH_WRITE_RATE_HINT)


def max_entries_written(then: LogIndexByGroup, now: LogIndexByGroup) -> int:
    """Entries of the group that has got most of them; one without a leader now has got none."""
    grown = [end - then[name] for name, end in now.items() if name in then]
    return max(grown, default=0)


@dataclass(frozen=True)
class ColdCopyScaler:
    """Sends the highest member away and brings it back: a StatefulSet can do without no other."""

    kube: Kube
    namespace: str
    name: str
    log: t.Callable[[str], None]
    waiter: Waiter

    def has_stopped_member(self) -> bool:
        """Has a run before this one sent a member away and not brought it back?"""
        live = self.kube.get("StatefulSet", self.name, self.namespace) or {}
        return COLD_REPLICAS_ANNOTATION in live.get("metadata", {}).get("annotations", {})

    def stop_last_member(self, live: Object) -> None:
        """One member fewer, exactly as the set was looked at; back when its pod is gone and its volume is
        free.

        :raises Conflict: the set was changed meanwhile. :raises Refused: others would restart with it.
        """
        replicas = live["spec"]["replicas"]
        version = live["metadata"]["resourceVersion"]
        notes = {"resourceVersion": version, "annotations": {COLD_REPLICAS_ANNOTATION: str(replicas)}}
        patch = {"metadata": notes, "spec": {"replicas": replicas - 1}}
        patch_without_restart(self.kube, live, patch)

        pod = f"{self.name}-{get_desired_ordinals(live)[-1]}"
        self.log(f"{pod}: stops for a cold copy; the others keep the quorum")
        self._wait_for_pod_deletion(pod)

    def _wait_for_pod_deletion(self, pod: str) -> None:
        """Wait until it is."""
        for _attempt in self.waiter.poll(0):
            found = self.waiter.retry(lambda: self.kube.get("Pod", pod, self.namespace))
            if found is None:
                return
            version = found["metadata"]["resourceVersion"]
            self.kube.wait_for_change("Pod", self.namespace, version, POLL_SECONDS, pod)

        text = f"pod {pod} has not stopped within {self.waiter.timeout_seconds:.0f} s"
        raise TimedOut(text, "look after its node; the next run brings the member back")

    def restart_stopped_member(self) -> bool:
        """As many members as before, if nobody has chosen another number meanwhile; True if one was away."""
        end = time.monotonic() + self.waiter.timeout_seconds
        while True:
            live = self.waiter.without_check().retry(
                lambda: require_statefulset(self.kube, self.namespace, self.name)
            )
            meta = live["metadata"]
            note = meta.get("annotations", {}).get(COLD_REPLICAS_ANNOTATION)
            if note is None:
                return False

            replicas = parse_non_negative_int(note)  # what nobody can read is no number of ours
            ours = replicas is not None and live["spec"]["replicas"] == replicas - 1
            patch: Object = {
                "metadata": {
                    "resourceVersion": meta["resourceVersion"],
                    "annotations": {COLD_REPLICAS_ANNOTATION: None},
                }
            }
            if ours:
                patch["spec"] = {"replicas": replicas}
            try:
                self.kube.merge_patch("StatefulSet", self.namespace, self.name, patch)
            except (Conflict, Unreachable):  # no reason to leave a member away
                if time.monotonic() > end:
                    raise
                time.sleep(POLL_SECONDS)
                continue
            if ours:
                self.log(f"{self.name}: {replicas} members again")
            return ours
