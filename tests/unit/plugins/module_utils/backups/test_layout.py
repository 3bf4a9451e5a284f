# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulates copying a raft cluster under writes, and starting a cluster from the copies.

The model has the properties of openraft that matter here: a restarted leader resumes its term, entries with
equal ids are never compared, and a follower beyond the retained log is filled by a snapshot.
"""

from __future__ import annotations

import itertools
import random
from dataclasses import dataclass, field

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import layout
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.layout import VolumeCopySet
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import (
    LastLogIndexBounds,
    RestoreLayout,
)

from tests.unit.examples import choose_seeds

GROUPS = ("metadata_0", "offset_0", "data_0")
RETAINED_ENTRIES = 40
COMMIT_INDEX_AT_START = 5


class Corrupted(Exception):
    """Raft's guarantees were broken."""


@dataclass
class Node:
    """One member in one raft group. An entry is a pair of term and payload."""

    log: list[tuple[int, object]]
    applied: int
    term: int = 1
    leads: bool = False


@dataclass
class Group:
    """One raft group of the restored cluster."""

    nodes: dict[int, Node]
    payloads: itertools.count = field(default_factory=itertools.count)

    def step(self, rng, running):
        ordinal = rng.choice(running)
        node = self.nodes[ordinal]
        if not node.leads:
            if rng.random() < 0.3:
                self.campaign(ordinal, [o for o in running if rng.random() < 0.7])
        elif (
            rng.random() < 0.1
            and len(node.log) < min(len(n.log) for n in self.nodes.values()) + RETAINED_ENTRIES
        ):
            node.log.append((node.term, f"new {next(self.payloads)}"))
        else:
            self.replicate(node, self.nodes[rng.choice(running)])

    def campaign(self, ordinal, reached):
        node = self.nodes[ordinal]
        node.term += 1
        votes = 1
        for other in (self.nodes[o] for o in reached if o != ordinal):
            if other.term < node.term:
                other.term, other.leads = node.term, False
                votes += (node.log[-1][0], len(node.log)) >= (other.log[-1][0], len(other.log))
        node.leads = votes > len(self.nodes) // 2

    def replicate(self, leader, follower):
        if follower is leader:
            return
        if follower.term > leader.term:
            leader.term, leader.leads = follower.term, False
            return
        follower.term, follower.leads = leader.term, False
        common = 0
        for own, theirs in zip(follower.log, leader.log):
            if own[0] != theirs[0]:
                break
            if own != theirs:
                raise Corrupted("two entries have one id")
            common += 1
        if len(leader.log) - common > RETAINED_ENTRIES:
            raise Corrupted("a member is filled by a snapshot")
        if common < follower.applied:
            raise Corrupted("an applied entry is undone")
        if common < len(leader.log):
            follower.log = list(leader.log)


def take_copies(rng, stages, leaders, rates):
    """Return each member's (log end, applied index) by group, copied in these stages while clients write."""
    ends = dict.fromkeys(GROUPS, COMMIT_INDEX_AT_START)
    copies = {}
    for stage in stages:
        for ordinal in rng.sample(stage, len(stage)):
            copies[ordinal] = {}
            for group in GROUPS:
                ends[group] += rng.randint(0, rates[group])
                lag = 0 if leaders[group] == ordinal else rng.randint(0, min(2, rates[group]))
                end = max(COMMIT_INDEX_AT_START, ends[group] - lag)
                copies[ordinal][group] = (end, end)
    return copies


def choose_layout(rng, copies, leaders, exact=True):
    def measure(end):
        return (
            LastLogIndexBounds(end, end)
            if exact
            else LastLogIndexBounds(end - rng.randint(0, 1), end + rng.randint(0, 1))
        )

    logs = {o: {group: measure(end) for group, (end, _applied) in copy.items()} for o, copy in copies.items()}
    ordinals = tuple(sorted(copies))
    copy_set = VolumeCopySet(ordinals, leaders, logs, ordinals[::-1], RETAINED_ENTRIES)
    return layout.choose_restore_layout(copy_set, {ordinal: rng.randint(0, 5) for ordinal in ordinals}), logs


def restore(rng, copies, leaders, chosen, logs):
    """Start the members as a restore does, under a random schedule. Raises Corrupted."""
    groups = {}
    for group in GROUPS:
        nodes = {}
        for ordinal, copy in chosen.copy_of.items():
            end, applied = copies[copy][group]
            nodes[ordinal] = Node([(1, index) for index in range(end)], applied, 1, leaders[group] == ordinal)
        groups[group] = Group(nodes)
    longest = {group: max(logs[copy][group].at_most for copy in chosen.copy_of.values()) for group in GROUPS}

    waiting = list(chosen.start_first or chosen.copy_of)
    later = [ordinal for ordinal in chosen.copy_of if ordinal not in waiting]
    running = []
    for _tick in range(3000):
        if waiting and (not running or rng.random() < 0.03):
            running.append(waiting.pop(0))
        for group in groups.values():
            group.step(rng, running)
        if later and not waiting:
            ends = [{name: len(group.nodes[o].log) for name, group in groups.items()} for o in running]
            if layout.have_first_members_caught_up(ends, longest):
                waiting, later = later, []
        if not waiting and not later and rng.random() < 0.03:
            break
    assert not later, "the first members never caught up"
    for group in groups.values():
        assert all(
            node.log[:COMMIT_INDEX_AT_START] == [(1, index) for index in range(COMMIT_INDEX_AT_START)]
            for node in group.nodes.values()
        )


def build_scenario(seed, has_separate_leaders):
    rng = random.Random(seed)
    ordinals = list(range(1, rng.choice((3, 3, 5)) + 1))
    single_leader = rng.choice(ordinals)
    leaders = {group: rng.choice(ordinals) if has_separate_leaders else single_leader for group in GROUPS}
    return rng, ordinals, leaders


@pytest.mark.parametrize("has_separate_leaders", [False, True], ids=["one leader", "separate leaders"])
def test_simulated_restore_corrupts_no_raft_log_for_any_volume_copy_order_and_write_rate(
    has_separate_leaders,
):
    for seed in choose_seeds(gate=100, thorough=400):
        rng, ordinals, leaders = build_scenario(seed, has_separate_leaders)
        rates = {group: rng.choice((0, 0, 3, 30)) for group in GROUPS}
        stages = rng.choice([[ordinals], layout.plan_copy_order(ordinals, leaders, rates)])
        copies = take_copies(rng, stages, leaders, rates)
        chosen, logs = choose_layout(rng, copies, leaders, exact=rng.random() < 0.7)
        restore(rng, copies, leaders, chosen, logs)


@pytest.mark.parametrize(
    "has_separate_leaders", [False, True], ids=["every group busy", "separate leaders, one group busy"]
)
def test_backup_that_copies_volumes_in_the_planned_order_restores_each_member_from_its_own_copy(
    has_separate_leaders,
):
    for seed in choose_seeds(gate=100, thorough=400):
        rng, ordinals, leaders = build_scenario(seed, has_separate_leaders)
        rates = {group: 4 if group == "offset_0" or not has_separate_leaders else 0 for group in GROUPS}
        copies = take_copies(rng, layout.plan_copy_order(ordinals, leaders, rates), leaders, rates)
        assert choose_layout(rng, copies, leaders)[0].members_without_own_copy == [], seed


def find_corruptions(stages, leader, rate):
    """Restore every member from its own copy in ordinal order, without any of the rules."""
    corruptions = set()
    leaders = dict.fromkeys(GROUPS, leader)
    for seed in range(60):
        rng = random.Random(seed)
        copies = take_copies(rng, stages, leaders, dict.fromkeys(GROUPS, rate))
        try:
            restore(
                rng,
                copies,
                leaders,
                RestoreLayout({1: 1, 2: 2, 3: 3}),
                choose_layout(rng, copies, leaders)[1],
            )
        except Corrupted as corrupted:
            corruptions.add(str(corrupted))
    return corruptions


@pytest.mark.parametrize(
    "stages, leader, rate, corruption",
    [
        ([[1], [2, 3]], 1, 4, "two entries have one id"),
        ([[2, 3], [1]], 1, 60, "a member is filled by a snapshot"),
        ([[1, 2], [3]], 3, 4, "an applied entry is undone"),
    ],
    ids=["leader copied first", "copies far apart", "leader copied last but started last"],
)
def test_simulated_restore_of_volume_copies_taken_or_started_in_an_unsafe_order_corrupts_the_raft_log(
    stages, leader, rate, corruption
):
    assert corruption in find_corruptions(stages, leader, rate)


def test_restore_gives_the_leader_with_fewer_shards_the_other_leaders_volume_copy_if_both_conflict():
    leaders = {"metadata_0": 1, "offset_0": 2}
    logs = {
        o: dict.fromkeys(leaders, LastLogIndexBounds(end, end)) for o, end in {3: 10, 1: 12, 2: 14}.items()
    }
    copies = VolumeCopySet((1, 2, 3), leaders, logs, (3, 1, 2), RETAINED_ENTRIES)
    assert layout.choose_restore_layout(copies, {1: 7, 2: 1, 3: 1}).copy_of == {1: 1, 2: 1, 3: 3}
    assert layout.choose_restore_layout(copies, {1: 1, 2: 7, 3: 1}).copy_of == {1: 2, 2: 2, 3: 3}
    assert "metadata_0" in layout.explain_inconsistent_copies(copies)


def test_member_without_a_usable_volume_copy_gets_the_copy_of_a_caught_up_member():
    logs = {1: {"g": LastLogIndexBounds(10, 10)}, 2: {"g": LastLogIndexBounds(3, 3)}}
    chosen = layout.choose_restore_layout(
        VolumeCopySet((1, 2, 3), {"g": 1}, logs, (1,), RETAINED_ENTRIES), {}
    )
    assert chosen == RestoreLayout({1: 1, 2: 2, 3: 1})


@pytest.mark.parametrize(
    "ends, caught_up",
    [
        ([{"g": 9}, {"g": 9}], True),
        ([{"g": 8}, {"g": 9}], False),
        ([{"g": 10}, {"g": 15}], True),
        ([None, {"g": 9}], False),
    ],
)
def test_first_restored_members_count_as_caught_up_if_their_logs_match_or_reach_the_longest_backup_log(
    ends, caught_up
):
    assert layout.have_first_members_caught_up(ends, {"g": 10}) is caught_up
