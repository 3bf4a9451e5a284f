---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - roles restore and replace_member - the registered results are ``restore_result`` and ``replace_member_result``. The earlier names
    ``restore_restored`` and ``replace_member_replaced`` have the same values.
bugfixes:
  - role restore - with ``restore_backup_after`` the backup is one of the cluster that was restored; where the role was used alone, its namespace, name
    and profile were the role backup's own.
  - role statefulset - the artifact tells of what the role itself did, and no more of other roles in the same play.
