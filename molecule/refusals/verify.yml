---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the state of the cluster again
  ansible.builtin.import_playbook: record_state.yml
  vars: {state_name: after}

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Assert that the pods, PVCs and StatefulSet are unchanged
      ansible.builtin.assert:
        that: lookup('file', scenario_state ~ '/before.json') | from_json == lookup('file', scenario_state ~ '/after.json') | from_json
