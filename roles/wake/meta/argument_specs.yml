---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Starts the members of a cluster that hibernates
    description:
      - Clients are kept away until all are there and compared.
    options:
      wake_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      wake_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      wake_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      wake_stable_seconds:
        description: Seconds that everything must be proven without a break before the next step, and before the end.
        type: int
      wake_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      wake_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      wake_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      wake_receipt_dest:
        description: Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; empty is no file.
        type: path
