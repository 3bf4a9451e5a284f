---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Brings a cluster back from what is left of it
    description:
      - Without the cluster's name typed it only says what it would do, and what would be lost.
    options:
      recover_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      recover_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      recover_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      recover_confirm:
        description: The cluster's name, typed by the operator; without it nothing is changed.
        type: str
      recover_lost:
        description: Ordinals whose volume is there and of no use.
        type: list
        elements: int
      recover_survivor:
        description: The ordinal of the survivor to go on from, whatever others and the backups have.
        type: int
      recover_replicas:
        description: How many members there were, where no claim is left that says it.
        type: int
      recover_size:
        description: What the claims grow to, if they are full.
        type: str
      recover_scratch:
        description: A namespace that is there, in which a survivor's copy is rehearsed; not given, one is made.
        type: str
      recover_admin_secret:
        description: The Secret with the administrator's login, where it is not C(NAME-admin).
        type: str
      recover_signing_key_file:
        description: File with the key that manifests are signed with, where it is not in the namespace.
        type: path
      recover_gather:
        description: Gather the leaders first, where nobody could join or leave otherwise.
        type: bool
        default: false
      recover_snapshot_class:
        description: The VolumeSnapshotClass for a copy; not given, the driver's own.
        type: str
      recover_discard_messages:
        description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
        type: list
        elements: str
      recover_pause_writes:
        description: Seconds for which writes may stand still, where the member that is copied has to stop for it.
        type: int
      recover_rclone_image:
        description: Image with rclone and a shell, for the pods that read volumes.
        type: str
      recover_mover_resources:
        description: Requests and limits of those pods.
        type: dict
      recover_stable_seconds:
        description: Seconds that everything must be proven without a break before the next step, and before the end.
        type: int
      recover_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      recover_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      recover_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      recover_receipt_dest:
        description: Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; empty is no file.
        type: path
