---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Clear the results of an earlier run of this role
  ansible.builtin.set_fact:
    recover_drilled: {changed: false, skipped: true}
    recover_restored: {changed: false, skipped: true}
    recover_rolled_back: {changed: false, skipped: true}
    recover_grown: {changed: false, skipped: true}
