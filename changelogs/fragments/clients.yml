---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
security_fixes:
  - >-
    A last will to ``$SYS/events`` could block the broker's start, take another client's session offline, or change its subscriptions at the next start. The
    agent now ignores every event that a client has written.
  - A client could keep every server from starting with about 70 shared subscriptions that have long names. The agent now deletes such groups.
  - Clients now wait while the broker's internal topics, which contain last wills and addresses, are not hidden.
bugfixes:
  - >-
    A subscriber that vanished with an unacknowledged message lost that message if another subscriber had just vanished, if it returned after 15 to 21
    seconds, or if thousands of clients or topics were affected.
  - Two subscriptions such as ``cmd`` of client ``site/a`` and ``a/cmd`` of client ``site`` no longer cause endless raft writes.
  - One subscription or last will with megabytes of data no longer stops a duty of the agent.
  - Crashed subscribers now also keep their messages where SELinux or gVisor denies the kernel's diagnostics socket.
  - A server no longer exits at its start, and fails a first ``deploy``, because an outgoing connection has taken its HTTP port.
  - A thread of the agent that fails now starts again, and ``status`` warns with ``duty_failed``.
