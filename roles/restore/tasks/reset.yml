---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Clear the health check of an earlier run of this role
  ansible.builtin.set_fact:
    restore_health: {changed: false, skipped: true}  # until wait.yml runs
