---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml
  vars:
    scenario_image: robustmq/placement-center:0.4.0

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the history
      robustmq.placement_center.pc_history: {namespace: "{{ scenario_namespace }}"}
      register: history

    - name: Find the receipts
      ansible.builtin.find: {paths: "{{ scenario_state }}/robustmq-placement-center/receipts/{{ scenario_namespace }}/placement-center"}
      register: receipts

    - name: Assert that both revisions are listed and the one effective update has a receipt
      ansible.builtin.assert:
        that:
          - history.revisions | map(attribute='image') | sort == ['robustmq/placement-center:0.3.0', 'robustmq/placement-center:0.4.0']
          - receipts.files | map(attribute='mode') == ['0600']
