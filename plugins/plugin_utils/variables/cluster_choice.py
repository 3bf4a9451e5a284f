# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether a run could act on another cluster than the inventory describes. Pure."""

from __future__ import annotations

import itertools
import typing as t
from collections.abc import Iterable, Mapping

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import strip_backticks

CLUSTER_SELECTORS = ("pc_kubeconfig", "pc_context", "pc_namespace", "pc_name")
DEFAULT_NAMES = {"pc_namespace": "robustmq", "pc_name": "placement-center"}
MAX_NAMED_HOSTS = 3
Settings = Mapping[str, str]  # playbook variables as text; empty means unset


class Doubt(t.NamedTuple):
    """A difference between the run's cluster and the inventory."""

    error: Refused
    is_explicit: bool  # the run names its cluster, so a warning is enough

    @property
    def warning(self) -> str:
        """The error and its hint, for a run that may continue."""
        return strip_backticks(self.error.full_message)


def check_ignored_hosts(
    local: Settings, others: Iterable[tuple[str, Settings]], overrides: Settings
) -> list[Doubt]:
    """Return a doubt if a run without ``pc_hosts`` ignores inventory hosts that describe clusters.

    A host that only shares the settings of the group ``all`` with localhost describes no cluster of its own.

    :param local: what the inventory sets for localhost.
    :param others: the name and the inventory's settings of each other host. Only the first few may be read.
    :param overrides: the cluster selectors that the run sets outside the inventory.
    """
    described = (
        host for host, settings in others if any(local.get(name) != value for name, value in settings.items())
    )
    hosts = list(itertools.islice(described, MAX_NAMED_HOSTS))
    if not hosts:
        return []
    error = Refused(
        "bad_input",
        f"The inventory describes clusters, such as {', '.join(hosts)}, but pc_hosts is not set. Without"
        " pc_hosts, a playbook ignores these hosts and uses the settings of localhost.",
        f"Select an inventory host or group, as in ``-e pc_hosts={hosts[0]}``. To ignore the inventory's"
        " hosts, add ``-e pc_hosts=localhost``.",
    )
    return [Doubt(error, is_explicit=any(overrides.values()))]


def check_overridden_selectors(host: str, settings: Settings, overrides: Settings) -> list[Doubt]:
    """Return a doubt for each cluster selector of an inventory host that the run replaces or empties.

    The messages show no value, because a kubeconfig may be given inline.
    """
    doubts = []
    for name, value in overrides.items():
        if settings.get(name, value) != value:
            source = "an extra variable" if value else "an empty extra variable"
            error = Refused(
                "bad_input",
                f"The inventory sets {name} for the host {host}, but {source} overrides it. The playbook"
                " therefore does not select the cluster that the inventory describes.",
                f"Remove {name} from the extra variables or the AWX survey, and select the cluster with"
                " ``pc_hosts``.",
            )
            doubts.append(Doubt(error, is_explicit=bool(value)))
    return doubts
