---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml
