# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    version_added: 0.2.0
    short_description: Show the health of many clusters in one table
    description:
      - >-
        Checks one cluster for each host of the play. Each host's C(pc_) variables mean the same as in the status playbook. For
        an inventory of clusters, give the play a local connection, and set C(run_once) on the role.
      - The role changes no cluster. The result is in the variable C(fleet_health).
    options:
      fleet_format:
        description: >-
          The output format. C(screen) prints one table of all clusters, C(json) prints their results, and C(openmetrics) writes
          their metrics.
        type: str
        default: screen
      fleet_metrics_dest:
        description: A file, or the URL of a Pushgateway, that receives the metrics of all clusters.
        type: str
        default: ""
