# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - A data mover pod that a busy node's container runtime fails to start in time is retried. The run failed with advice to change the mover's image.
