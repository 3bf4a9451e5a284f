---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Brings all members back to an earlier revision, each behind proof
    description:
      - The newest first. A pod that is stuck on a broken revision is replaced.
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
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      rollback_revision:
        description: Name of the revision; empty is the one from which the last update began.
        type: str
        default: ""
      rollback_unfinished_only:
        description: Take back only an update that has not come to its end; otherwise change nothing.
        type: bool
        default: false
      rollback_stable_seconds:
        description: Seconds that everything must be proven without a break before the next member goes, and before the end.
        type: int
      rollback_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      rollback_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      rollback_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      rollback_min_free_percent:
        description: How much of every volume must be free; 0 asks nothing, and needs no right to node statistics.
        type: int
      rollback_write_probe:
        description: Write through the leader meanwhile, and read it back at the end.
        type: bool
        default: true
      rollback_pause_writes:
        description: Seconds for which writes may stand still while a member is away, where it would miss more than the server's log keeps.
        type: int
      rollback_rest_partition:
        description: The partition to leave at the end; any but 0 is at least the number of members, and guards them against updates made past this collection.
        type: int
        default: 0
      rollback_evidence:
        description: Collect evidence into one redacted archive when it fails.
        type: bool
        default: true
      rollback_evidence_dest:
        description: Folder for it, on the controller; empty is C(~/.local/state/robustmq-placement-center/evidence) (C($XDG_STATE_HOME)).
        type: path
        default: ""
      rollback_receipt_dest:
        description: >-
          Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; not given is
          C(~/.local/state/robustmq-placement-center/receipts) (C($XDG_STATE_HOME)), empty is no file.
        type: path
