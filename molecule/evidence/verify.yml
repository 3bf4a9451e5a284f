---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Find the archive
      ansible.builtin.find: {paths: "{{ scenario_state }}/evidence", patterns: "*.tar.gz"}
      register: found

    - name: Assert that one archive exists and only its owner can read it
      ansible.builtin.assert:
        that: found.files | map(attribute='mode') == ['0600']
