---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the StorageClass options
  ansible.builtin.include_role: {name: robustmq.placement_center.storage, tasks_from: options, public: true}

- name: Load the configuration options
  ansible.builtin.include_role: {name: robustmq.placement_center.config, tasks_from: options, public: true}

- name: Start the members and check their health
  ansible.builtin.include_role:
    name: robustmq.placement_center.statefulset
    rolespec_validate: false  # see first.yml
  vars:
    statefulset_storage: "{{ storage_options if pc_shared_managed else omit }}"
    statefulset_config: "{{ config_options }}"
    statefulset_storage_size: "{{ pc_storage_size | default('') | robustmq.placement_center.given(recover_result.size or omit) }}"
