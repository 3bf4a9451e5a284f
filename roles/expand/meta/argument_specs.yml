---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Grows the members' claims while they serve, one at a time
    description:
      - No pod is restarted where the driver grows mounted volumes. May be killed at any moment; run again it goes on.
    options:
      expand_size:
        description: The size of every claim, as a Kubernetes quantity.
        type: str
        required: true
      expand_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      expand_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      expand_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      expand_restart:
        description: Restart a member, behind the gates, whose file system does not grow while it is mounted.
        type: bool
        default: true
      expand_measure:
        description: Wait until the kubelet has measured the file system's new size, where the account may read node statistics.
        type: bool
        default: true
      expand_stable_seconds:
        description: Seconds that everything must be healthy without a break before the next claim, and before the end.
        type: int
      expand_step_timeout:
        description: Seconds that one claim may stand still, and a shut gate may stay shut.
        type: int
      expand_wait_patience:
        description: Seconds that the driver may go on failing before it holds with the driver's own words.
        type: int
      expand_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      expand_receipt_dest:
        description: >-
          Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; not given is
          C(~/.local/state/robustmq-placement-center/receipts) (C($XDG_STATE_HOME)), empty is no file.
        type: str
