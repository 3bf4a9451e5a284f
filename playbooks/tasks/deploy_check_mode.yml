---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Deploy loads only the preflight role in check mode. Users may still read the other role's results.
- name: Mark the results of a real deployment as skipped
  ansible.builtin.set_fact:
    statefulset_protected: {changed: false, skipped: true}
    statefulset_applied: {changed: false, skipped: true}
    statefulset_staged: {changed: false, skipped: true}
    statefulset_health: {changed: false, skipped: true}
