# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - A data mover pod that is deleted just after it has finished is reported as ``mover_killed``. Its lost log was taken for empty output, which gave
    ``backup_incomplete`` and advice about file permissions.
