---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    deploy - members of a new ``v0_4`` cluster each get a Service with a fixed address, so that a planned restart does not stall MQTT clients.
    ``pc_member_services=true`` switches an existing cluster. The optional Role in ``member-services.yml`` has the permissions.
  - >-
    upgrade, rollback, restart - on ``v0_1`` and ``v0_4``, a helper pod keeps an attached volume mounted, so that the member is back sooner.
bugfixes:
  - >-
    Where a restart changes a member's address, every write rate limit includes a DNS cache of 30 seconds. Before, an upgrade below the stated
    limit could leave a member with missing records. The limit of an upgrade on such a cluster is about 25 writes per second.
