# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    replace_member, scale, gather, fence, recover - time a trial copy before a member is stopped or added, and use the measured snapshot, provisioning and
    attach times in the ``log_window`` check and in the forecast of a write pause. The times are stored on the StatefulSet. Check mode never measures.
  - replace_member - ``pc_fill=files`` copies a stopped member's files even if a VolumeSnapshotClass exists.
bugfixes:
  - A transient error in the status of a VolumeSnapshot no longer fails it after 10 seconds. The error is logged, and the wait lasts up to ``pc_step_timeout``.
  - A PVC that the collection deletes while its volume is being provisioned no longer leaves a retained disk behind.
  - replace_member, scale - the Jobs that copy or sync a volume can now be created for cluster names of 45 to 52 characters.
