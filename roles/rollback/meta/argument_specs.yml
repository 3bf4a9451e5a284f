# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Return all members to an earlier revision, with health checks
    description:
      - >-
        The most recently updated member is rolled back first. A pod that is stuck on a broken revision is replaced. The result
        is in the variable C(rollback_steps).
      - >-
        If the rollback fails, or stops for any reason except a pause, the role collects a support bundle. The failure message
        gives the original error, followed by the path of the bundle.
    options:
      rollback_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      rollback_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      rollback_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      rollback_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next member restarts, and before the role ends.
        type: raw
      rollback_step_timeout:
        description: >-
          Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus
          the time that the cluster must stay healthy.
        type: raw
      rollback_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      rollback_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      rollback_min_free_percent:
        description: Minimum free space on every volume, in percent. 0 turns the check off and needs no permission to read node statistics.
        type: raw
      rollback_in_place:
        description: If only the image changes, restart each server inside its pod.
        type: bool
        default: true
      rollback_write_probe:
        description: Send test writes to the leader and MQTT test messages through a broker, and check that both arrive.
        type: bool
        default: true
      rollback_mqtt_secret:
        description: >-
          Secret in the broker's namespace with the C(username) and C(password) for MQTT test messages. By default, the broker's
          own.
        type: str
        version_added: 0.3.0
      rollback_rest_partition:
        description: >-
          The StatefulSet partition to set at the end. Any value but 0 means at least the number of members, so that updates made
          outside this collection restart no member.
        type: int
        default: 0
      rollback_revision:
        description: Name of the revision to return to. Empty means the revision from which the last update started.
        type: str
        default: ""
      rollback_unfinished_only:
        description: Roll back only an unfinished update. If the last update has finished, change nothing.
        type: bool
        default: false
      rollback_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: path
      rollback_evidence:
        description: Collect a redacted support bundle if the operation fails.
        type: bool
        default: true
      rollback_evidence_dest:
        description: >-
          Directory on the controller for the support bundle. Empty means C(~/.local/state/robustmq-placement-center/evidence)
          (follows C($XDG_STATE_HOME)).
        type: path
        default: ""
