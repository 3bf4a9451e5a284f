---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    The variable ``pc_pause_writes``, the roles' ``*_pause_writes`` and the module option ``pause_writes`` are gone, so no operation stops a second member any
    more. Remove them from your variables, tasks and AWX surveys. If a playbook then fails with ``log_window``, stop the publishers and run it again. On
    RobustMQ 0.4, also run ``deploy`` with ``pc_log_hold=true`` once, which raises the write rate limits up to 200 times.
  - >-
    replace_member - The plan has no step ``pause``, and its step ``copy`` has no ``seconds``. The reason codes ``member_held``, ``pause_exceeded`` and
    ``pause_required`` are gone. If a CSI driver has no snapshots and cannot mount a volume twice, restore a backup instead of copying a volume.
minor_changes:
  - >-
    replace_member, scale - Without a VolumeSnapshotClass, the files of a running member are copied, also without the log hold. ``pc_fill=files`` no longer
    stops that member.
  - >-
    drain, replace_member, scale - No temporary volume is created to time the storage. A move is assumed to take 60 seconds, and a copy 20 seconds. The
    annotations ``measured-*`` are no longer read.
bugfixes:
  - >-
    backup - The preconditions are checked while the backup has the Lease. A backup that started together with an upgrade could store a pod template that no
    member had run.
