---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy the cluster that must stay unchanged
  ansible.builtin.import_playbook: ../shared/prepare.yml

- name: Record the state of the cluster
  ansible.builtin.import_playbook: record_state.yml
  vars: {state_name: before}
