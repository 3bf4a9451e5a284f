---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    A new broker accepts more than 5,000 connections from one address. An existing broker keeps that limit until you set
    ``cluster_limit.max_connection_per_ip`` in ``pc_broker_config``.
