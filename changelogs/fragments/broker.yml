---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The page "Connect a broker" has a complete broker manifest for RobustMQ v0.4.11, and the steps that replace the default MQTT superuser.
