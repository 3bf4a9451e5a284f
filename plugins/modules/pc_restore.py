#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_restore
short_description: Restore a cluster from a backup, keeping the previous volumes
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Without O(confirm_name) and O(confirm_id), the module does a dry run. It reports what it would do and
    exactly which log entries would be lost, and changes nothing. If it has to read a restic repository, it
    uses a temporary Job.
  - The module copies the backup to a new volume for each member, and compares every file with the signed
    backup manifest. Only then does it stop the members and switch their PVCs to the new volumes.
  - The previous volumes are never written to. They are kept with the reclaim policy C(Retain) until you
    delete them. RV(kept) has the command for each.
  - When the restored members start, only other members and the API server's proxy can connect to them. Until
    clients are admitted, you can undo the restore with O(rollback).
  - Clients are admitted once every raft group has one leader, the voters listed in the manifest, and at least
    the manifest's term and index. In addition, every member must have the same entries and the test record
    written before the backup, and must have applied a new write.
  - Missing objects, including the namespace, are recreated from the manifest. The same task therefore also
    works after a total loss.
  - The module always restores the entire cluster. It cannot restore a single member, because a member with
    old data in a running quorum would cause data loss.
  - The module can be interrupted at any time. Run it again to continue from the cluster's state and from the
    journal in the ConfigMap C(NAME-restore).
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.mover
  - robustmq.placement_center.waits
  - robustmq.placement_center.waits.stable_seconds
  - robustmq.placement_center.receipt
  - robustmq.placement_center.progress
  - robustmq.placement_center.rclone
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  backup_id:
    description:
      - ID of the backup to restore, or V(latest) for the newest backup that is finished, verified and
        correctly signed. The plan shows which backup is used.
      - Not needed with O(rollback).
    type: str
    default: ""
  confirm_name:
    description: Name of the cluster, as a confirmation. Without this option and O(confirm_id), the module
      does a dry run.
    type: str
    default: ""
  confirm_id:
    description: Exact ID of the backup, as a confirmation. Without this option and O(confirm_name), the
      module does a dry run.
    type: str
    default: ""
  rollback:
    description: Whether to undo a restore that has not admitted clients yet. Every PVC gets its previous
      volume back, and the restored volumes are deleted.
    type: bool
    default: false
  on_failure:
    description:
      - What to do if the restore cannot continue. V(hold) stops and leaves everything in place, so that the
        next run can continue. V(rollback) undoes the restore.
      - If the backup turns out to be damaged before any member was stopped, the restore is always undone.
    type: str
    choices: [hold, rollback]
    default: hold
  again:
    description: Whether to repeat the restore if this backup is the one that was restored last. With
      V(false), the module changes nothing in that case.
    type: bool
    default: false
  recovery:
    description:
      - Whether this restore is the last step of a recovery with M(robustmq.placement_center.pc_recover).
      - With V(true), the module accepts only a backup that was made from a surviving volume.
      - With V(true), the module also undoes the restore if the running members start to accept writes again
        before it has stopped them.
    type: bool
    default: false
  clone:
    description:
      - Whether to accept a backup that was made in another Kubernetes cluster. The namespace and the name
        must be the same. The plan then names the connectors and the broker's addresses that return.
      - O(backup_id=latest) is rejected if the backups of two Kubernetes clusters overlap in time.
    type: bool
    default: false
  admin_secret:
    description:
      - Name of the Secret with the admin API credentials (O(profile=v0_4)). If empty, the name is
        C(NAME-admin). If the Secret is missing and the backup has the credentials, the module creates it.
      - If the members' copy of the credentials is missing, the module recreates it from this Secret.
      - A recreated StatefulSet uses the Secret's current values, or new random values if the Secret does not
        exist. An existing StatefulSet keeps its pod template, so the Secret must contain the same values as
        when that template was created.
    type: str
    default: ""
  agent_image:
    description: >-
      A copy of the official Python image, from which the agent in the managed broker's pod takes its
      interpreter. If unset, the broker gets the members' image.
    type: str
    version_added: "0.7.0"
  accept_unsigned:
    description:
      - Whether to accept a backup whose manifest cannot be verified because the signing key is lost, or
        because only a comment of the key file has signed it. A backup with a wrong signature is never
        accepted.
      - This option also lets you continue or undo a restore whose journal is unsigned even though a signing
        key exists. The journal is the progress record in the ConfigMap C(NAME-restore). Earlier versions of
        this collection did not sign it. Read the plan first, because it names every volume.
    type: bool
    default: false
  stable_seconds:
    description: Seconds for which the restored members must pass all checks without interruption before
      clients are admitted.
  storage_class:
    description: StorageClass of the restored volumes, if the StatefulSet no longer exists. If empty,
      the restore uses the class of the existing StatefulSet, or else that of the backup.
    type: str
    default: ""
    version_added: "0.3.0"
  tls_secret:
    description: The name of the broker's TLS Secret. If that Secret is lost, a signed backup's certificate
      returns under the name that it had. An unsigned backup's does so only if this option has that name.
    type: str
    default: ""
    version_added: "0.7.0"
  ordinal:
    description: For a backup that was taken while the members' records differed, the member whose records all
      members get. The plan names the default. Any other backup ignores this option.
    type: int
    version_added: "0.6.0"
"""

EXAMPLES = r"""
- name: Show the plan and the data that would be lost
  robustmq.placement_center.pc_restore:
    namespace: robustmq
    backup_id: latest

- name: Restore the cluster
  robustmq.placement_center.pc_restore:
    namespace: robustmq
    backup_id: 20261125-070501-4f3a
    confirm_name: placement-center
    confirm_id: 20261125-070501-4f3a
"""

RETURN = r"""
managed_broker:
  description: Whether the restore restarts a broker that the C(broker) playbook manages.
  type: bool
  returned: success or held
state:
  description: Outcome of the restore. V(planned) for a dry run, V(done) if it finished, V(held) if it stopped
    before the end, or V(rolled_back) if it was undone.
  type: str
  returned: success or held
backup:
  description: Details of the selected backup.
  type: dict
  returned: success or held
  sample: {"id": "20261125-070501-4f3a", "created": "2026-11-25T07:05:01Z", "grade": "B", "method":
    "snapshot", "level": 2}
plan:
  description: The restore plan, as lines of text.
  type: list
  elements: str
  returned: success or held
lost:
  description: For each raft group, the log entries that the cluster had and the backup does not contain.
    C(last) is null if no member reported its last entry.
  type: list
  elements: dict
  returned: success or held
  sample: [{"group": "metadata_0", "first": 813, "last": 1040, "entries": 228}]
kept:
  description: The members' previous PersistentVolumes, each with the command that deletes the volume and its
    data.
  type: list
  elements: dict
  returned: success or held
members:
  description: Number of members that run on the previous volumes after the restore was undone.
  type: int
  returned: when undone
made:
  description: Missing objects that the restore recreates.
  type: list
  elements: str
  returned: success or held
not_restored:
  description: The kinds of objects that no backup contains, and that you may have to recreate.
  type: list
  elements: str
  returned: after the restore of a lost namespace
  version_added: "0.6.0"
receipt_path:
  description: Path of the receipt (operation record) file. Empty if no file was written.
  type: str
  returned: success or held
concerns:
  description: Warnings that did not make the task fail.
  type: list
  elements: dict
  returned: success or held
summary:
  description: One-line summary of the outcome, or of what is still needed to start the restore.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
reasons:
  description: All reasons why the operation stopped, starting with the main reason.
  type: list
  elements: dict
  returned: held
refusals:
  description: All preconditions that failed, not only the first.
  type: list
  elements: dict
  returned: when a precondition fails
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    OBJECT_DEFAULTS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.run import (
    RESTORE_SPEC,
    restore_cluster,
)

SPEC: dict[str, t.Any] = {**RESTORE_SPEC, **OBJECT_DEFAULTS_SPEC}


def main() -> None:
    """Entry point."""
    run(restore_cluster, SPEC, needs=needs.for_restore)


if __name__ == "__main__":
    main()
