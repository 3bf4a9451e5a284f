# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replacements by a cloned volume in a simulation with raft logs, votes and records like the real server's.

These invariants always hold:

- An acknowledged value is stored on some member, and is in the logs of a majority.
- One log ID never refers to two values.
- In a cluster that is reported healthy, no member is missing a value.
"""

from __future__ import annotations

import contextlib
from array import array
from collections.abc import Iterable
from copy import deepcopy
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.snapshot_clone import (
    VolumeCopier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import seed
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    Action,
    CopyVolume,
    StopMember,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.content import (
    build_comparison_result_per_member,
    diff_hashes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from hypothesis import example, given, settings
from hypothesis import strategies as st

from tests.unit.examples import count_examples

from ...cluster.test_evaluation import build_bound_pvc
from ...copies.test_snapshot_clone_permissions import UNREACHABLE_NODE_CONDITIONS, build_volume_copier
from .test_seed import EMPTY_SNAPSHOTS, EmptySnapshotWorld, SeedRun
from .test_seed_choice import evaluate_state
from .test_simulation import IDS, TARGET, Group, World

BATCH = 20  # entries per second, represented by one value
LOG_WINDOW_SECONDS = EMPTY_SNAPSHOTS.lag_threshold_entries // BATCH
ELECTION_SECONDS = 30  # seconds; a leader that returns sooner stays leader


@dataclass
class Disk:
    """The data that a member stores."""

    vote: tuple[int, int]  # term, leader
    log: list[tuple[int, int]] = field(default_factory=list)  # term, value
    skipped_values: set[int] = field(default_factory=set)  # values lost in an empty snapshot

    @property
    def values(self) -> set[int]:
        return {value for _term, value in self.log} - self.skipped_values

    def follow(self, leader: Disk) -> None:
        """Replicate the leader's log. Entries with the same index and term are treated as equal."""
        same = sum(own[0] == other[0] for own, other in zip(self.log, leader.log))
        if len(leader.log) - same > LOG_WINDOW_SECONDS:
            self.skipped_values |= {value for _term, value in leader.log[same:]}
        self.vote, self.log = leader.vote, self.log[:same] + leader.log[same:]


@dataclass
class RaftWorld(EmptySnapshotWorld):
    """A cluster with one raft group. The target member is missing the first value."""

    disks: dict[int, Disk] = field(default_factory=dict)
    copied_disk: Disk | None = None
    cut_off: bool = False  # the target's node is unreachable, and its process outlives its pod
    process_outlives_pod: bool = False
    leaderless_seconds: int = 0
    acknowledged: set[int] = field(default_factory=lambda: {0})
    written: dict[tuple[int, int], int] = field(default_factory=dict)  # index, term -> value

    def __post_init__(self) -> None:
        self.disks = {i: Disk((1, self.groups[0].leader), [(1, 0)]) for i in IDS}
        self.disks[TARGET].skipped_values.add(0)

    def tick(self) -> None:
        World.tick(self)
        logs = [{value for _term, value in disk.log} for disk in self.disks.values()]
        assert self.acknowledged <= set().union(*(disk.values for disk in self.disks.values())), (
            "an acknowledged value is lost"
        )
        assert all(sum(value in log for log in logs) > 1 for value in self.acknowledged), "no majority has it"

        running = {
            i: disk
            for i, disk in self.disks.items()
            if self.is_up(i) or (i == TARGET and self.process_outlives_pod)
        }
        term, leader = max((disk.vote for disk in running.values()), default=(0, 0))

        self.leaderless_seconds = 0 if leader in running else self.leaderless_seconds + 1
        if self.leaderless_seconds >= ELECTION_SECONDS and len(running) > 1:
            leader = max(running, key=lambda i: (running[i].log[-1][0], len(running[i].log)))
            running[leader].vote = (term + 1, leader)
        if leader in running and len(running) > 1:
            self.groups[0].leader = leader
            self._write(running[leader], running.values())

    def _write(self, leader: Disk, running: Iterable[Disk]) -> None:
        term = leader.vote[0]
        assert self.written.setdefault((len(leader.log), term), self.now) == self.now, "one id, two values"
        leader.log.append((term, self.now))
        for disk in running:
            disk.follow(leader)
        self.acknowledged.add(self.now)
        self.log = _compute_last_index(leader)

    def _create_pod(self) -> None:
        self.pods_created += 1
        if self.pvc is None:
            assert self.copied_disk and self.copy and not self.copy.pvc_uid, "an empty volume"
            self.pvc = replace(build_bound_pvc(1), uid=f"c{self.pods_created}", volume="seed")
            self.disks[TARGET], self.copied_disk = self.copied_disk, None
        self.pod, self.starts_at = f"p{self.pods_created}", self.now + 2 + self.startup_delay
        self.startup_delay = 0

    def _build_view(self, i: int, n: int, g: Group) -> RaftGroupView:
        end = _compute_last_index(self.disks[i])
        indexes = {
            "last_log": end,
            "applied": end,
            "snapshot": end,
            "purged": end - EMPTY_SNAPSHOTS.lag_threshold_entries,
        }
        return replace(World._build_view(self, i, n, g), term=self.disks[i].vote[0], **indexes)

    def observe(self) -> Observation:
        hashes = {i: array("Q", disk.values) for i, disk in self.disks.items() if self.is_up(i)}
        leader = self.groups[0].leader
        leader_hashes = hashes.pop(leader, None)
        comparisons = {}
        if leader_hashes is not None:
            comparisons = build_comparison_result_per_member(
                len(leader_hashes), leader, {i: diff_hashes(leader_hashes, own) for i, own in hashes.items()}
            )

        observed = replace(
            super().observe(), content_comparisons={i - 1: each for i, each in comparisons.items()}
        )
        if evaluate_state(observed).health.healthy:
            assert all(self.acknowledged <= disk.values for disk in self.disks.values()), (
                "reported healthy, but a value is missing"
            )
        return observed

    def act(self, action: Action) -> None:
        if isinstance(action, StopMember):
            self.process_outlives_pod = self.cut_off
        if isinstance(action, CopyVolume):
            if self.cut_off:
                kube, copier, _state = build_volume_copier()
                kube.live["Node", "far"] = {"status": {"conditions": UNREACHABLE_NODE_CONDITIONS}, "spec": {}}
                copier.require_node_ready_or_off("far")
            self.copied_disk = deepcopy(self.disks[action.source.id])
        super().act(action)


def _compute_last_index(disk: Disk) -> int:
    return 5000 + BATCH * len(disk.log)


def run_history(world: RaftWorld, events: Iterable[str]) -> str:
    """Apply the events, continue without events, and return the outcome of the last run."""
    run = SeedRun(world)
    for event in [*events, "reached", *["nothing"] * 400]:
        if event in ("1", "3") and world.is_up(1) and world.is_up(3):
            world.down[int(event)] = world.now + 4
        elif event == "late" and world.pods_created == 0:
            world.startup_delay = LOG_WINDOW_SECONDS
        elif event == "reached":
            world.cut_off = world.process_outlives_pod = False

        for _second in range(LOG_WINDOW_SECONDS if event == "forgotten" else 1):
            world.tick()
        if run.outcome == "done":
            break
        if run.outcome or event in ("killed", "forgotten"):
            run = SeedRun(world)
        with contextlib.suppress(Refused):
            run.step()
    return run.outcome


EVENTS = st.lists(st.sampled_from([*["nothing"] * 6, "killed", "forgotten", "late", "1", "3"]), max_size=50)


@settings(max_examples=count_examples(gate=10, thorough=40))
@example(TARGET, False, ["nothing", "nothing", "nothing", "1"])  # the target leads and briefly looks intact
@given(st.sampled_from(IDS), st.booleans(), EVENTS)
def test_replacement_by_copy_loses_no_acknowledged_value_and_ends_with_all_records(
    leader: int, cut_off: bool, events: list[str]
) -> None:
    world = RaftWorld([Group(leader)], cut_off=cut_off)
    assert run_history(world, events) == "done"
    assert world.acknowledged <= world.disks[TARGET].values


def test_simulation_detects_data_loss_if_a_copy_is_made_while_the_old_process_still_runs(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    class UnsafeWorld(RaftWorld):
        def act(self, action: Action) -> None:
            if isinstance(action, CopyVolume):  # so that the old process is needed for each write
                self.down[3] = self.now + 100
            super().act(action)

        def is_safe_to_replace(self) -> bool:
            return True

    monkeypatch.setattr(VolumeCopier, "require_node_ready_or_off", lambda *_node: None)
    monkeypatch.setattr(seed.raft_membership, "find_replacement_blockers", lambda *_args, **_kwargs: ())
    with pytest.raises(AssertionError, match="no majority has it"):
        run_history(UnsafeWorld([Group(1)], cut_off=True), ["nothing"] * 60)
