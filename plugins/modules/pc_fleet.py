#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_fleet
short_description: Check the health of many placement-center clusters at once
version_added: "0.2.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Runs the check of M(robustmq.placement_center.pc_health) on many clusters, concurrently and in one
    process. Changes nothing in the clusters.
  - A cluster that cannot be checked gets the state C(unknown), and does not delay the other clusters.
  - The connection and cluster options of this module are defaults for every entry of O(clusters).
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  clusters:
    description:
      - A list of dictionaries, one for each cluster. C(host) is a unique name for the cluster's row.
        C(options) is a dictionary with options of M(robustmq.placement_center.pc_health).
      - The module fails if a cluster whose options include C(must_pass) is not healthy.
      - By default, the clusters are the hosts of the play, and each host's C(pc_) variables give its options.
        Set C(run_once) on the task in that case.
      - The value is never logged, because it can contain kubeconfigs.
    type: raw
  format:
    description: V(screen) prints a table, V(json) prints the result, and V(openmetrics) only writes the
      metrics.
    type: str
    choices: [screen, json, openmetrics]
    default: screen
  metrics_dest:
    description: A file, or the C(http) or C(https) URL of a Pushgateway, that receives the metrics of all
      clusters. With O(format=openmetrics), the default is a file in the user's state directory. Check mode
      writes no metrics.
    type: str
"""

EXAMPLES = r"""
- name: Check the cluster of every host in the play
  robustmq.placement_center.pc_fleet:
  run_once: true

- name: Check two clusters, and fail unless the second is healthy
  robustmq.placement_center.pc_fleet:
    clusters:
      - host: staging
        options: {namespace: mq-staging}
      - host: europe
        options: {namespace: mq, context: europe, must_pass: true}
"""

RETURN = r"""
healthy:
  description: Whether every cluster was checked and is healthy.
  type: bool
  returned: unless the input is invalid
summary:
  description: The number of clusters in each state.
  type: str
  returned: unless the input is invalid
  sample: "3 clusters: 1 down, 2 healthy"
screen:
  description: The lines of the table, each with C(text) and C(state).
  type: list
  elements: dict
  returned: unless the input is invalid
clusters:
  description: One entry for each cluster, worst first.
  type: list
  elements: dict
  returned: unless the input is invalid
  contains:
    host:
      description: The inventory host.
      type: str
    namespace:
      description: The cluster's namespace. Empty if the host's variables do not give a valid one.
      type: str
    name:
      description: The StatefulSet's name. Empty if the host's variables do not give a valid one.
      type: str
    state:
      description: V(down), V(unknown), V(unhealthy), V(warning), V(hibernated) or V(healthy).
      type: str
    reason:
      description: The code of the first problem, or else of the first warning. Empty if there is neither.
      type: str
    message:
      description: The message for that code.
      type: str
    health:
      description: The result of M(robustmq.placement_center.pc_health) for the cluster, or its failure.
      type: dict
ambiguity:
  description: A warning if the inventory describes clusters and the run names none; otherwise empty.
  type: str
  returned: in the playbook C(fleet)
metrics_dest:
  description: The file or URL that received the metrics.
  type: str
  returned: if metrics were written
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import Unlogged, run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.fleet import (
    check_fleet,
)

SPEC: dict[str, t.Any] = {
    "clusters": {"type": Unlogged("raw")},
    "format": {"type": "str", "choices": ["screen", "json", "openmetrics"], "default": "screen"},
    "metrics_dest": {"type": "str"},
}


def main() -> None:
    """Entry point."""
    run(check_fleet, SPEC, read_only=True)


if __name__ == "__main__":
    main()
