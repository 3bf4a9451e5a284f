---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The page "Connect a broker" has a complete broker manifest for RobustMQ v0.4.11, and the steps that replace the default MQTT superuser.
known_issues:
  - On RobustMQ v0.4.11, brokers may stop delivering messages after a member comes back with a new IP address, for example after a restore. Giving the
    members fixed addresses avoids that, but lets the server reset their shards.
