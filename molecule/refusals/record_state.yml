---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Record the state of the cluster for the verify step
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the members' objects
      kubernetes.core.k8s_info: {kind: Pod, namespace: "{{ scenario_namespace }}", label_selectors: [component=placement-center]}
      register: pods

    - name: Read the StatefulSet
      kubernetes.core.k8s_info: {api_version: apps/v1, kind: StatefulSet, namespace: "{{ scenario_namespace }}"}
      register: statefulsets

    - name: Read the PVCs
      kubernetes.core.k8s_info: {kind: PersistentVolumeClaim, namespace: "{{ scenario_namespace }}"}
      register: pvcs

    - name: Create the scenario's folder
      ansible.builtin.file: {path: "{{ scenario_state }}", state: directory, mode: "0700"}

    - name: Save the state
      ansible.builtin.copy:
        dest: "{{ scenario_state }}/{{ state_name }}.json"
        content: "{{ {'pods': pod_uids, 'statefulsets': statefulset_specs, 'pvcs': pvc_specs} | to_json }}"
        mode: "0600"
      vars:
        pod_uids: "{{ pods.resources | map(attribute='metadata.uid') | sort }}"
        statefulset_specs: "{{ statefulsets.resources | items2dict(key_name='kind', value_name='spec') }}"
        pvc_specs: "{{ pvcs.resources | map(attribute='spec') | list }}"
