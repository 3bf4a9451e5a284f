---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the PVCs
      kubernetes.core.k8s_info: {api_version: v1, kind: PersistentVolumeClaim, namespace: "{{ scenario_namespace }}"}
      register: pvcs

    - name: Assert that all PVCs are expanded
      ansible.builtin.assert:
        that: pvcs.resources | map(attribute='status.capacity.storage') == ['2Gi', '2Gi', '2Gi']
