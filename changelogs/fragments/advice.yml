# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - An upgrade that stops at a broken member offers the ``rollback`` command. ``not_expandable`` and ``foreign_change`` give a ``kubectl`` command, and
    ``quota_exceeded`` says which limit would be enough.
bugfixes:
  - The hints of ``claim_lost`` and ``nothing_to_replace`` no longer contradict each other for a member that is still running.
