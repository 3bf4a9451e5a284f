---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy
  ansible.builtin.import_playbook: ../shared/prepare.yml

- name: Update the cluster before the rollback
  ansible.builtin.import_playbook: robustmq.placement_center.upgrade
  vars: {pc_image: robustmq/placement-center:0.4.0}
