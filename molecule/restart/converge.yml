---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Restart the members
  hosts: localhost
  gather_facts: false
  pre_tasks:
    - name: Read the pods
      kubernetes.core.k8s_info: {api_version: v1, kind: Pod, namespace: "{{ scenario_namespace }}"}
      register: before
  roles:
    - role: robustmq.placement_center.restart
      vars:
        restart_namespace: "{{ scenario_namespace }}"
        restart_stable_seconds: 1
  post_tasks:
    - name: Read the pods again
      kubernetes.core.k8s_info: {api_version: v1, kind: Pod, namespace: "{{ scenario_namespace }}"}
      register: after

    - name: Assert that every pod is new and has the same revision
      ansible.builtin.assert:
        that:
          - before.resources | map(attribute='metadata.uid') | intersect(after.resources | map(attribute='metadata.uid')) == []
          - revisions | unique | length == 1 and revisions | length == 6
      vars:
        revisions: "{{ (before.resources + after.resources) | map(attribute='metadata.labels') | map(attribute='controller-revision-hash') }}"
