---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Backs a healthy cluster up, and stops all its members
    description:
      - The backup is made by the role of that name, and follows its variables.
    options:
      hibernate_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      hibernate_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      hibernate_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      hibernate_backup:
        description: Make a backup first.
        type: bool
        default: true
      hibernate_stable_seconds:
        description: Seconds that everything must be proven without a break before the next step, and before the end.
        type: int
      hibernate_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      hibernate_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      hibernate_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      hibernate_receipt_dest:
        description: Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; empty is no file.
        type: path
