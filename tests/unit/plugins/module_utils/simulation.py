# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulates the StatefulSet controller and raft groups, second by second, for tests of rolling updates.

The controller follows the OrderedReady policy:

- It creates and updates nothing while a pod is not Ready, so it never replaces a broken outdated pod.
- It updates pods from the highest ordinal down to the partition.
- A pod that it recreates gets the current revision below the partition, and the update revision otherwise.
- With the OnDelete strategy, a recreated pod always gets the update revision.

The raft groups follow these rules:

- An election starts when the leader has been down for the election timeout and a majority is running.
- A leader that returns before the timeout stays the leader, in the same term.
- Members apply the log at a limited rate.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Node,
    Observation,
    Pod,
    Reason,
    StatefulSetView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import (
    ProbeResult,
    RaftGroupView,
)

from .cluster.test_evaluation import PORT_CLOSED, build_bound_pvc, build_cluster_observation

MEMBER_COUNT = 3
MAJORITY = 2
ELECTION_TIMEOUT_SECONDS = 6
APPLIED_ENTRIES_PER_SECOND = 300
READ_ERRORS = (Reason("unknown_fact", "An object could not be read."),)

# How a member behaves on a revision. With "breaks", it crashes after ``World.seconds_until_break``.
RevisionBehavior = t.Literal["good", "crashes", "no_image", "never_ready", "never_catches_up", "breaks"]
PROBLEM_CODE_BY_BEHAVIOR = {"crashes": "pod_crashing", "breaks": "pod_crashing", "no_image": "pod_image"}


def _format_timestamp(seconds: int) -> str:
    return (datetime(1970, 1, 1) + timedelta(seconds=seconds)).isoformat() + "Z"


class Conflict(Exception):
    """The precondition of a write does not match the object."""


@dataclass
class SimulatedPod:
    """One pod and its server process. Times are simulated seconds."""

    uid: str
    revision: str
    created_at: int
    serves_at: int  # when the process starts serving
    restart_count: int = 0
    ready: bool = False
    removed_at: int | None = None  # the pod is terminating until this time
    unready_until: int = 0  # the readiness probe fails until this time
    node_lost_until: int = 0
    ready_since: int | None = None
    planned_restart_count: int = 0
    old_revision: str = ""  # the server that still runs after a change of the image, until ``stops_at``
    stops_at: int = 0


@dataclass
class RaftGroup:
    """One raft group. The applied indexes are stored on the members' volumes, so they survive a restart."""

    name: str
    leader: int
    term: int = 1
    commit_index: int = 500
    uncommitted_entries: int = 0  # entries that the leader has but a majority does not
    applied: dict[int, int] = field(default_factory=dict)
    leader_down_since: int | None = None
    last_quorum_at: int = 0

    def tick(self, now: int, running_ids: set[int], frozen_ids: set[int], write_rate: int) -> None:
        """Simulate one second of writes, replication and elections. Frozen members apply no entries."""
        if self.leader in running_ids and len(running_ids) >= MAJORITY:
            self.leader_down_since, self.last_quorum_at = None, now
            self.commit_index, self.uncommitted_entries = (
                self.commit_index + write_rate,
                2 if write_rate else 0,
            )
            self.applied[self.leader] = self.commit_index
            for member_id in running_ids - frozen_ids - {self.leader}:
                self.applied[member_id] = min(
                    self.commit_index, self.applied[member_id] + APPLIED_ENTRIES_PER_SECOND
                )
        elif self.leader not in running_ids:
            self.leader_down_since = now if self.leader_down_since is None else self.leader_down_since
            if now - self.leader_down_since >= ELECTION_TIMEOUT_SECONDS and len(running_ids) >= MAJORITY:
                self.elect(now, max(sorted(running_ids), key=lambda member_id: self.applied[member_id]))

    def elect(self, now: int, leader: int) -> None:
        """Start a new term with this leader. Entries that the new leader has not applied are discarded."""
        self.leader, self.term, self.leader_down_since, self.last_quorum_at, self.uncommitted_entries = (
            leader,
            self.term + 1,
            None,
            now,
            0,
        )
        self.commit_index = self.applied[leader]
        self.applied = {member_id: min(index, self.commit_index) for member_id, index in self.applied.items()}

    def accepts_writes(self, running_ids: set[int]) -> bool:
        return self.leader in running_ids and len(running_ids) >= MAJORITY


class World:
    """The simulated cluster: a StatefulSet, its pods and the raft groups. One ``tick`` is one second."""

    def __init__(
        self,
        groups: int = 1,
        first_ordinal: int = 0,
        leaders: Sequence[int] = (1, 2, 3),
        write_rate: int = 10,
    ) -> None:
        self.now, self.first_ordinal, self.write_rate = 0, first_ordinal, write_rate
        self.id_by_ordinal = {
            ordinal: ordinal + 1 for ordinal in range(first_ordinal, first_ordinal + MEMBER_COUNT)
        }
        member_ids = sorted(self.id_by_ordinal.values())
        self.groups = [
            RaftGroup(f"g{index}", member_ids[leaders[index] - 1], applied=dict.fromkeys(member_ids, 500))
            for index in range(groups)
        ]
        self.behavior_by_revision: dict[str, RevisionBehavior] = {}
        self.seconds_until_break = 0  # counted from the time at which the pod became Ready
        self.startup_seconds = 2  # from the creation of a pod until its process serves
        self.pods: dict[int, SimulatedPod | None] = {
            ordinal: SimulatedPod(f"uid-{ordinal}", "a", -100, -90, ready=True, ready_since=-80)
            for ordinal in self.id_by_ordinal
        }
        self.template, self.partition, self.strategy = "a", 0, "RollingUpdate"
        self.current_revision, self.update_revision = "a", "a"
        self.generation = self.observed_generation = self.resource_version = self._created_pod_count = 0
        self.updated_replicas = MEMBER_COUNT
        self.controller_down_until = self.read_errors_until = 0
        self.raft_unreadable_until: dict[int, int] = {}  # by ordinal
        self.annotations: dict[str, str] = {}
        self.replaced_by_controller: list[int] = []  # ordinals whose pods the controller itself deleted
        # (pod UID, group, restart count) -> the leader's last log index when that process joined the group.
        self.catch_up_targets: dict[tuple[str, str, int], int] = {}
        self.last_unhealthy_at: dict[int, int] = dict.fromkeys(self.id_by_ordinal, -100)  # by ordinal

    # The true state, against which tests check each decision

    def is_running(self, ordinal: int) -> bool:
        """Return whether the member's process runs and takes part in raft."""
        pod = self.pods[ordinal]
        return (
            pod is not None
            and pod.removed_at is None
            and self.now >= pod.serves_at
            and self.now >= pod.node_lost_until
            and not self.is_broken(pod)
        )

    def is_broken(self, pod: SimulatedPod) -> bool:
        behavior = self.behavior_by_revision.get(pod.old_revision or pod.revision, "good")
        has_crashed = (
            behavior == "breaks"
            and pod.ready_since is not None
            and self.now - pod.ready_since >= self.seconds_until_break
        )
        return has_crashed or behavior in ("crashes", "no_image")

    def is_serving(self, ordinal: int) -> bool:
        pod = self.pods[ordinal]
        return pod is not None and pod.ready and not pod.old_revision and self.is_running(ordinal)

    def get_pod_revision(self, ordinal: int) -> str:
        pod = self.pods[ordinal]
        return pod.revision if pod else ""

    def list_running_ids(self) -> set[int]:
        return {self.id_by_ordinal[ordinal] for ordinal in self.id_by_ordinal if self.is_running(ordinal)}

    def is_caught_up(self, ordinal: int) -> bool:
        """Return whether the member serves and has applied the entries that each leader had when it joined.

        Entries that were discarded in an election do not count.
        """
        pod = self.pods[ordinal]
        targets = [
            (group, self.catch_up_targets.get((pod.uid, group.name, pod.restart_count)) if pod else None)
            for group in self.groups
        ]
        return self.is_serving(ordinal) and all(
            target is not None
            and group.applied[self.id_by_ordinal[ordinal]] >= min(target, group.commit_index)
            for group, target in targets
        )

    def has_quorum_without(self, ordinal: int) -> bool:
        """Return whether every raft group has a majority of other members that lag by 100 entries at most."""
        others, running_ids = (
            [other for other in self.id_by_ordinal if other != ordinal and self.is_running(other)],
            self.list_running_ids(),
        )
        return all(
            group.accepts_writes(running_ids)
            and sum(group.commit_index - group.applied[self.id_by_ordinal[other]] <= 100 for other in others)
            >= MAJORITY
            for group in self.groups
        )

    # Advancing time

    def tick(self) -> None:
        """Simulate one second of the pods, the raft groups and the StatefulSet controller."""
        self.now += 1
        previous_status = self._get_statefulset_status()
        for ordinal, pod in self.pods.items():
            if pod is not None and pod.removed_at is not None and self.now >= pod.removed_at:
                self.pods[ordinal] = None
            elif pod is not None and pod.old_revision and self.now >= pod.stops_at:
                pod.old_revision, pod.ready, pod.ready_since = "", False, None
                pod.restart_count = max(pod.restart_count, pod.planned_restart_count)
                pod.serves_at = max(pod.serves_at, self.now + self.startup_seconds)
        frozen_ids = {
            self.id_by_ordinal[ordinal]
            for ordinal, pod in self.pods.items()
            if pod and self.behavior_by_revision.get(pod.revision) == "never_catches_up"
        }
        running_ids = self.list_running_ids()
        for group in self.groups:
            group.tick(self.now, running_ids, frozen_ids, self.write_rate)
        for ordinal in self.id_by_ordinal:
            self._update_pod_status(ordinal, running_ids)
        self._run_controller()
        for ordinal in self.id_by_ordinal:
            if not self.is_caught_up(ordinal) or any(
                group.leader_down_since is not None and self.now - group.leader_down_since >= 3
                for group in self.groups
            ):
                self.last_unhealthy_at[ordinal] = self.now
        self.resource_version += self._get_statefulset_status() != previous_status

    def _get_statefulset_status(self) -> tuple[t.Any, ...]:
        """Return the values behind the StatefulSet's status. Any change creates a new resourceVersion."""
        return (
            self.observed_generation,
            self.current_revision,
            self.update_revision,
            [(pod.uid, pod.ready, pod.removed_at is None) if pod else None for pod in self.pods.values()],
        )

    def _update_pod_status(self, ordinal: int, running_ids: set[int]) -> None:
        pod, is_running = self.pods[ordinal], self.id_by_ordinal[ordinal] in running_ids
        if pod is None:
            return
        for group in self.groups:
            if is_running and group.accepts_writes(running_ids):
                self.catch_up_targets.setdefault(
                    (pod.uid, group.name, pod.restart_count), group.commit_index + group.uncommitted_entries
                )
        pod.ready = (
            is_running
            and self.now >= pod.unready_until
            and self.behavior_by_revision.get(pod.revision) != "never_ready"
        )
        if pod.ready and pod.ready_since is None:
            pod.ready_since = self.now

    def _run_controller(self) -> None:
        if self.now < self.controller_down_until:
            return
        self.observed_generation, self.update_revision = self.generation, self.template
        self.updated_replicas = sum(
            pod.revision == self.template and pod.removed_at is None for pod in self.pods.values() if pod
        )
        for ordinal, pod in self.pods.items():
            if pod is None:
                self._create_pod(ordinal)
                return
            if pod.removed_at is not None or not pod.ready:
                return
        pods = [(ordinal, pod) for ordinal, pod in self.pods.items() if pod]
        if self.strategy != "RollingUpdate":
            return
        if all(pod.revision == self.update_revision for _ordinal, pod in pods):
            self.current_revision = self.update_revision
        for ordinal, pod in reversed(pods):
            if ordinal - self.first_ordinal >= self.partition and pod.revision != self.update_revision:
                self.replaced_by_controller.append(ordinal)
                self._terminate_pod(ordinal)
                return

    def _create_pod(self, ordinal: int) -> None:
        is_below_partition = (
            self.strategy == "RollingUpdate" and ordinal - self.first_ordinal < self.partition
        )
        self._created_pod_count += 1
        self.pods[ordinal] = SimulatedPod(
            f"new-{self._created_pod_count}",
            self.current_revision if is_below_partition else self.update_revision,
            self.now,
            self.now + self.startup_seconds,
        )

    def _terminate_pod(self, ordinal: int) -> None:
        pod = self.pods[ordinal]
        if pod is not None and pod.removed_at is None:
            pod.removed_at = max(self.now + 1, pod.node_lost_until)
            pod.ready = False
            self.resource_version += 1

    # API writes

    def patch(self, resource_version: str, **spec: t.Any) -> None:
        """Change the StatefulSet's ``template``, ``partition``, ``strategy`` or ``annotations``.

        :raises Conflict: the StatefulSet no longer has this resourceVersion.
        """
        if resource_version != str(self.resource_version):
            raise Conflict
        self.set_spec(**spec)

    def set_spec(self, **spec: t.Any) -> None:
        """Change the StatefulSet without a precondition."""
        self.annotations.update(spec.pop("annotations", {}))
        self.generation += any(getattr(self, key) != value for key, value in spec.items())
        for key, value in spec.items():
            setattr(self, key, value)
        self.resource_version += 1

    def delete_pod(self, ordinal: int, uid: str) -> None:
        pod = self.pods[ordinal]
        if pod is None or pod.uid != uid:
            raise Conflict
        self._terminate_pod(ordinal)

    def switch_image(self, ordinal: int, observed: Pod, revision: str) -> None:
        """Change a pod's image and label. Its old server stays Ready for two more seconds."""
        pod = self.pods[ordinal]
        is_same = pod and (pod.uid, pod.restart_count) == (observed.uid, observed.restart_count)
        if not (pod and is_same and self.is_serving(ordinal)):
            raise Conflict
        pod.old_revision, pod.revision, pod.stops_at = pod.revision, revision, self.now + 2
        pod.planned_restart_count = pod.restart_count + 1

    # Fault injection

    def evict_pod(self, ordinal: int) -> None:
        self._terminate_pod(ordinal)

    def kill_process(self, ordinal: int) -> None:
        pod = self.pods[ordinal]
        if pod is not None and pod.removed_at is None and self.is_running(ordinal):
            pod.stops_at = self.now
            pod.restart_count, pod.serves_at, pod.ready, pod.ready_since = (
                pod.restart_count + 1,
                self.now + self.startup_seconds,
                False,
                None,
            )
            self.resource_version += 1

    def fail_readiness_probe(self, ordinal: int, seconds: int) -> None:
        pod = self.pods[ordinal]
        if pod is not None:
            pod.unready_until, pod.ready = self.now + seconds, False
            self.resource_version += 1

    def lose_node(self, ordinal: int, seconds: int) -> None:
        pod = self.pods[ordinal]
        if pod is not None:
            pod.node_lost_until, pod.ready = self.now + seconds, False
            pod.serves_at = max(pod.serves_at, pod.node_lost_until)
            pod.restart_count += 1
            self.resource_version += 1

    def force_election(self, group_index: int, ordinal: int) -> None:
        """Make the member the leader of a raft group, if the member could win an election now."""
        group = self.groups[group_index % len(self.groups)]
        member_id = self.id_by_ordinal[ordinal]
        if (
            len(self.list_running_ids()) >= MAJORITY
            and member_id in self.list_running_ids()
            and group.applied[member_id] == max(group.applied[other] for other in self.list_running_ids())
        ):
            group.elect(self.now, member_id)

    # What the collection observes

    def observe(self) -> Observation:
        base = build_cluster_observation(self._observe_member(ordinal) for ordinal in self.id_by_ordinal)
        lost_node = (
            Node("node", False)
            if any(pod and self.now < pod.node_lost_until for pod in self.pods.values())
            else Node("node", True)
        )
        sts = StatefulSetView(
            "pc",
            "u",
            MEMBER_COUNT,
            self.first_ordinal,
            self.observed_generation == self.generation,
            self.partition,
            self.current_revision,
            self.update_revision,
            "img:1",
            self.strategy,
            self.template,
            dict(self.annotations),
            str(self.resource_version),
            updated_replicas=self.updated_replicas,
        )
        nodes = {"node": Node("node", True), "lost": lost_node}
        return dataclasses.replace(
            base,
            timestamp=float(self.now),
            sts=sts,
            nodes=nodes,
            read_errors=READ_ERRORS if self.now < self.read_errors_until else (),
        )

    def _observe_member(self, ordinal: int) -> Member:
        pod, member_id = self.pods[ordinal], self.id_by_ordinal[ordinal]
        if pod is None:
            return Member(
                ordinal,
                member_id,
                None,
                build_bound_pvc(ordinal),
                ProbeResult(None),
                ProbeResult(None),
                None,
                PORT_CLOSED,
            )
        is_running = self.is_running(ordinal)
        is_broken = self.is_broken(pod)
        problem_code = (
            PROBLEM_CODE_BY_BEHAVIOR[self.behavior_by_revision[pod.old_revision or pod.revision]]
            if is_broken and self.now >= pod.serves_at
            else ""
        )
        node = "lost" if self.now < pod.node_lost_until else "node"
        observed_pod = Pod(
            f"pc-{ordinal}",
            pod.uid,
            "Running",
            pod.ready and not pod.old_revision,
            pod.removed_at is not None or bool(pod.old_revision),
            pod.restart_count,
            "img:1",
            pod.revision,
            node,
            _format_timestamp(pod.created_at),
            is_running,
            problem_code,
            problem_code,
            started_at=_format_timestamp(pod.serves_at),
            planned_restart_count=pod.planned_restart_count,
        )
        raft = (
            {group.name: self._build_raft_view(group, member_id) for group in self.groups}
            if is_running and self.now >= self.raft_unreadable_until.get(ordinal, 0)
            else None
        )
        return Member(
            ordinal,
            member_id,
            observed_pod,
            build_bound_pvc(ordinal),
            ProbeResult(None),
            ProbeResult(None),
            raft,
            ProbeResult(None) if raft else PORT_CLOSED,
        )

    def _build_raft_view(self, group: RaftGroup, member_id: int) -> RaftGroupView:
        is_leader = group.leader == member_id
        return RaftGroupView(
            member_id,
            "Leader" if is_leader else "Follower",
            group.term,
            group.leader,
            group.commit_index + group.uncommitted_entries if is_leader else group.applied[member_id],
            group.applied[member_id],
            (frozenset(self.id_by_ordinal.values()),),
            {},
            1000 * (self.now - group.last_quorum_at) if is_leader else None,
            True,
        )
