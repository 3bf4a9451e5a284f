---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the variables, unless a playbook of this collection does that
  ansible.builtin.import_tasks: "{{ 'nothing' if pc_shared_variable_check is defined else 'check' }}.yml"
