---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The page "Connect a broker" has a complete broker manifest for RobustMQ v0.4.11, and the steps that replace the default MQTT superuser.
bugfixes:
  - deploy - members of a new RobustMQ 0.4 cluster register their DNS name (``broker_ip``) instead of their pod's IP address. A member with a new IP
    address was never told of new topics, and messages were not delivered. An existing cluster gets the name with the next change of its configuration by ``deploy``.
