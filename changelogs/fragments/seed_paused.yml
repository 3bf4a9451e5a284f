# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    pc_replace_member, role and playbook replace_member - with ``pause_writes`` (``pc_pause_writes``) a member is healed under fast writers, and where the
    storage makes no snapshots; the member that is copied stops for at most so many seconds.
bugfixes:
  - pc_replace_member - check mode refuses writers that are too fast for a copy, as the run does.
  - pc_replace_member - a copy is rehearsed also where an earlier replacement has left its note.
  - pc_replace_member - where two members lack records, the replacement of the first ends, and names the second.
