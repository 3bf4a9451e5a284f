---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    ``status`` warns with ``agent_outdated`` about pods that run an earlier release's agent. ``deploy`` and ``broker`` replace that agent with a restart,
    which check mode shows.
security_fixes:
  - >-
    A comment or a title in the signing key's file or Secret no longer verifies a backup, a restore test or a restore's saved progress. To restore a backup
    that an earlier release signed with such a line, set ``pc_accept_unsigned``.
  - >-
    The hint of ``acl_ineffective`` no longer recommends Deny rules. Any client can bypass RobustMQ's access rules, so devices that must not see each other's
    messages need separate clusters.
bugfixes:
  - A snapshot backup of nearly 3,000 files no longer fails with ``manifest_too_large``.
