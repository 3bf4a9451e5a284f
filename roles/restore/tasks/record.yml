---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Also save the result under its former variable name
  ansible.builtin.set_fact:
    restore_restored: "{{ restore_result | default({}) }}"
    restore_health: {changed: false, skipped: true}  # until wait.yml runs
