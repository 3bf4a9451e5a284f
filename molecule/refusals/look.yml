---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Record the state of the cluster for the verify step
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the members' objects
      kubernetes.core.k8s_info: {kind: Pod, namespace: "{{ scenario_namespace }}", label_selectors: [component=placement-center]}
      register: look_pods_found

    - name: Read the StatefulSet
      kubernetes.core.k8s_info: {api_version: apps/v1, kind: StatefulSet, namespace: "{{ scenario_namespace }}"}
      register: look_set

    - name: Read the PVCs
      kubernetes.core.k8s_info: {kind: PersistentVolumeClaim, namespace: "{{ scenario_namespace }}"}
      register: look_claims_found

    - name: Save the state
      ansible.builtin.copy:
        dest: "{{ scenario_folder }}/{{ look_into }}.json"
        content: "{{ {'pods': look_pods, 'sets': look_sets, 'claims': look_claims} | to_json }}"
        mode: "0600"
      vars:
        look_pods: "{{ look_pods_found.resources | map(attribute='metadata.uid') | sort }}"
        look_sets: "{{ look_set.resources | items2dict(key_name='kind', value_name='spec') }}"
        look_claims: "{{ look_claims_found.resources | map(attribute='spec') | list }}"
