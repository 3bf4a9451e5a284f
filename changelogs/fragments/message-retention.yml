---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    ``pc_broker_message_retention`` shortens the time for which the managed broker keeps messages, from 7 days down to 10 minutes.
  - >-
    A new broker keeps retained messages and last wills without a time limit, instead of 7 days.
