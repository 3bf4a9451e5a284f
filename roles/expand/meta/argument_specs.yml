# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Expand the members' and the broker's PVCs online, one at a time
    description:
      - >-
        A pod restarts if its file system cannot grow while mounted. The broker also restarts if it is not Ready or has failed
        a write, which disconnects all MQTT clients.
      - A volume claim template is immutable, so the role finally deletes the StatefulSet without its pods and creates it again.
      - If the role is interrupted, run it again to continue. The result is in the variable C(expand_grown).
    options:
      expand_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      expand_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      expand_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      expand_size:
        description: The new size of every member's PVC, as a Kubernetes quantity. Required unless the broker's size is set.
        type: str
      expand_restart:
        description: Restart a member or the broker if its file system cannot grow while mounted. The usual health checks apply.
        type: bool
        default: true
      expand_measure:
        description: Wait until the kubelet reports the new file system size. This applies only if the account may read node statistics.
        type: bool
        default: true
      expand_stable_seconds:
        description: Seconds that the cluster must stay healthy before the next PVC is expanded, and before the role ends.
        type: raw
      expand_step_timeout:
        description: Seconds that the expansion of one PVC may make no progress, or that a health check may keep failing.
        type: raw
      expand_wait_patience:
        description: >-
          Seconds that the CSI driver may keep failing before the operation stops with the driver's error message. This is also
          the wait for a mounted file system to grow, before its member is restarted.
        type: raw
      expand_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      expand_broker_size:
        description: >-
          Size of the broker's PVC, which grows but never shrinks. If unset, the broker keeps its size, and a new broker gets the
          members' size, or 100Gi if that is 20Gi.
        type: str
        version_added: 0.4.0
      expand_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: str
