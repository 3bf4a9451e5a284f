# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Back up a healthy cluster and stop its broker and all its members
    description:
      - >-
        The C(backup) role creates the backup, and its variables apply. The C(wake) role starts the members and the broker again.
      - If the role is interrupted, run it again to continue. The result is in the variable C(hibernate_result).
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
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      hibernate_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next step, and before the role ends.
        type: raw
      hibernate_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      hibernate_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      hibernate_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      hibernate_backup:
        description: Back up the cluster before stopping it.
        type: bool
        default: true
      hibernate_move:
        description: >-
          Prepare a move to another Kubernetes cluster. The broker stops before the backup, which goes to the restic repository,
          and C(wake) then needs a confirmation.
        type: bool
        default: false
        version_added: 0.7.0
      hibernate_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. If empty,
          no file is written.
        type: path
