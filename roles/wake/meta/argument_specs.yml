# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Start the members and the broker of a hibernated cluster
    description:
      - Clients are blocked until all members are running and their data has been compared.
      - If the role is interrupted, run it again to continue. The result is in the variable C(wake_result).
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
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      wake_confirm:
        description: The cluster's name, as confirmation for waking the members on volumes that another tool has restored.
        type: str
        version_added: 0.3.0
      wake_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next step, and before the role ends.
        type: raw
      wake_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      wake_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      wake_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      wake_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. If empty,
          no file is written.
        type: path
