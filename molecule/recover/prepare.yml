---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy
  ansible.builtin.import_playbook: robustmq.placement_center.deploy
  vars:
    pc_image: robustmq/placement-center:0.3.0

- name: Stop the members
  ansible.builtin.import_playbook: robustmq.placement_center.hibernate
  vars:
    pc_backup_first: false

- name: Simulate a lost PVC
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Delete the PVC
      kubernetes.core.k8s: {kind: PersistentVolumeClaim, namespace: "{{ scenario_namespace }}", name: data-placement-center-0, state: absent, wait: true}
