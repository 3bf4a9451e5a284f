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
from .member import Fencing, Look
from .plan import COLD

COPY_SECONDS = 10.0  # that a volume is read for at the least: two Jobs, one after the other
CHECK_SECONDS = 1.0
PAUSE_SECONDS = 0.5  # between two looks, at raft or at a pod that goes
WAY_OUT = "``pc_backup_source=snapshot`` stops nobody; else slow the writers, or take a quieter hour"


@dataclass
class Absence:
    """Watches what is written while a member is away."""

    raft: Fencing
    pace: WriteRate = field(default_factory=WriteRate)
    since: LogIndexByGroup = field(default_factory=dict)  # where the logs ended when it went
    _return_seconds: float = 0.0  # from the end of the copy until it follows again
    _next: float = 0.0  # when to look again

    @property
    def _snapshots(self) -> RaftSnapshotBehavior:
        return self.raft.observer.profile.raft_snapshots

    def _measured(self, look: Look) -> Look:
        self.pace = measure_write_rate(self.pace, *look)
        return look

    def refusals(self, ordinal: int) -> list[Refused]:
        """Why it may not go now: the shortest copy would take too long.

        :raises TimedOut: nobody tells how fast is written.
        """
        if not has_incomplete_snapshots(self._snapshots):
            return []

        for _attempt in self.raft.waiter.poll(PAUSE_SECONDS):
            seen, verdict = self._measured(self.raft.calm())
            if self.pace.entries_per_second:
                break
        else:
            raise TimedOut("how fast is written could not be measured", "see what ``status`` says")
        self.since = get_leader_log_indexes(seen, verdict)
        expected = downtime_estimates.estimate_restart_downtime_ms(
            self.raft.observer.profile.restart_downtime_ms, [m.pod for m in seen.members]
        )
        self._return_seconds = downtime_estimates.compute_downtime_limits(expected).max_seconds
        reason = check_write_rate(self.pace, self._snapshots, ordinal, COPY_SECONDS + self._return_seconds)
        return [Refused(reason.code, reason.message, WAY_OUT)] if reason else []

    def check(self) -> None:
        """Ask it again and again while the member is away.

        :raises Refused: it has to come back now.
        """
        if not has_incomplete_snapshots(self._snapshots) or time.monotonic() < self._next:
            return
        seen, verdict = self._measured(self.raft.look())
        self._next = time.monotonic() + CHECK_SECONDS

        written = most_written(self.since, get_leader_log_indexes(seen, verdict))
        coming = max(self.pace.entries_per_second, default=0.0) * self._return_seconds
        if written + coming >= self._snapshots.lag_threshold_entries:
            text = (
                f"the copy was given up, so that its member is back in time: {written} entries were written"
                f" meanwhile, and the log keeps {self._snapshots.lag_threshold_entries}"
            )
            raise Refused("log_window", text, WAY_OUT)


def most_written(then: LogIndexByGroup, now: LogIndexByGroup) -> int:
    """Entries of the group that has got most of them; one without a leader now has got none."""
    grown = [end - then[name] for name, end in now.items() if name in then]
    return max(grown, default=0)


@dataclass(frozen=True)
class Cold:
    """Sends the highest member away and brings it back: a StatefulSet can do without no other."""

    kube: Kube
    namespace: str
    name: str
    say: t.Callable[[str], None]
    waiter: Waiter

    def away(self) -> bool:
        """Has a run before this one sent a member away and not brought it back?"""
        live = self.kube.get("StatefulSet", self.name, self.namespace) or {}
        return COLD in live.get("metadata", {}).get("annotations", {})

    def send(self, live: Object) -> None:
        """One member fewer, exactly as the set was looked at; back when its pod is gone and its volume is
        free.

        :raises Conflict: the set was changed meanwhile. :raises Refused: others would restart with it.
        """
        replicas = live["spec"]["replicas"]
        version = live["metadata"]["resourceVersion"]
        notes = {"resourceVersion": version, "annotations": {COLD: str(replicas)}}
        patch = {"metadata": notes, "spec": {"replicas": replicas - 1}}
        patch_without_restart(self.kube, live, patch)

        pod = f"{self.name}-{get_desired_ordinals(live)[-1]}"
        self.say(f"{pod}: stops for a cold copy; the others keep the quorum")
        self._gone(pod)

    def _gone(self, pod: str) -> None:
        """Wait until it is."""
        for _attempt in self.waiter.poll(0):
            found = self.waiter.retry(lambda: self.kube.get("Pod", pod, self.namespace))
            if found is None:
                return
            version = found["metadata"]["resourceVersion"]
            self.kube.wait_for_change("Pod", self.namespace, version, PAUSE_SECONDS, pod)

        text = f"pod {pod} has not stopped within {self.waiter.timeout_seconds:.0f} s"
        raise TimedOut(text, "look after its node; the next run brings the member back")

    def bring(self) -> bool:
        """As many members as before, if nobody has chosen another number meanwhile; True if one was away."""
        end = time.monotonic() + self.waiter.timeout_seconds
        while True:
            live = self.waiter.without_check().retry(
                lambda: require_statefulset(self.kube, self.namespace, self.name)
            )
            meta = live["metadata"]
            note = meta.get("annotations", {}).get(COLD)
            if note is None:
                return False

            replicas = parse_non_negative_int(note)  # what nobody can read is no number of ours
            ours = replicas is not None and live["spec"]["replicas"] == replicas - 1
            patch: Object = {
                "metadata": {"resourceVersion": meta["resourceVersion"], "annotations": {COLD: None}}
            }
            if ours:
                patch["spec"] = {"replicas": replicas}
            try:
                self.kube.merge_patch("StatefulSet", self.namespace, self.name, patch)
            except (Conflict, Unreachable):  # no reason to leave a member away
                if time.monotonic() > end:
                    raise
                time.sleep(PAUSE_SECONDS)
                continue
            if ours:
                self.say(f"{self.name}: {replicas} members again")
            return ours
