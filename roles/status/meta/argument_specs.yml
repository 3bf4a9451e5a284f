---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: One screen that says how a cluster is
    description:
      - Reads everything, changes nothing. The facts are in the variable status_health, how it ended in the job's statistics
        (an artifact in AWX) as placement_center_status.
    options:
      status_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      status_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      status_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      status_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      status_min_free_percent:
        description: How much of every volume must be free. Unless it is given, 10 percent where the account may read node statistics; 0 asks nothing.
        type: int
      status_measure_timeout:
        description: How many seconds it looks again where only volumes that no kubelet has measured since the start speak against health; 0 looks once.
        type: int
        default: 90
      status_content:
        description: Whether members are compared by what they hold; V(auto) where raft's numbers do not tell it, V(full) always, V(off) never.
        type: str
      status_checks:
        description: JMESPath conditions of your own, each with C(that) and C(says).
        type: list
        elements: dict
        default: []
      status_format:
        description: C(screen) for people, or C(json).
        type: str
        choices: [screen, json]
        default: screen
      status_must_pass:
        description: Fail unless the cluster is healthy.
        type: bool
        default: false
      status_what_if:
        description: Nodes and zones of which it says what their loss would cost.
        type: list
        elements: str
        default: []
