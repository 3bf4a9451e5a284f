---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy
  ansible.builtin.import_playbook: ../shared/prepare.yml

- name: Back up
  ansible.builtin.import_playbook: robustmq.placement_center.backup

- name: Simulate the loss of the members and their PVCs
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Delete the StatefulSet
      kubernetes.core.k8s:
        {api_version: apps/v1, kind: StatefulSet, namespace: "{{ scenario_namespace }}", name: placement-center, state: absent, wait: true}

    - name: Delete the PVCs
      kubernetes.core.k8s:
        {kind: PersistentVolumeClaim, namespace: "{{ scenario_namespace }}", name: "data-placement-center-{{ item }}", state: absent, wait: true}
      loop: [0, 1, 2]
