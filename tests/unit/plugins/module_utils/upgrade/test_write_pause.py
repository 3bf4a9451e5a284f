# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rolling updates at a write rate that outruns the raft log.

No member restarts unless the user allows a write pause. Two members then restart together, in an order in
which the controller recreates both pods without further help.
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
from .test_decide import UPGRADE_OPTIONS, build_rollout_member, observe_rollout, summarize_action

FAST, TOO_FAST = 500.0, 700.0  # entries per second; the log keeps 1,000, and a member is down for 3 s
NO_PAUSE = dataclasses.replace(UPGRADE_OPTIONS, member_downtime=DowntimeLimits(3.0, 1.5))
PAUSE_ALLOWED = dataclasses.replace(NO_PAUSE, max_write_pause_seconds=3.0)
ROLLBACK, ROLLBACK_WITH_PAUSE = (
    dataclasses.replace(options, is_rollback=True) for options in (NO_PAUSE, PAUSE_ALLOWED)
)


def decide_at_write_rate(observed: Observation, rate: float, options: t.Any, **state) -> Action:
    return decide_next_upgrade_action(build_state_at_write_rate(observed, rate, options, **state), options)


def build_state_at_write_rate(observed: Observation, rate: float, options: t.Any, **state) -> UpgradeState:
    """Return the state of a cluster that has been healthy for the stable window at this write rate."""
    observed = dataclasses.replace(observed, snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000))
    stability = Stability()
    for at in (0.0, 5.0, 10.0, 15.0):
        observed = dataclasses.replace(observed, timestamp=at)
        stability = update_stability_and_progress(
            stability, observed, evaluate_health(observed, LIMITS), options
        )
    stability = dataclasses.replace(stability, write_rate=WriteRate(entries_per_second=(rate,) * 5))
    return UpgradeState(observed, evaluate_health(observed, LIMITS), stability, **state)


ON_DELETE = {"strategy": "OnDelete"}
CASES: list[tuple[str, Observation, float, t.Any, tuple[t.Any, ...]]] = [
    ("low write rate", observe_rollout("aaa"), 300.0, NO_PAUSE, ("move", 2, "", None)),
    ("low write rate, pause allowed", observe_rollout("aaa"), 300.0, PAUSE_ALLOWED, ("move", 2, "", None)),
    ("high write rate", observe_rollout("aaa"), FAST, NO_PAUSE, ("hold", "log_window")),
    (
        "write rate too high even with a pause",
        observe_rollout("aaa"),
        TOO_FAST,
        PAUSE_ALLOWED,
        ("hold", "log_window"),
    ),
    (
        "the highest ordinal restarts with the follower",
        observe_rollout("aaa"),
        FAST,
        PAUSE_ALLOWED,
        ("move", 2, "uid-2", 1),
    ),
    ("the middle ordinal", observe_rollout("aab", 2), FAST, PAUSE_ALLOWED, ("move", 1, "uid-1", 2)),
    ("the leader", observe_rollout("abb", 1), FAST, PAUSE_ALLOWED, ("move", 0, "uid-0", 1)),
    (
        "the lowest ordinal, which is not the leader",
        observe_rollout("abb", 1, leader=2),
        FAST,
        PAUSE_ALLOWED,
        ("move", 0, "uid-0", 2),
    ),
    (
        "OnDelete, the second member would get the new revision",
        observe_rollout("aaa", 0, spec=ON_DELETE),
        FAST,
        PAUSE_ALLOWED,
        ("hold", "log_window"),
    ),
    (
        "OnDelete, the second member is already updated",
        observe_rollout("aab", 0, spec=ON_DELETE),
        FAST,
        PAUSE_ALLOWED,
        ("move", 1, "uid-1", 2),
    ),
    (
        "rollback, low write rate",
        observe_rollout("aaa", 0, spec=ON_DELETE),
        300.0,
        ROLLBACK,
        ("move", 0, "uid-0", None),
    ),
    (
        "rollback, high write rate",
        observe_rollout("aaa", 0, spec=ON_DELETE),
        FAST,
        ROLLBACK,
        ("hold", "log_window"),
    ),
    (
        "rollback, a partition keeps the revision of the second member",
        observe_rollout("aaa", 0, spec=ON_DELETE),
        FAST,
        ROLLBACK_WITH_PAUSE,
        ("move", 2, "uid-2", 1),
    ),
    (
        "rollback, the second member is already reverted",
        observe_rollout("aba", 0, spec=ON_DELETE),
        FAST,
        ROLLBACK_WITH_PAUSE,
        ("move", 0, "uid-0", 1),
    ),
    (
        "rollback, every recreated pod would get the target revision",
        observe_rollout("aaa", 0, spec={**ON_DELETE, "current_revision": "b"}),
        FAST,
        ROLLBACK_WITH_PAUSE,
        ("hold", "log_window"),
    ),
]


@pytest.mark.parametrize(
    "observed, rate, options, expected", [c[1:] for c in CASES], ids=[c[0] for c in CASES]
)
def test_update_restarts_a_second_member_only_if_a_write_pause_is_needed_and_allowed(
    observed: Observation, rate: float, options: t.Any, expected: tuple[t.Any, ...]
) -> None:
    action = decide_at_write_rate(observed, rate, options)
    summary = summarize_action(action)
    if isinstance(action, ReplacePod):
        summary = (*summary, action.companion and action.companion.ordinal)
    assert summary == expected


@pytest.mark.parametrize(
    "observed, options",
    [(observe_rollout("aaa"), NO_PAUSE), (observe_rollout("aaa", 0, spec=ON_DELETE), ROLLBACK)],
)
def test_error_for_a_too_high_write_rate_suggests_a_write_pause_that_lets_the_update_continue(
    observed: Observation, options: t.Any
) -> None:
    message = decide_at_write_rate(observed, FAST, options).reasons[0].message
    assert "pc_pause_writes=3" in message
    allowed = dataclasses.replace(options, max_write_pause_seconds=3)
    assert isinstance(decide_at_write_rate(observed, FAST, allowed), ReplacePod)


@pytest.mark.parametrize(
    "observed, rate, explanation",
    [
        (observe_rollout("aaa"), TOO_FAST, "Pausing writes does not help at this rate"),
        (observe_rollout("aaa", 0, spec=ON_DELETE), FAST, "keeps its node and its revision."),
    ],
)
def test_error_for_a_too_high_write_rate_explains_why_if_pausing_writes_is_not_an_option(
    observed: Observation, rate: float, explanation: str
) -> None:
    message = decide_at_write_rate(observed, rate, PAUSE_ALLOWED).reasons[0].message
    assert explanation in message and "pc_pause_writes" not in message


@pytest.mark.parametrize("waited, kind", [(899.0, Wait), (900.0, Hold)])
def test_update_waits_for_bursts_of_writes_to_end_only_until_the_step_timeout(
    waited: float, kind: type
) -> None:
    observed = dataclasses.replace(
        observe_rollout("aaa"), snapshot_behavior=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000)
    )
    health = evaluate_health(observed, LIMITS)
    stability = update_stability_and_progress(Stability(), observed, health, NO_PAUSE)
    stability = dataclasses.replace(
        stability,
        healthy_seconds=NO_PAUSE.stable_seconds,
        lagging_ordinals=frozenset(),
        stall=StallTracker(stalled_seconds=waited),
        write_rate=WriteRate(entries_per_second=(FAST, 0.0, 0.0, 0.0, FAST)),
    )
    assert isinstance(decide_next_upgrade_action(UpgradeState(observed, health, stability), NO_PAUSE), kind)


class FakeCluster:
    """A fake API client and observer that records requests and recreates a deleted pod immediately."""

    namespace, name, profile = "ns", "pc", PROFILES["v0_4"]

    def __init__(self, observed: Observation) -> None:
        self.observed = observed
        self.requests: list[t.Any] = []

    def merge_patch(self, _kind: str, _namespace: str, _name: str, patch: t.Any) -> None:
        spec = patch.get("spec")
        if spec:
            self.requests.append(("partition", spec["updateStrategy"]["rollingUpdate"]["partition"]))

    def delete(self, pod: t.Any) -> None:
        ordinal = int(pod["metadata"]["name"][-1])
        self.requests.append(("delete", ordinal, pod["metadata"]["uid"]))
        recreated = build_rollout_member(ordinal, "b", pod={"uid": "new", "ready": False}, raft=None)
        members = tuple(recreated if m.ordinal == ordinal else m for m in self.observed.members)
        self.observed = dataclasses.replace(self.observed, members=members)

    def refresh_pods(self, _before: Observation) -> Observation:
        return self.observed

    def wait_for_change(self, *_args: t.Any) -> None:
        raise AssertionError("there is nothing to wait for")


def record_requests(observed: Observation, action: ReplacePod) -> list[t.Any]:
    fake: t.Any = FakeCluster(observed)
    update = RollingUpdate(fake, fake, LIMITS, PAUSE_ALLOWED, fake, fake, fake)
    assert update.act(action, UpgradeState(observed, evaluate_health(observed, LIMITS), Stability()))
    return list(fake.requests)


def test_write_pause_deletes_the_higher_ordinal_first_so_the_controller_recreates_both_pods() -> None:
    above = ReplacePod(2, 2, "", "uid-2", SecondPodToRestart(0, "uid-0"))
    assert record_requests(observe_rollout("aaa"), above) == [
        ("partition", 2),
        ("delete", 2, "uid-2"),
        ("delete", 0, "uid-0"),
    ]
    below = ReplacePod(0, 0, "", "uid-0", SecondPodToRestart(2, "uid-2"))
    assert record_requests(observe_rollout("abb", 1), below) == [
        ("delete", 2, "uid-2"),
        ("partition", 0),
        ("delete", 0, "uid-0"),
    ]


def test_rollback_with_a_write_pause_sets_the_partition_between_two_pods_and_then_deletes_both() -> None:
    observed = observe_rollout("aaa", 0, spec=ON_DELETE)
    action = decide_at_write_rate(observed, FAST, ROLLBACK_WITH_PAUSE)
    assert isinstance(action, ReplacePod)
    assert record_requests(observed, action) == [
        ("partition", 2),
        ("delete", 2, "uid-2"),
        ("delete", 1, "uid-1"),
    ]
