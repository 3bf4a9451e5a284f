# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - pc_health - a leader of 0.4 that lacks all keys with one first character is ``content_missing``; it counted as the same as the others.
  - pc_replace_member - the replacement of a leader that lacks records is not taken back because another member is away for a moment.
minor_changes:
  - pc_health - the screen names what is not compared.
