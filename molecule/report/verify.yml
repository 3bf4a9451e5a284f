---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Find the page
      ansible.builtin.stat: {path: "{{ scenario_state }}/{{ scenario_namespace }}-placement-center.html"}
      register: page

    - name: Assert that the page exists and is small enough to email
      ansible.builtin.assert:
        that: page.stat.exists and page.stat.size < 1000000
