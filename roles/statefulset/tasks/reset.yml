---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Clear the results of an earlier run of this role
  ansible.builtin.set_fact:
    statefulset_protected: {changed: false, skipped: true}
    statefulset_applied: {changed: false, skipped: true}
    statefulset_staged: {changed: false, skipped: true}
    statefulset_health: {changed: false, skipped: true}
    statefulset_recorded: {changed: false, skipped: true}
    statefulset_broker: {changed: false, skipped: true}
    statefulset_password: {changed: false, skipped: true}
    statefulset_converted: {changed: false, skipped: true}
