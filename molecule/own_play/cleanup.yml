---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Delete the cluster
  ansible.builtin.import_playbook: ../shared/cleanup.yml

- name: Delete the scenario's StorageClass
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Delete the StorageClass
      kubernetes.core.k8s: {api_version: storage.k8s.io/v1, kind: StorageClass, name: "{{ scenario_namespace }}", state: absent}
