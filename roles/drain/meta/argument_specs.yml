---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Frees nodes of members, each behind proof
    description:
      - Members go to other nodes through the gates of an update; who leads most goes last.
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
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      drain_nodes:
        description: Names of the nodes, one or several.
        type: list
        elements: str
        required: true
      drain_cordon:
        description: Cordon them first; they stay so. Without it they must be cordoned already.
        type: bool
        default: false
      drain_stable_seconds:
        description: Seconds that everything must be proven without a break before the next member goes, and before the end.
        type: int
      drain_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      drain_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      drain_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      drain_min_free_percent:
        description: How much of every volume must be free; 0 asks nothing, and needs no right to node statistics.
        type: int
      drain_write_probe:
        description: Write through the leader meanwhile, and read it back at the end.
        type: bool
        default: true
      drain_pause_writes:
        description: Seconds for which writes may stand still while a member is away, where it would miss more than the server's log keeps.
        type: int
      drain_receipt_dest:
        description: >-
          Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; not given is
          C(~/.local/state/robustmq-placement-center/receipts) (C($XDG_STATE_HOME)), empty is no file.
        type: path
