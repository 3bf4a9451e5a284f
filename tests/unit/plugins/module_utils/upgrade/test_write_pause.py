# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where more is written than the log keeps, nobody goes unless writes may stand still; then two go, in the
order in which both come back by themselves.
"""

from __future__ import annotations

import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.content import WriteRate
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.downtime_estimates import (
    DowntimeLimits,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    Hold,
    Stability,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    PROFILES,
    SNAPSHOT_EMPTY,
    RaftSnapshotBehavior,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.act import RollingUpdate
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.decide import (
    Action,
    ReplacePod,
    UpgradeState,
    decide_next_upgrade_action,
    update_stability_and_progress,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.write_pause import (
    SecondPodToRestart,
)

from ..cluster.test_evaluation import LIMITS
from .test_decide import GOAL, look, one, told

FAST, TOO_FAST = 500.0, 700.0  # entries a second; the log keeps 1,000, and a member is away for 3 s
GOES = dataclasses.replace(GOAL, member_downtime=DowntimeLimits(3.0, 1.5))
MAY = dataclasses.replace(GOES, max_write_pause_seconds=3.0)
BACK, MAY_BACK = (dataclasses.replace(goal, is_rollback=True) for goal in (GOES, MAY))


def decided(seen: Observation, rate: float, goal: t.Any, **state) -> Action:
    """What follows when all has been well for long enough, and so much is written."""
    seen = dataclasses.replace(seen, snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000))
    memory = Stability()
    for at in (0.0, 5.0, 10.0, 15.0):
        seen = dataclasses.replace(seen, timestamp=at)
        memory = update_stability_and_progress(memory, seen, evaluate_health(seen, LIMITS), goal)
    memory = dataclasses.replace(memory, write_rate=WriteRate(entries_per_second=(rate,) * 5))
    return decide_next_upgrade_action(
        UpgradeState(seen, evaluate_health(seen, LIMITS), memory, **state), goal
    )


BY_HAND = {"strategy": "OnDelete"}
CASES: list[tuple[str, Observation, float, t.Any, tuple[t.Any, ...]]] = [
    ("slow writers", look("aaa"), 300.0, GOES, ("move", 2, "", None)),
    ("slow writers, though they may stand still", look("aaa"), 300.0, MAY, ("move", 2, "", None)),
    ("fast ones", look("aaa"), FAST, GOES, ("hold", "log_window")),
    ("fast ones, for which it is not long enough", look("aaa"), TOO_FAST, MAY, ("hold", "log_window")),
    ("the highest, beside the follower", look("aaa"), FAST, MAY, ("move", 2, "uid-2", 1)),
    ("the one in the middle", look("aab", 2), FAST, MAY, ("move", 1, "uid-1", 2)),
    ("the leader itself", look("abb", 1), FAST, MAY, ("move", 0, "uid-0", 1)),
    ("the lowest, while another leads", look("abb", 1, leader=2), FAST, MAY, ("move", 0, "uid-0", 2)),
    (
        "by hand the other one would come back on the new revision",
        look("aaa", 0, spec=BY_HAND),
        FAST,
        MAY,
        ("hold", "log_window"),
    ),
    (
        "by hand, beside one that has it",
        look("aab", 0, spec=BY_HAND),
        FAST,
        MAY,
        ("move", 1, "uid-1", 2),
    ),
    (
        "back, slow writers",
        look("aaa", 0, spec=BY_HAND),
        300.0,
        BACK,
        ("move", 0, "uid-0", None),
    ),
    ("back, fast ones", look("aaa", 0, spec=BY_HAND), FAST, BACK, ("hold", "log_window")),
    (
        "back, by a partition above whoever comes back as it is",
        look("aaa", 0, spec=BY_HAND),
        FAST,
        MAY_BACK,
        ("move", 2, "uid-2", 1),
    ),
    (
        "back, beside one that is",
        look("aba", 0, spec=BY_HAND),
        FAST,
        MAY_BACK,
        ("move", 0, "uid-0", 1),
    ),
    (
        "back, and whoever is made anew has the wanted revision",
        look("aaa", 0, spec={**BY_HAND, "current_revision": "b"}),
        FAST,
        MAY_BACK,
        ("hold", "log_window"),
    ),
]


@pytest.mark.parametrize("seen, rate, goal, expected", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_who_goes(seen: Observation, rate: float, goal: t.Any, expected: tuple[t.Any, ...]) -> None:
    action = decided(seen, rate, goal)
    found = told(action)
    if isinstance(action, ReplacePod):
        found = (*found, action.companion and action.companion.ordinal)
    assert found == expected


@pytest.mark.parametrize("seen, goal", [(look("aaa"), GOES), (look("aaa", 0, spec=BY_HAND), BACK)])
def test_the_refusal_names_the_seconds_that_let_it_go(seen: Observation, goal: t.Any) -> None:
    said = decided(seen, FAST, goal).reasons[0].message
    assert "pc_pause_writes=3" in said
    allowed = dataclasses.replace(goal, max_write_pause_seconds=3)
    assert isinstance(decided(seen, FAST, allowed), ReplacePod)


@pytest.mark.parametrize(
    "seen, rate, explanation",
    [
        (look("aaa"), TOO_FAST, "Pausing writes does not help at this rate"),
        (look("aaa", 0, spec=BY_HAND), FAST, "keeps its node and its revision."),
    ],
)
def test_an_error_that_suggests_no_pause_says_why(seen: Observation, rate: float, explanation: str) -> None:
    message = decided(seen, rate, MAY).reasons[0].message
    assert explanation in message and "pc_pause_writes" not in message


@pytest.mark.parametrize("waited, kind", [(899.0, Wait), (900.0, Hold)])
def test_writers_that_come_in_bursts_are_not_waited_for_for_ever(waited: float, kind: type) -> None:
    seen = dataclasses.replace(look("aaa"), snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000))
    verdict = evaluate_health(seen, LIMITS)
    memory = update_stability_and_progress(Stability(), seen, verdict, GOES)
    memory = dataclasses.replace(
        memory,
        healthy_seconds=GOES.stable_seconds,
        lagging_ordinals=frozenset(),
        stall=StallTracker(stalled_seconds=waited),
        write_rate=WriteRate(entries_per_second=(FAST, 0.0, 0.0, 0.0, FAST)),
    )
    assert isinstance(decide_next_upgrade_action(UpgradeState(seen, verdict, memory), GOES), kind)


class Cluster:
    """A controller that makes a pod anew as soon as it may, and what was asked of it."""

    namespace, name, profile = "ns", "pc", PROFILES["v0_4"]

    def __init__(self, seen: Observation) -> None:
        self.seen = seen
        self.asked: list[t.Any] = []

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: t.Any) -> None:
        wanted = patch.get("spec")
        if wanted:
            self.asked.append(("partition", wanted["updateStrategy"]["rollingUpdate"]["partition"]))

    def delete(self, pod: t.Any) -> None:
        ordinal = int(pod["metadata"]["name"][-1])
        self.asked.append(("delete", ordinal, pod["metadata"]["uid"]))
        anew = one(ordinal, "b", pod={"uid": "new", "ready": False}, raft=None)
        members = tuple(anew if m.ordinal == ordinal else m for m in self.seen.members)
        self.seen = dataclasses.replace(self.seen, members=members)

    def refresh_pods(self, _before: Observation) -> Observation:
        return self.seen

    def wait_for_change(self, *_what: t.Any) -> None:
        raise AssertionError("there is nothing to wait for")


def carried_out(seen: Observation, action: ReplacePod) -> list[t.Any]:
    found: t.Any = Cluster(seen)
    update = RollingUpdate(found, found, LIMITS, MAY, found, found, found)
    assert update.act(action, UpgradeState(seen, evaluate_health(seen, LIMITS), Stability()))
    return list(found.asked)


def test_the_higher_ordinal_goes_first_so_that_both_come_back_by_themselves() -> None:
    above = ReplacePod(2, 2, "", "uid-2", SecondPodToRestart(0, "uid-0"))
    assert carried_out(look("aaa"), above) == [
        ("partition", 2),
        ("delete", 2, "uid-2"),
        ("delete", 0, "uid-0"),
    ]
    below = ReplacePod(0, 0, "", "uid-0", SecondPodToRestart(2, "uid-2"))
    assert carried_out(look("abb", 1), below) == [
        ("delete", 2, "uid-2"),
        ("partition", 0),
        ("delete", 0, "uid-0"),
    ]


def test_on_the_way_back_a_partition_divides_the_two() -> None:
    seen = look("aaa", 0, spec=BY_HAND)
    action = decided(seen, FAST, MAY_BACK)
    assert isinstance(action, ReplacePod)
    assert carried_out(seen, action) == [("partition", 2), ("delete", 2, "uid-2"), ("delete", 1, "uid-1")]
