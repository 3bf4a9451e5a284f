---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml
  vars:
    scenario_image: ghcr.io/robustmq/robustmq:v0.4.11
    scenario_ordinals: [1, 2, 3]

- name: Add a broker
  ansible.builtin.import_playbook: robustmq.placement_center.broker

- name: Check that MQTT messages flow
  ansible.builtin.import_playbook: ../broker/verify.yml

- name: Check the status
  ansible.builtin.import_playbook: robustmq.placement_center.status
