---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Deploy loads only the statefulset role in a real run. Users may still read the other role's result.
- name: Mark the result of check mode as skipped
  ansible.builtin.set_fact:
    preflight_plan: {changed: false, skipped: true}
