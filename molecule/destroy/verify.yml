---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the cluster's objects
      kubernetes.core.k8s_info: {api_version: "{{ item.api }}", kind: "{{ item.kind }}", namespace: "{{ scenario_namespace }}"}
      loop:
        - {api: apps/v1, kind: StatefulSet}
        - {api: v1, kind: Pod}
        - {api: v1, kind: PersistentVolumeClaim}
      register: remaining

    - name: Assert that the members are deleted and their data is kept
      ansible.builtin.assert:
        that: remaining.results | map(attribute='resources') | map('length') == [0, 0, 3]
