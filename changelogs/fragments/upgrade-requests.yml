# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The ``upgrade``, ``rollback``, ``restart`` and ``drain`` playbooks send fewer API requests while a member restarts.
    The health checks before each restart are the same.
trivial:
  - A result of ``make bench`` within 10% of its target does not fail, and an error in one benchmark does not end the others.
