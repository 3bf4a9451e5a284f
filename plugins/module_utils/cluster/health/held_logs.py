# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Works out from the raft metrics whether the log hold works, and how much room it has. Pure.

The server builds a snapshot every 100 entries. The log hold delays every build by at least 500 entries, also
on a healthy cluster. So a snapshot that is far behind the log shows that the hold works on that member.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from ...server import log_hold
from ...server.duties import LOG_HOLD
from ...server.profiles import Profile
from ..image_facts import ImageFacts
from ..model import Member, Observation, Reason, StatefulSetView
from .content import WriteRate, select_tightest_log

MIN_DELAYED_ENTRIES = 400
UNCONFIRMED_CAUSES = (
    "There may have been too few writes to tell whether the members keep their raft log. Or the members"
    " stopped keeping it because they reached a limit, such as less than"
    f" {log_hold.LIMITS.min_free_percent}% free disk space. To see which limit, search the pod logs for"
    " 'log hold:'."
)


def compute_room_by_group(sts: StatefulSetView | None, members: Iterable[Member]) -> dict[str, int]:
    """Return how many more entries the hold can keep, for each group in which it is seen to work.

    The hold must work on every member that answers, because any of them can become the leader. It must also
    be in the pod template, so that an update which removes it has the lower limits from its start.
    """
    answering = [member for member in members if member.raft]
    if not (sts and sts.has_log_hold and all(member.pod and member.pod.has_log_hold for member in answering)):
        return {}
    rooms = {}
    for group in {group for member in answering for group in member.raft or ()}:
        views = [view for member in answering if (view := (member.raft or {}).get(group)) and view.applied]
        if views and all((view.applied or 0) - (view.snapshot or 0) >= MIN_DELAYED_ENTRIES for view in views):
            longest = max((view.applied or 0) - (view.purged or 0) for view in views)
            rooms[group] = max(0, log_hold.LIMITS.max_entries - longest)
    return rooms


def may_still_be_confirmed(observation: Observation, write_rate: WriteRate) -> bool:
    """Return whether all members have the hold, but the group that limits the write rate does not show it."""
    pods = [member.pod for member in observation.members]
    if not (
        observation.sts and observation.sts.has_log_hold and all(pod and pod.has_log_hold for pod in pods)
    ):
        return False
    snapshots = observation.snapshot_behavior
    return select_tightest_log(write_rate, snapshots)[1] == snapshots.lag_threshold_entries


def is_purge_pending(observation: Observation) -> bool:
    """Return whether the hold may be delaying a purge, which happens once an absent member leaves raft."""
    limit = observation.snapshot_behavior.lag_threshold_entries
    views = [view for member in observation.members for view in (member.raft or {}).values()]
    return bool(observation.sts and observation.sts.has_log_hold) and any(
        (view.applied or 0) > limit for view in views
    )


def is_confirmed(observation: Observation) -> bool:
    """Return whether the metrics show a working log hold, and no raft group's hold is in doubt."""
    return bool(observation.snapshot_behavior.hold_room_entries) and not _list_unconfirmed_groups(observation)


def describe_for_plan(observation: Observation) -> list[str]:
    """Return the notes that say to which raft groups the write rate limit of a plan applies."""
    if not (observation.sts and observation.sts.has_log_hold):
        return []
    notes = []
    if rooms := observation.snapshot_behavior.hold_room_entries:
        notes.append(
            "No write rate limit applies to a raft group whose log the members keep for a restarting member"
            f" (the log hold), while that log has space left. They can still keep {_format_rooms(rooms)}."
        )
    if groups := _list_unconfirmed_groups(observation):
        notes.append(
            "A member that is down can catch up only if the others keep their raft log for it (the log"
            f" hold). Could not confirm that they do so in raft group(s) {', '.join(groups)}."
            f" {UNCONFIRMED_CAUSES}"
        )
    if not notes:
        notes.append(
            "The write rate limit applies to this run, because the cluster is too new to show that its log"
            " hold works. After a few hundred more raft writes, the limit no longer applies."
        )
    return notes


def list_status_warnings(observation: Observation, profile: Profile) -> Iterator[Reason]:
    """Yield a warning that offers the log hold, or the state of the hold while a member depends on it."""
    sts = observation.sts
    if sts is None or sts.replicas < 2:
        return
    if not ImageFacts.from_annotations(profile, sts.annotations).can_offer(sts.image, LOG_HOLD):
        return
    if not sts.has_log_hold:
        entries = profile.raft_snapshots.lag_threshold_entries
        text = (
            "The log hold is off, so the raft log is not kept for a member that is down. A member that misses"
            f" {entries} raft log entries loses records."
        )
        yield Reason("log_not_held", text)
        return

    rooms = observation.snapshot_behavior.hold_room_entries
    is_member_absent = not all(member.raft for member in observation.members)
    if rooms and (is_member_absent or min(rooms.values()) < log_hold.LIMITS.max_entries / 2):
        yield Reason(
            "log_held",
            "The members are keeping their raft log so that a member that is down or lagging can catch up."
            f" Until the log reaches its size limit, they can keep another {_format_rooms(rooms)}.",
        )
    if is_member_absent and (groups := _list_unconfirmed_groups(observation)):
        text = (
            "A member is down or not answering, and may lose records unless the others keep their raft log"
            " for it (the log hold). Could not confirm that they do so in raft group(s)"
            f" {', '.join(groups)}."
        )
        hint = (
            "Start the member that is down. Then run the ``status`` playbook, which checks whether that"
            " member has all records."
        )
        yield Reason("log_not_held", f"{text} {UNCONFIRMED_CAUSES}", hint=hint)


def _list_unconfirmed_groups(observation: Observation) -> list[str]:
    """Return the groups that have purged log entries, and in which the hold is not seen to work."""
    purged = {
        group for member in observation.members for group, view in (member.raft or {}).items() if view.purged
    }
    return sorted(purged - observation.snapshot_behavior.hold_room_entries.keys())


def _format_rooms(rooms: Mapping[str, int]) -> str:
    return ", ".join(f"{entries} entries in {group}" for group, entries in sorted(rooms.items()))
