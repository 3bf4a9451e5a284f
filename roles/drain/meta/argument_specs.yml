# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Move the members and the broker off some nodes, one at a time
    description:
      - >-
        Members move to other nodes with the same health checks as in an update. The member that leads the most raft groups moves
        after the others. A managed broker on those nodes moves last, which disconnects all MQTT clients.
      - If a member has no other node to run on, the role fails before it changes anything. The nodes stay cordoned.
      - >-
        If the role is interrupted, run it again to continue. The result is in the variable C(drain_result). Its key C(free) lists
        the nodes that no longer have a member.
    options:
      drain_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      drain_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      drain_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      drain_stable_seconds:
        description: >-
          Seconds that the cluster must stay healthy before the next member restarts. If you set it, the role also waits that long
          at its end.
        type: raw
      drain_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      drain_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      drain_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      drain_min_free_percent:
        description: Minimum free space on every volume, in percent. 0 turns the check off and needs no permission to read node statistics.
        type: raw
      drain_write_probe:
        description: Send test writes to the leader and MQTT test messages through a broker, and check that both arrive.
        type: bool
        default: true
      drain_mqtt_secret:
        description: >-
          Secret in the broker's namespace with the C(username) and C(password) for MQTT test messages. By default, the broker's
          own.
        type: str
        version_added: 0.3.0
      drain_nodes:
        description: Names of the nodes to drain.
        type: list
        elements: str
        required: true
      drain_cordon:
        description: Cordon the nodes first, and leave them cordoned. If false, the nodes must already be cordoned.
        type: bool
        default: false
      drain_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: path
