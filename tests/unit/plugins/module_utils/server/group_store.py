# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores share groups, and chooses their leaders, by RobustMQ's rules."""

import collections

from ansible_collections.robustmq.placement_center.plugins.module_utils.server.share_groups import ShareGroup

BROKER = 101
NODES = frozenset({1, 2, 3, BROKER})


class GroupStore:
    """The groups by their raft key."""

    def __init__(self, groups=()):
        self.groups, self.writes = {f"{each.tenant}/{each.name}": each for each in groups}, 0

    def list_groups(self, tenant=""):
        prefix = f"{tenant}/" if tenant else ""
        return list({each.name: each for key, each in self.groups.items() if key.startswith(prefix)}.values())

    def create(self, tenant, name):
        key = f"{tenant}/{name}"
        if key not in self.groups:
            counts = collections.Counter(each.leader for each in self.list_groups(tenant))
            self.groups[key] = ShareGroup(tenant, name, min(sorted(NODES), key=counts.__getitem__))
            self.writes += 1
        return self.groups[key]

    def delete(self, tenant, name):
        self.writes += bool(self.groups.pop(f"{tenant}/{name}", None))
