# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Show the revisions of a cluster and which revision each member runs
    description:
      - The role changes nothing. The result is in the variable C(history_found).
    options:
      history_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      history_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      history_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      history_format:
        description: The output format. C(screen) prints a table, and C(json) prints the result as JSON.
        type: str
        default: screen
