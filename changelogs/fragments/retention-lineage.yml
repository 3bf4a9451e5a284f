---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - backup - a backup of a recreated or restored cluster no longer makes the earlier backups expire. Before, the backup of an empty cluster could delete the
    backup that had the data. The earlier backups now stay until you delete them, and the run warns with ``earlier_backups_kept``. If backups run as
    CronJobs or in AWX, rebuild their image to get this fix.
minor_changes:
  - backup - the summary names the backups that retention deleted.
