# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Restart the members one at a time, with health checks
    description:
      - >-
        Uses the same health checks as an update, and does not change the pod template. The member that leads the most raft groups
        restarts last.
      - >-
        If the role is interrupted, run it again to continue. Members that it has restarted within the last hour are skipped. After
        a completed run, a new run restarts the members again. The result is in the variable C(restart_result).
    options:
      restart_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      restart_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      restart_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      restart_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next member restarts, and before the role ends.
        type: raw
      restart_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      restart_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      restart_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      restart_min_free_percent:
        description: Minimum free space on every volume, in percent. 0 turns the check off and needs no permission to read node statistics.
        type: raw
      restart_write_probe:
        description: Send test writes to the leader and MQTT test messages through a broker, and check that both arrive.
        type: bool
        default: true
      restart_mqtt_secret:
        description: >-
          Secret in the broker's namespace with the C(username) and C(password) for MQTT test messages. By default, the broker's
          own.
        type: str
        version_added: 0.3.0
      restart_ordinal:
        description: Restart only the member with this ordinal.
        type: int
      restart_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: path
