# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
major_changes:
  - >-
    ``upgrade`` and ``rollback`` offer an offline upgrade to an image that keeps the data but cannot run beside the current one, such as RobustMQ's main
    branch. It is rehearsed on a copy, needs ``pc_confirm``, and undoes itself if it fails.
minor_changes:
  - With ``pc_update_broker=true``, ``upgrade`` and ``rollback`` continue with the broker after the members.
  - >-
    Every restart of the broker has a receipt with its images, its cause and the clients' outage. Every receipt names the Kubernetes user. ``history``
    lists the receipts.
bugfixes:
  - The agent and ``status`` read the node records of RobustMQ's main branch, so new topics no longer land on its members.
  - >-
    ``deploy``, its roles and ``history`` no longer report ``done`` while a canary waits, or while the broker has another image than the members.
