# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeds in a world with logs, votes and content, as the real server has them.

Whatever happens: an acknowledged value is on some member, and in the logs of a majority; one log id never
stands for two values; and a cluster that is called healthy lacks nothing anywhere.
"""

from __future__ import annotations

import contextlib
import typing as t
from array import array
from copy import deepcopy
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.snapshot_clone import (
    VolumeCopier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import seed
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import (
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

from ..cluster.test_evaluation import claim as bound
from ..copies.test_clone_rights import AWAY, copying
from .test_fill import judged
from .test_seed import EMPTY_SNAPSHOTS, EmptySnapshotWorld, Seeding
from .test_simulation import IDS, TARGET, Group, World

BATCH = 20  # entries a second, for which one value stands
WINDOW = EMPTY_SNAPSHOTS.lag_threshold_entries // BATCH
ELECTION = 30  # seconds; a leader that is back sooner leads on


@dataclass
class Disk:
    """What a member keeps."""

    vote: tuple[int, int]  # term, leader
    log: list[tuple[int, int]] = field(default_factory=list)  # term, value
    holes: set[int] = field(default_factory=set)  # values that came by a snapshot, and so never did

    @property
    def values(self) -> set[int]:
        return {value for _term, value in self.log} - self.holes

    def follow(self, leader: Disk) -> None:
        """Entries of the same index and term are taken for the same."""
        same = sum(own[0] == other[0] for own, other in zip(self.log, leader.log))
        if len(leader.log) - same > WINDOW:
            self.holes |= {value for _term, value in leader.log[same:]}
        self.vote, self.log = leader.vote, self.log[:same] + leader.log[same:]


@dataclass
class Raft(EmptySnapshotWorld):
    """One group; the target lacks the first value."""

    disks: dict[int, Disk] = field(default_factory=dict)
    copied: Disk | None = None
    cut_off: bool = False  # nobody reaches the target's node, where its process outlives its pod
    outlives: bool = False
    leaderless: int = 0
    acknowledged: set[int] = field(default_factory=lambda: {0})
    written: dict[tuple[int, int], int] = field(default_factory=dict)  # index, term -> value

    def __post_init__(self) -> None:
        self.disks = {i: Disk((1, self.groups[0].leader), [(1, 0)]) for i in IDS}
        self.disks[TARGET].holes.add(0)

    def tick(self) -> None:
        World.tick(self)
        logs = [{value for _term, value in disk.log} for disk in self.disks.values()]
        assert self.acknowledged <= set().union(*(disk.values for disk in self.disks.values())), "lost"
        assert all(sum(value in log for log in logs) > 1 for value in self.acknowledged), "no majority has it"

        running = {i: disk for i, disk in self.disks.items() if self.up(i) or (i == TARGET and self.outlives)}
        term, leader = max((disk.vote for disk in running.values()), default=(0, 0))

        self.leaderless = 0 if leader in running else self.leaderless + 1
        if self.leaderless >= ELECTION and len(running) > 1:
            leader = max(running, key=lambda i: (running[i].log[-1][0], len(running[i].log)))
            running[leader].vote = (term + 1, leader)
        if leader in running and len(running) > 1:
            self.groups[0].leader = leader
            self._write(running[leader], running.values())

    def _write(self, leader: Disk, running: t.Iterable[Disk]) -> None:
        term = leader.vote[0]
        assert self.written.setdefault((len(leader.log), term), self.now) == self.now, "one id, two values"
        leader.log.append((term, self.now))
        for disk in running:
            disk.follow(leader)
        self.acknowledged.add(self.now)
        self.log = _end(leader)

    def _make(self) -> None:
        self.made += 1
        if self.claim is None:
            assert self.copied and self.copy and not self.copy.pvc_uid, "an empty volume"
            self.claim = replace(bound(1), uid=f"c{self.made}", volume="seed")
            self.disks[TARGET], self.copied = self.copied, None
        self.pod, self.starts_at = f"p{self.made}", self.now + 2 + self.late
        self.late = 0

    def _view(self, i: int, n: int, g: Group) -> RaftGroupView:
        end = _end(self.disks[i])
        ends = {
            "last_log": end,
            "applied": end,
            "snapshot": end,
            "purged": end - EMPTY_SNAPSHOTS.lag_threshold_entries,
        }
        return replace(World._view(self, i, n, g), term=self.disks[i].vote[0], **ends)

    def look(self) -> Observation:
        lists = {i: array("Q", disk.values) for i, disk in self.disks.items() if self.up(i)}
        leader = self.groups[0].leader
        head = lists.pop(leader, None)
        found = {}
        if head is not None:
            found = build_comparison_result_per_member(
                len(head), leader, {i: diff_hashes(head, own) for i, own in lists.items()}
            )

        seen = replace(super().look(), content_comparisons={i - 1: each for i, each in found.items()})
        if judged(seen).health.healthy:
            assert all(self.acknowledged <= disk.values for disk in self.disks.values()), "a false green"
        return seen

    def act(self, action: Action) -> None:
        if isinstance(action, StopMember):
            self.outlives = self.cut_off
        if isinstance(action, CopyVolume):
            if self.cut_off:
                kube, copier, _look = copying()
                kube.live["Node", "far"] = {"status": {"conditions": AWAY}, "spec": {}}
                copier.require_node_ready_or_off("far")
            self.copied = deepcopy(self.disks[action.source.id])
        super().act(action)


def _end(disk: Disk) -> int:
    return 5000 + BATCH * len(disk.log)


def history(made: Raft, events: t.Iterable[str]) -> str:
    """How the last run ends, after these events and then none."""
    run = Seeding(made)
    for what in [*events, "reached", *["nothing"] * 400]:
        if what in ("1", "3") and made.up(1) and made.up(3):
            made.down[int(what)] = made.now + 4
        elif what == "late" and made.made == 0:
            made.late = WINDOW
        elif what == "reached":
            made.cut_off = made.outlives = False

        for _second in range(WINDOW if what == "forgotten" else 1):
            made.tick()
        if run.ended == "done":
            break
        if run.ended or what in ("killed", "forgotten"):
            run = Seeding(made)
        with contextlib.suppress(Refused):
            run.step()
    return run.ended


EVENTS = st.lists(st.sampled_from([*["nothing"] * 6, "killed", "forgotten", "late", "1", "3"]), max_size=50)


@settings(max_examples=count_examples(gate=10, thorough=40))
@example(TARGET, False, ["nothing", "nothing", "nothing", "1"])  # it leads, and seems whole for a moment
@given(st.sampled_from(IDS), st.booleans(), EVENTS)
def test_nothing_is_lost_or_written_twice_and_it_ends_whole(
    leader: int, cut_off: bool, events: list[str]
) -> None:
    made = Raft([Group(leader)], cut_off=cut_off)
    assert history(made, events) == "done"
    assert made.acknowledged <= made.disks[TARGET].values


def test_this_world_shows_what_a_copy_beside_a_process_that_runs_on_would_do(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    class Unlucky(Raft):
        def act(self, action: Action) -> None:
            if isinstance(action, CopyVolume):  # so that the old process is needed for each write
                self.down[3] = self.now + 100
            super().act(action)

        def interlocked(self) -> bool:
            return True

    monkeypatch.setattr(VolumeCopier, "require_node_ready_or_off", lambda *_node: None)
    monkeypatch.setattr(seed.raft_membership, "find_replacement_blockers", lambda *_all, **_how: ())
    with pytest.raises(AssertionError, match="no majority has it"):
        history(Unlucky([Group(1)], cut_off=True), ["nothing"] * 60)
