# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""For how long writes will stop, and the plan that says so. Pure.

A leader that is back before its followers lose patience leads on in its term; one that is away for longer
is replaced by an election (measured on RobustMQ v0.4.11, where leadership cannot be handed over). Patience
is a lease of the longest election timeout, and on top of it the timeout that each process has drawn
(openraft 0.9.24, ``raft_core.rs``: with 10 to 20 s, writes wait for 33 s and more).
"""

from __future__ import annotations

import typing as t

from ..cluster import members as cluster_members
from ..cluster.content import format_log_window_warning
from ..cluster.model import Health, Observation
from ..operation.downtime_estimates import RestartCosts
from ..server.versions import parse_image_tag
from . import candidates

AUTO_ORDER = "auto"  # the order that is expected to cost less


class Forecast(t.NamedTuple):
    """What is expected on average, so that the number of elections need not be whole."""

    elections: float
    write_gap_ms: int


def estimate_order_cost(
    order: t.Sequence[int], members: int, leads: t.Mapping[str, int | None], costs: RestartCosts
) -> Forecast:
    """Walk through an order: the elections of all groups, and the gap of the group that waits longest.

    :param order: the ordinals that will go, in turn. :param members: how many there are in all. :param leads:
        group -> the ordinal that leads it now.
    """
    upsets = costs.extra_elections_per_restart * len(order)
    elections = []
    gaps = []
    for leader in leads.values():
        if leader in order:
            own, gap = _estimate_group_cost(order.index(leader), len(order), members, costs)
            elections.append(own + upsets)
            gaps.append(gap + upsets * costs.estimate_election_ms(members - 1))

    return Forecast(round(sum(elections), 2), round(max(gaps, default=0)))


def _estimate_group_cost(at: int, going: int, members: int, costs: RestartCosts) -> tuple[float, float]:
    """Elections and milliseconds of one group, from the turn of its leader on."""
    followers = members - 1
    if not followers or costs.downtime_ms <= costs.estimate_first_vote_ms(followers):
        return 0, costs.downtime_ms

    # Each follower is as likely to be the heir, and has a turn of its own if it is still to go.
    later = [_estimate_group_cost(heir, going, members, costs) for heir in range(at + 1, going)]
    elections = sum(elections for elections, _gap in later) / followers
    gap = sum(gap for _elections, gap in later) / followers
    return 1 + elections, costs.estimate_election_ms(followers) + gap


def list_restart_orders(
    ordinals: t.Sequence[int], leads: t.Mapping[str, int | None]
) -> dict[str, tuple[int, ...]]:
    """Both orders that an update can take: by ordinal, the highest first; and leaders last."""
    leaders = list(leads.values())
    return {
        "ordinal": tuple(sorted(ordinals, reverse=True)),
        "leader_last": tuple(sorted(ordinals, key=lambda ordinal: (leaders.count(ordinal), -ordinal))),
    }


def choose_least_disruptive_order(
    forecasts: t.Mapping[str, t.Mapping[str, t.Any]], costs: RestartCosts
) -> str:
    """The order in which writes wait less; by ordinal where it is the same, since that keeps a partition.

    Also where members that are back may be cut off: leaders last took 20 s on v0.1.28, and the other 3 s.
    """
    saves = forecasts["leader_last"]["write_gap_ms"] < forecasts["ordinal"]["write_gap_ms"]
    return "leader_last" if saves and not costs.reconnect_seconds else "ordinal"


def build_plan(
    seen: Observation,
    verdict: Health,
    image: str,
    order: str,
    costs: RestartCosts,
    clients_feel: str = "",
    going: t.Sequence[int] | None = None,
) -> dict[str, t.Any]:
    """Who goes when, what both orders are expected to cost, and what no order spares; ``clients_feel`` is the
    profile's. :param going: ordinals; None is all.
    """
    leads = _get_leader_ordinals(seen, verdict)
    orders = list_restart_orders([m.ordinal for m in seen.members] if going is None else going, leads)

    forecasts = {}
    for name, ordinals in orders.items():
        expected = estimate_order_cost(ordinals, len(seen.members), leads, costs)
        forecasts[name] = {"order": list(ordinals), **expected._asdict()}

    if order == AUTO_ORDER:
        order = choose_least_disruptive_order(forecasts, costs)

    pods = {m.ordinal: m.pod for m in seen.members}
    members = []
    for ordinal in orders[order]:
        pod = pods[ordinal]
        members.append(
            {
                "ordinal": ordinal,
                "name": pod.name if pod else "",
                "from": parse_image_tag(pod.image) if pod else None,
                "to": parse_image_tag(image),
                "leads": sorted(name for name, leader in leads.items() if leader == ordinal),
            }
        )

    notes = format_log_window_warning(seen.snapshot_behavior, costs.downtime_ms)
    if costs.reconnect_seconds:
        notes.append(
            f"a member that is back may be cut off for up to {costs.reconnect_seconds} s, while its leader"
            " calls the old address; the others write meanwhile"
        )
    if clients_feel:
        notes.append(clients_feel)
    return {"order": order, "members": members, "forecast": forecasts, "notes": notes}


def format_plan(made: t.Mapping[str, t.Any]) -> list[str]:
    """The plan for people."""
    found = []
    for m in made["members"]:
        name = m["name"] or m["ordinal"]
        versions = m["to"] if m["from"] == m["to"] else f"{m['from'] or '?'} -> {m['to']}"
        line = f"plan: {name}  {versions}"
        if m["leads"]:
            line += f", leads {', '.join(m['leads'])}"
        found.append(line)

    order = made["order"]
    forecasts = made["forecast"]
    other = next(name for name in forecasts if name != order)
    expected = _format_forecast(forecasts[order])
    otherwise = _format_forecast(forecasts[other])
    found.append(f"forecast: {expected} (order {other}: {otherwise})")

    found += [f"note: {note}" for note in made["notes"]]
    return found


def _format_forecast(forecast: t.Mapping[str, t.Any]) -> str:
    return f"elections {forecast['elections']:g}, writes wait {forecast['write_gap_ms'] / 1000:.1f} s in all"


def estimate_remaining_cost(
    seen: Observation, verdict: Health, group: str, leader_last: bool, back: bool, costs: RestartCosts
) -> dict[str, t.Any]:
    """What the members that are still to go are expected to cost one group, from here on."""
    order: list[int] = []
    if seen.sts:
        left = cluster_members.list_outdated_members(seen, seen.sts)
        while left:
            after = candidates.choose_next_member(verdict, seen.sts, left, leader_last, back)
            order.append(after.ordinal)
            left.remove(after)

    leads = {name: leader for name, leader in _get_leader_ordinals(seen, verdict).items() if name == group}
    expected = estimate_order_cost(order, len(seen.members), leads, costs)
    return {"group": group, **expected._asdict()}


def _get_leader_ordinals(seen: Observation, verdict: Health) -> dict[str, int | None]:
    ids = {m.id: m.ordinal for m in seen.members}
    return {g.name: ids.get(g.leader or 0) for g in verdict.groups}
