# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""Prints one line per cluster at the end of a run."""

from __future__ import annotations

DOCUMENTATION = r"""
name: summary
type: aggregate
short_description: Print one line per placement-center cluster at the end of a run
version_added: "0.1.0"
description:
  - For an inventory with one host per cluster, prints a table with the result of each cluster. Clusters that
    need attention come first. The table includes the clusters that the play never reached.
  - Reads the results of this collection's modules and changes nothing.
requirements:
  - Enable it, for example with C(callbacks_enabled = robustmq.placement_center.summary) in C(ansible.cfg).
author: The robustmq.placement_center developers (!UNKNOWN)
"""

import typing as t

from ansible.plugins.callback import CallbackBase
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import fleet


class CallbackModule(CallbackBase):
    """The callback that records each cluster's latest result and prints a table when the run ends."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "robustmq.placement_center.summary"
    CALLBACK_NEEDS_ENABLED = True

    # This class uses the result's underscore attributes because every supported ansible-core has them.
    def __init__(self) -> None:
        super().__init__()
        self._tracked_hosts: list[str] = []  # the hosts of all plays that ran a module of this collection
        self._hosts: list[str] = []  # the hosts of the current play
        self._lines: dict[str, fleet.ClusterResultLine] = {}

    def v2_playbook_on_play_start(self, play: t.Any) -> None:
        """Record all hosts of the play, before ``serial`` splits them into batches."""
        manager = play.get_variable_manager()
        self._hosts = [
            host.name for host in manager._inventory.get_hosts(play.hosts, ignore_restrictions=True)
        ]

    def v2_runner_on_ok(self, result: t.Any) -> None:
        """Record a successful task."""
        self._record_result(result, failed=False)

    def v2_runner_on_failed(self, result: t.Any, ignore_errors: bool = False) -> None:
        """Record a failed task, unless its errors are ignored."""
        if not ignore_errors:
            self._record_result(result, failed=True)

    def v2_runner_on_unreachable(self, result: t.Any) -> None:
        """Record an unreachable host."""
        if not self._track_hosts_if_collection_task(result):
            return
        host = result._host.get_name()
        self._lines[host] = fleet.build_unreachable_host_line(host, str(result._result.get("msg", "")))

    def v2_playbook_on_stats(self, stats: t.Any) -> None:
        """Print the table of results, one line per cluster, if any module of this collection ran."""
        if not self._tracked_hosts:
            return
        self._display.banner("CLUSTERS")
        for line in fleet.format_table(self._lines.values(), self._tracked_hosts):
            self._display.display(line)

    def _track_hosts_if_collection_task(self, result: t.Any) -> bool:
        ours = _get_action_name(result).startswith(fleet.COLLECTION_PREFIX)
        if ours:
            self._tracked_hosts += [host for host in self._hosts if host not in self._tracked_hosts]
        return ours

    def _record_result(self, result: t.Any, failed: bool) -> None:
        if not self._track_hosts_if_collection_task(result):
            return
        if _get_action_name(result) == fleet.FLEET_ACTION and "clusters" in result._result:
            self._lines |= {line.host: line for line in fleet.list_fleet_lines(result._result["clusters"])}
            return
        host = result._host.get_name()
        line = fleet.update_cluster_line(
            host,
            _get_action_name(result),
            result._result,
            failed,
            self._lines.get(host),
        )
        if line is not None:
            self._lines[host] = line


def _get_action_name(result: t.Any) -> str:
    return str(result._task.resolved_action or result._task.action)
