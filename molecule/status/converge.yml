---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the cluster's health
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.status
      vars:
        status_namespace: "{{ scenario_namespace }}"
  post_tasks:
    - name: Assert that the status describes the cluster
      ansible.builtin.assert:
        that: status_health.healthy and status_health.reasons == [] and status_health.members | length == 3
