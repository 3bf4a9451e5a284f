---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy one member
  ansible.builtin.import_playbook: robustmq.placement_center.deploy
  vars:
    pc_image: robustmq/placement-center:0.3.0
    pc_replicas: 1
