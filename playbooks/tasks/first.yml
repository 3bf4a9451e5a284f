---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# What every playbook does before its roles.
- name: Refuse variables that nobody reads
  robustmq.placement_center.pc_variables:
    own: "{{ pc_shared_own }}"
  register: pc_shared_begun  # with the cluster that is meant until the end
