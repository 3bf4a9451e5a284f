# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the requests that find all consumer offsets, because no call lists them. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Iterator

from ...server.consumer_offsets import SHARE_PREFIX, Group, build_group


class OffsetQuery(t.NamedTuple):
    """A request for the offsets of the groups that are named PREFIX or PREFIX/..."""

    prefix: Group
    name_start: str = ""  # set if the groups' names end with their topic

    def derive_group(self, topic: str) -> Group:
        """Return the group to which a listed offset would belong. The reply can include other groups."""
        return self.prefix._replace(name=self.name_start + topic) if self.name_start else self.prefix


def list_queries(
    tenant: str, client_id: str, topic_filter: str, first_levels: Iterable[str]
) -> Iterator[OffsetQuery]:
    """Yield the queries of a subscription. ``first_levels`` are those of all topics."""
    start = build_group(tenant, client_id, topic_filter, "").name
    if topic_filter.startswith(SHARE_PREFIX):  # one group reads all topics
        yield OffsetQuery(Group(tenant, topic_filter.removeprefix(SHARE_PREFIX)))
    elif topic_filter in ("#", "+"):
        yield from (OffsetQuery(Group(tenant, start + level), start) for level in first_levels)
    elif "/" in topic_filter and (topic_filter[0] == "$" or "+" in topic_filter or topic_filter[-1] == "#"):
        yield OffsetQuery(Group(tenant, start.rpartition("/")[0]), start)
    else:
        yield OffsetQuery(Group(tenant, start + topic_filter))
