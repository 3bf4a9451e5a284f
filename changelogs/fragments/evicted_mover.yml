---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - backup, restore - continue when a node drain evicts restic's pod. If restic exited with code 1 on the signal, the run failed.
  - backup, restore - report ``mover_killed`` instead of ``mover_failed`` when restic's pod was deleted and its log is gone.
