---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Staged update, one member at a time, each behind proof
    description:
      - Changes only what is given. May be killed at any moment; run again it goes on.
    options:
      upgrade_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      upgrade_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      upgrade_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      upgrade_image:
        description: The new image; empty leaves it.
        type: str
        default: ""
      upgrade_config:
        description: "Keys of the server's configuration, over those that it has now."
        type: dict
        default: {}
      upgrade_log_level:
        description: Level of the server's log (trace, debug, info, warn, error); empty leaves it as it is.
        type: str
        default: ""
      upgrade_resources:
        description: Requests and limits; empty leaves them.
        type: dict
        default: {}
      upgrade_probes:
        description: A preset or a table; empty leaves them.
        type: raw
        default: ""
      upgrade_env:
        description: Environment variables, over those that it has now.
        type: dict
        default: {}
      upgrade_grace_period:
        description: Seconds that a member has to stop by itself; not given leaves them.
        type: int
      upgrade_pre_stop:
        description: A Kubernetes lifecycle handler, run before a member is told to stop; not given leaves it, C({}) removes it.
        type: dict
      upgrade_order:
        description: C(ordinal), C(leader_last), or C(auto) for the one in which writes are expected to wait less.
        type: str
        choices: [auto, ordinal, leader_last]
        default: auto
      upgrade_in_place:
        description: Where only CPU and memory change, resize the pods as they run, if Kubernetes can.
        type: bool
        default: true
      upgrade_canary:
        description: Stop after the first member; run again with it off to go on.
        type: bool
        default: false
      upgrade_on_failure:
        description: C(hold) leaves everything as it is; C(rollback) brings the members back.
        type: str
        choices: [hold, rollback]
        default: hold
      upgrade_allow_downgrade:
        description: An older version is meant.
        type: bool
        default: false
      upgrade_allow_unknown_version:
        description: An image without a version in its tag is meant.
        type: bool
        default: false
      upgrade_force:
        description: Take over the configuration where another field manager has set it.
        type: bool
        default: false
      upgrade_bring_image:
        description: "Bring the image to the members' nodes before anything is changed."
        type: bool
        default: true
      upgrade_image_timeout:
        description: Seconds that bringing the image may take.
        type: int
      upgrade_stable_seconds:
        description: Seconds that everything must be proven without a break before the next member goes, and before the end.
        type: int
      upgrade_step_timeout:
        description: Seconds without a gain before it holds; with C(v0_1) at least 140 and the stable window.
        type: int
      upgrade_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      upgrade_max_lag:
        description: How many log entries a member may be behind its leader.
        type: int
      upgrade_min_free_percent:
        description: How much of every volume must be free; 0 asks nothing, and needs no right to node statistics.
        type: int
        default: 0
      upgrade_backup_max_age:
        description: Refuse unless the newest backup that counts is younger than this, in hours; 0 asks for none.
        type: int
      upgrade_proof_max_age:
        description: Refuse unless a cluster was restored from a backup (C(drill)) less than this ago, in days; 0 asks for none.
        type: int
      upgrade_signing_key_file:
        description: The file with the key that backups were signed with, where that is not in Secret C(NAME-backup-key).
        type: str
      upgrade_write_probe:
        description: Write through the leader meanwhile, and read it back at the end.
        type: bool
        default: true
      upgrade_max_write_gap_ms:
        description: Hold before the next member when writes have once waited longer; 0 sets no limit.
        type: int
      upgrade_pause_writes:
        description: Seconds for which writes may stand still while a member is away, where it would miss more than the server's log keeps.
        type: int
      upgrade_rest_partition:
        description: The partition to leave at the end; any but 0 is at least the number of members, and guards them against updates made past this collection.
        type: int
        default: 0
      upgrade_evidence:
        description: Collect evidence into one redacted archive when it fails.
        type: bool
        default: true
      upgrade_evidence_dest:
        description: Folder for it, on the controller; empty is C(~/.local/state/robustmq-placement-center/evidence) (C($XDG_STATE_HOME)).
        type: path
        default: ""
      upgrade_receipt_dest:
        description: >-
          Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; not given is
          C(~/.local/state/robustmq-placement-center/receipts) (C($XDG_STATE_HOME)), empty is no file.
        type: path
