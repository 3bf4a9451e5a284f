#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_backup
short_description: Back up the members' volumes and verify the backup
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Copies the managed broker's volume and one member's volume, which a restore gives to every member. If
    members may store topics, or if snapshots are lost with their node, the module copies every member's
    volume, followers first and raft leaders last. Writes are never paused.
  - Only the volume of the volumeClaimTemplate C(data) is copied. A volume can have about 20,000 files,
    because their hashes pass through a pod's log, which a kubelet limits to 10 MiB by default.
  - The main copy comes from a voter that has applied every entry that was committed when the backup started.
    If a leader, a term or the set of voters changes while snapshots are being taken, the module deletes the
    snapshots and takes them again.
  - O(method=snapshot) keeps a VolumeSnapshot, with the deletion policy C(Retain) regardless of its
    VolumeSnapshotClass.
  - O(method=restic) stores the files in a restic repository. By default, restic reads them from a PVC created
    from a snapshot. With O(source=cold), it reads the PVC of the member with the highest ordinal while that
    member is stopped.
  - The module hashes every file. With restic, it restores the files to a temporary volume and compares the
    hashes. The server then opens the copy in a pod that cannot reach any member. RV(level) reports which
    checks passed.
  - The backup manifest is written last. It is signed, and stored both in Kubernetes and next to the data. If
    a run is interrupted, the next run removes its leftovers.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.mover
  - robustmq.placement_center.waits
  - robustmq.placement_center.progress
  - robustmq.placement_center.rclone
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  method:
    description: Whether to store the backup as VolumeSnapshots or in a restic repository. If unset, the
      module uses V(restic) if O(repository) is set, and otherwise V(snapshot).
    type: str
    choices: [snapshot, restic]
  source:
    description:
      - Where restic reads the data from.
      - V(snapshot) reads a PVC created from a VolumeSnapshot. V(auto) is the same as V(snapshot), or as
        V(cold) if the storage has no VolumeSnapshotClass.
      - V(cold) reads the PVC of the highest ordinal, and stops that member while restic reads. With
        O(profile=v0_4), the broker and any further member are read while they run.
      - V(live) reads the database files while the server writes to them, and requires O(grade_c).
    type: str
    choices: [auto, snapshot, cold, live]
    default: auto
  grade_c:
    description: Whether to allow a backup of files that the server is writing to (O(source=live)). The server
      may be unable to open such a backup, and acknowledged writes may be missing from it.
    type: bool
    default: false
  ordinal:
    description:
      - Ordinal of the member that provides the main copy, which must contain every raft entry that was
        committed when the backup started.
      - If unset, the module uses the caught-up follower with the highest ordinal.
    type: int
  snapshot_class:
    description: Name of the VolumeSnapshotClass. If empty, the module uses the CSI driver's default
      VolumeSnapshotClass, or else its first one by name.
    type: str
    default: ""
  verify:
    description: Whether to verify the backup. With V(false), the files are not read back, and the server does
      not open the copy.
    type: bool
    default: true
  include_secrets:
    description:
      - Whether the backup has the managed broker's certificate and key, and with restic also the
        administrator credentials. A restore brings them back if they were lost.
      - If unset, the last choice of M(robustmq.placement_center.pc_broker) applies, which is V(true) at
        first.
      - Everyone who can read the backup can read them, like the MQTT superuser's password. The signing key is
        never stored.
    type: bool
    version_added: "0.6.0"
  allow_small:
    description: Whether to accept a backup that is less than half the size of the newest verified backup.
    type: bool
    default: false
  keep_last:
    description:
      - Number of most recent verified backups to keep, among those with the same method and location. V(0)
        keeps all backups, unless O(keep_daily) or O(keep_weekly) is set.
      - The newest verified backup and the newest complete backup are never removed. Nothing is removed after
        a failed backup.
      - Backups from before the cluster was recreated or restored are neither counted nor removed.
      - Without any of the three rules, all backups are kept. Only the Jobs of
        M(robustmq.placement_center.pc_schedule) then have a default, which removes only their own backups.
    type: int
  keep_daily:
    description: Number of days for which to keep that day's newest verified backup. Only days with a verified
      backup are counted. V(0) turns this rule off.
    type: int
  keep_weekly:
    description: Number of weeks for which to keep that week's newest verified backup. Only weeks with a
      verified backup are counted. V(0) turns this rule off.
    type: int
  rotate_password:
    description: Change the restic repository's password to the value of C(RESTIC_NEW_PASSWORD) in the Secret
      O(secret), instead of creating a backup. That value then becomes the Secret's C(RESTIC_PASSWORD).
    type: bool
    default: false
    version_added: "0.7.0"
  open_storage:
    description: Open the restic repository in check mode too, as a real backup does. A missing repository is
      initialized, and stale locks are removed. A move uses this before it stops the broker.
    type: bool
    default: false
    version_added: "0.8.0"
  list_kept:
    description: List the cluster's backups and kept volumes, instead of creating a backup.
    type: bool
    default: false
    version_added: "0.3.0"
  delete_kept:
    description: IDs of backups and names of kept volumes to delete with their data, instead of creating
      a backup. Without a confirmation, only the plan is shown.
    type: list
    elements: str
    default: []
    version_added: "0.3.0"
  confirm:
    description: The cluster's name, as confirmation for deleting backups and kept volumes.
    type: str
    default: ""
    version_added: "0.3.0"
"""

EXAMPLES = r"""
- name: Back up to VolumeSnapshots
  robustmq.placement_center.pc_backup:
    namespace: robustmq

- name: Back up to S3, with the credentials in the Secret placement-center-backup
  robustmq.placement_center.pc_backup:
    namespace: robustmq
    method: restic
    repository: s3:https://s3.example.com/placement-center
    keep_last: 7
    keep_weekly: 4
"""

RETURN = r"""
keep_outside:
  description: The commands that save what a restore needs after the namespace is lost. Empty unless this is
    the first backup to its destination, or the repository's password has changed.
  type: list
  elements: str
  returned: after a backup or a change of the password
  version_added: "0.7.0"
password_changed:
  description: Whether this run has finished a change of the repository's password.
  type: bool
  returned: with O(rotate_password)
  version_added: "0.7.0"
listed:
  description: One line for each backup and each kept volume.
  type: list
  elements: str
  returned: with O(list_kept)
  version_added: "0.3.0"
kept_volumes:
  description: The names of the kept PersistentVolumes.
  type: list
  elements: str
  returned: with O(list_kept)
plan:
  description: One line for each backup or volume to delete.
  type: list
  elements: str
  returned: with O(delete_kept)
  version_added: "0.3.0"
state:
  description: V(done), or V(planned) in check mode.
  type: str
  returned: success
id:
  description: ID of the backup.
  type: str
  returned: success and not check mode
level:
  description: Verification level. V(1) means that every file was read back, and V(2) that the server also
    opened the copy.
  type: int
  returned: success and not check mode
grade:
  description: Consistency grade of the backup. V(A) is a copy of a stopped member, V(B) a snapshot taken
    without a change of leader or term, and V(C) a copy of live files.
  type: str
  returned: success
member:
  description: Ordinal of the member that provides the main copy.
  type: int
  returned: success
members:
  description: Ordinals of all members whose volumes are copied.
  type: list
  version_added: "0.2.0"
  elements: int
  returned: success
complete:
  description: Whether a restore brings back the data of every member. If not, RV(concerns) gives the reason.
  type: bool
  version_added: "0.2.0"
  returned: success and not check mode
shards:
  description:
    - The message shards, as the lists C(covered) and C(not_covered), with one entry for each node that leads
      shards. Null if no member could list the shards.
    - For shards that the backup does not cover, C(reason) is V(on_broker), V(in_memory) or V(no_own_copy). In
      large clusters C(topics) is truncated, but C(topic_count) is exact.
  type: dict
  version_added: "0.2.0"
  returned: success
  sample: {"covered": [{"node": 1, "shards": 1, "topic_count": 1, "topics": ["$retain-message"], "reason":
    ""}], "not_covered": []}
fence:
  description: The commit index of each raft group when the backup started. The backup contains all entries up
    to that index.
  type: dict
  returned: success and not check mode
  sample: {"metadata_0": 812}
bytes:
  description: Total size of the backed-up files, in bytes.
  type: int
  returned: success and not check mode
files:
  description: Number of backed-up files.
  type: int
  returned: success and not check mode
seconds:
  description:
    - Duration of each phase, in seconds. C(whole) is the total.
    - C(snapshot) is the time from requesting the snapshot until it was ready to use. C(ready) is the time
      from the start of the backup until then.
    - C(restic) is the duration of the Job that hashes and stores the files. For a VolumeSnapshot, that Job
      usually reads them back too. Otherwise C(fill) is the duration of the Job that does.
  type: dict
  returned: success and not check mode
summary:
  description: One-line summary of the backup.
  type: str
  returned: success
removed:
  description: IDs of the backups that the retention rules removed.
  type: list
  elements: str
  returned: success
cleaned:
  description: Leftovers of an interrupted run that the module removed, or would remove in check mode.
  type: list
  elements: str
  returned: success
concerns:
  description: Warnings that did not make the task fail.
  type: list
  elements: dict
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.options import (
    BACKUP_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.run import (
    run_backup,
)

SPEC: dict[str, t.Any] = {
    "confirm": {"type": "str", "default": ""},
    "delete_kept": {"type": "list", "elements": "str", "default": []},
    "open_storage": {"type": "bool", "default": False},
    "list_kept": {"type": "bool", "default": False},
    "rotate_password": {"type": "bool", "default": False, "no_log": False},
    **BACKUP_SPEC,
    **OBJECT_DEFAULTS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(run_backup, SPEC, read_only=lambda options: options.source != "cold", needs=needs.for_backup)


if __name__ == "__main__":
    main()
