---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the variables of the role
  robustmq.placement_center.pc_variables:
    role: "{{ variables_role }}"
  tags: [always]  # like Ansible's validation
