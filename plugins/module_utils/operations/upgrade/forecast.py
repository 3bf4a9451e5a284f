# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how long a rolling update interrupts writes, and builds the plan that shows the estimate. Pure.

A leader that returns before its followers time out stays the leader, in the same term. A leader that is down
for longer is replaced by an election. This was measured on RobustMQ v0.4.11, which cannot transfer
leadership.

A follower first waits for the leader lease, which equals the longest election timeout, and then for its own
random election timeout (openraft 0.9.24, ``raft_core.rs``). With election timeouts of 10 to 20 s, writes are
blocked for 33 s or more.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ...cluster import members as cluster_members
from ...cluster.health import held_logs
from ...cluster.health.content import format_write_rate_warning
from ...cluster.model import Health, Observation
from ...engine.restarts.downtime_estimates import RestartCosts
from ...server.versions import parse_image_tag
from . import candidates

AUTO_ORDER = "auto"  # selects the restart order with the shorter expected write gap
LONG_REPLAY_MS = 5000  # the plan explains a replay from this duration on


class DisruptionForecast(t.NamedTuple):
    """The raft elections and the write outage that a restart order is expected to cause.

    The values are averages, so ``elections`` can be a fraction.
    """

    elections: float
    write_gap_ms: int


def estimate_restart_order_disruption(
    order: Sequence[int],
    member_count: int,
    leader_by_group: Mapping[str, int | None],
    costs: RestartCosts,
) -> DisruptionForecast:
    """Estimate the raft elections and the write outage caused by restarting the members in this order.

    The elections are summed over all raft groups. The write outage is the longest of any one group.

    :param order: the ordinals of the members to restart, in sequence.
    :param member_count: the number of members in the cluster.
    :param leader_by_group: the ordinal of each raft group's current leader.
    """
    extra_elections = costs.extra_elections_per_restart * len(order)
    elections = []
    gaps_ms = []
    for leader in leader_by_group.values():
        if leader in order:
            group_elections, gap_ms = _estimate_raft_group_disruption(
                order.index(leader), len(order), member_count, costs
            )
            elections.append(group_elections + extra_elections)
            gaps_ms.append(gap_ms + extra_elections * costs.estimate_election_downtime_ms(member_count - 1))

    return DisruptionForecast(round(sum(elections), 2), round(max(gaps_ms, default=0)))


def _estimate_raft_group_disruption(
    leader_position: int, restart_count: int, member_count: int, costs: RestartCosts
) -> tuple[float, float]:
    """Estimate one raft group's number of elections, and its write outage in milliseconds.

    The estimate covers the restart of the group's leader and all later restarts.
    """
    follower_count = member_count - 1
    if not follower_count or costs.downtime_ms <= costs.estimate_ms_until_election_starts(follower_count):
        return 0, costs.downtime_ms

    # Each follower is equally likely to win. A new leader that is restarted later causes another election.
    successor_costs = [
        _estimate_raft_group_disruption(position, restart_count, member_count, costs)
        for position in range(leader_position + 1, restart_count)
    ]
    elections = sum(elections for elections, _gap_ms in successor_costs) / follower_count
    gap_ms = sum(gap_ms for _elections, gap_ms in successor_costs) / follower_count
    return 1 + elections, costs.estimate_election_downtime_ms(follower_count) + gap_ms


def list_restart_orders(
    ordinals: Sequence[int], leader_by_group: Mapping[str, int | None]
) -> dict[str, tuple[int, ...]]:
    """Return both possible restart orders by name: highest ordinal first, and raft leaders last."""
    leaders = list(leader_by_group.values())
    return {
        "ordinal": tuple(sorted(ordinals, reverse=True)),
        "leader_last": tuple(sorted(ordinals, key=lambda ordinal: (leaders.count(ordinal), -ordinal))),
    }


def choose_least_disruptive_order(forecasts: Mapping[str, Mapping[str, t.Any]], costs: RestartCosts) -> str:
    """Return the restart order that is expected to block writes for less time.

    The result is ``ordinal`` (highest ordinal first) or ``leader_last``. A tie gives ``ordinal``, because
    that order works through the StatefulSet's partition.

    The result is also ``ordinal`` on server versions where a restarted member can be cut off from its leader.
    On RobustMQ v0.1.28, ``leader_last`` took 20 s and ``ordinal`` took 3 s.
    """
    has_shorter_gap = forecasts["leader_last"]["write_gap_ms"] < forecasts["ordinal"]["write_gap_ms"]
    return "leader_last" if has_shorter_gap and not costs.reconnect_seconds else "ordinal"


def build_rollout_plan(
    observation: Observation,
    health: Health,
    image: str,
    order: str,
    costs: RestartCosts,
    client_impact_warning: str = "",
    restart_ordinals: Sequence[int] | None = None,
    is_canary: bool = False,
) -> dict[str, t.Any]:
    """Return the plan of a rolling update.

    The plan lists the members in restart order. It also has the expected disruption for each possible order,
    and notes for the user.

    :param client_impact_warning: a note on how a restart stalls clients; empty if it does not.
    :param restart_ordinals: the members to restart. None means all members.
    :param is_canary: the update pauses after its first member.
    """
    leader_by_group = _get_leader_ordinals(observation, health)
    orders = list_restart_orders(
        [member.ordinal for member in observation.members] if restart_ordinals is None else restart_ordinals,
        leader_by_group,
    )
    if is_canary:
        orders = {name: ordinals[:1] for name, ordinals in orders.items()}

    forecasts = {}
    for name, ordinals in orders.items():
        forecast = estimate_restart_order_disruption(
            ordinals, len(observation.members), leader_by_group, costs
        )
        forecasts[name] = {"order": list(ordinals), **forecast._asdict()}

    if order == AUTO_ORDER:
        order = choose_least_disruptive_order(forecasts, costs)

    pods = {member.ordinal: member.pod for member in observation.members}
    members = []
    for ordinal in orders[order]:
        pod = pods[ordinal]
        members.append(
            {
                "ordinal": ordinal,
                "name": pod.name if pod else "",
                "from": parse_image_tag(pod.image) if pod else None,
                "to": parse_image_tag(image),
                "leads": sorted(name for name, leader in leader_by_group.items() if leader == ordinal),
            }
        )

    snapshots = observation.snapshot_behavior
    notes = (
        []
        if held_logs.is_confirmed(observation)
        else format_write_rate_warning(snapshots, costs.max_downtime_seconds)
    )
    notes += held_logs.describe_for_plan(observation)
    if costs.replay_ms >= LONG_REPLAY_MS:
        notes.append(
            f"A restarted member first reads its write-ahead files, for about {costs.replay_ms // 1000} s."
            " While a raft leader does so, new MQTT connections wait or fail."
        )
    if costs.reconnect_seconds:
        notes.append(
            f"A restarted member may be cut off from the cluster for up to {costs.reconnect_seconds} s,"
            " because the raft leader still uses its old address. The other members accept writes meanwhile."
        )
    if len(observation.members) == 1:
        notes = [
            "DOWNTIME: the cluster has one member, so it serves no client until that member has restarted."
        ]
    elif client_impact_warning:
        notes.append(client_impact_warning)
    return {"order": order, "members": members, "forecast": forecasts, "notes": notes}


def format_rollout_plan(plan: Mapping[str, t.Any]) -> list[str]:
    """Return the plan as progress lines: one per member, then the forecast and the notes."""
    lines = []
    for member in plan["members"]:
        name = member["name"] or member["ordinal"]
        versions = (
            member["to"] if member["from"] == member["to"] else f"{member['from'] or '?'} -> {member['to']}"
        )
        line = f"plan: restart {name}  {versions}"
        if member["leads"]:
            line += f", raft leader of {', '.join(member['leads'])}"
        lines.append(line)

    order = plan["order"]
    forecasts = plan["forecast"]
    other_order = next(name for name in forecasts if name != order)
    chosen_cost = _format_forecast(forecasts[order])
    other_cost = _format_forecast(forecasts[other_order])
    lines.append(f"forecast: {chosen_cost} (with order {other_order}: {other_cost})")

    lines += [f"note: {note}" for note in plan["notes"]]
    return lines


def _format_forecast(forecast: Mapping[str, t.Any]) -> str:
    return (
        f"{forecast['elections']:g} raft election(s),"
        f" writes blocked for {forecast['write_gap_ms'] / 1000:.1f} s in total"
    )


def estimate_remaining_restart_disruption(
    observation: Observation,
    health: Health,
    group: str,
    leader_last: bool,
    is_rollback: bool,
    costs: RestartCosts,
) -> dict[str, t.Any]:
    """Estimate one raft group's elections and write outage for restarting all outdated members."""
    order: list[int] = []
    if observation.sts:
        outdated = cluster_members.list_outdated_members(observation, observation.sts)
        while outdated:
            member = candidates.choose_next_member_to_update(
                health, observation.sts, outdated, leader_last, is_rollback
            )
            order.append(member.ordinal)
            outdated.remove(member)

    leader_by_group = {
        name: leader for name, leader in _get_leader_ordinals(observation, health).items() if name == group
    }
    forecast = estimate_restart_order_disruption(order, len(observation.members), leader_by_group, costs)
    return {"group": group, **forecast._asdict()}


def _get_leader_ordinals(observation: Observation, health: Health) -> dict[str, int | None]:
    ordinal_by_id = {member.id: member.ordinal for member in observation.members}
    return {group.name: ordinal_by_id.get(group.leader or 0) for group in health.groups}
