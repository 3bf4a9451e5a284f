# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - pc_partition_step, pc_rollback, pc_restart - the gate ``log_window`` keeps its whole margin after earlier updates; with half of it a member lost records.
