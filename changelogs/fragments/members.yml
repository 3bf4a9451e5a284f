# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - >-
    A power loss of all nodes took the sessions, subscriptions and topics of up to half a minute, and with them acknowledged messages. The members now sync
    their volumes as the broker does. ``deploy`` adds that to a running cluster.
  - >-
    A leader that returned from a power loss with a shorter raft log than a follower could leave the members with different records. It now waits for an
    election.
  - >-
    A member that was missing records answered the broker, so devices lost their sessions. The agent now keeps such a member stopped while the others have a
    quorum. ``status`` reports ``filled_by_snapshot``, and ``replace_member`` repairs the member.
  - The broker no longer starts while its consumer offsets could not be checked after a power loss.
