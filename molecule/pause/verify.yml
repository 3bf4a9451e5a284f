---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check that no member was updated
  ansible.builtin.import_playbook: ../shared/verify_health.yml

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the StatefulSet
      kubernetes.core.k8s_info: {api_version: apps/v1, kind: StatefulSet, namespace: "{{ scenario_namespace }}", name: placement-center}
      register: found

    - name: Assert that the update is paused
      ansible.builtin.assert:
        that: found.resources[0].metadata.annotations['placement-center.robustmq.io/state'] == 'paused'
