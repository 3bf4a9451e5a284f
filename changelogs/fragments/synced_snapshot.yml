# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - >-
    pc_backup, pc_replace_member - under steady writes a snapshot of RobustMQ 0.4 did not open where the driver does not freeze the file system, as in most
    clouds. The disk is synced for the second one.
