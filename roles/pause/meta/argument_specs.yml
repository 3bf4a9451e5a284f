# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Pause or resume the updates of a cluster
    description:
      - >-
        Sets an annotation on the StatefulSet, and changes no pod. An update that is running elsewhere finishes its current step
        and stops. A new update stops immediately.
    options:
      pause_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      pause_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      pause_on:
        description: C(true) pauses updates. C(false) allows them again.
        type: bool
        default: true
