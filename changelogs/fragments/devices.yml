---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The variable ``pc_broker_users`` declares MQTT users, with passwords from Ansible Vault or a Secret. The members store salted hashes.
  - >-
    ``status`` and ``broker`` warn with ``acl_ineffective`` about a stored MQTT access rule that has no effect.
bugfixes:
  - >-
    Shared subscriptions get their messages on the managed broker. Run ``broker`` once to repair an existing cluster, which needs no restart.
    Until then, ``status`` warns with ``share_groups_at_risk``.
known_issues:
  - RobustMQ 0.4.11 never sends the last will of an MQTT 3.1.1 client with a clean session.
