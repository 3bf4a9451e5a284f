---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The observer shares no code with the modules. It reads the cluster itself instead of the roles' results.
- name: Verify that the cluster is healthy
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the cluster through openshift-client
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", "{{ playbook_dir }}/observe.py", "{{ scenario_namespace }}"]
      changed_when: false
      register: observed

    - name: Assert that three members have their own volumes and agree on one leader per group
      ansible.builtin.assert:
        that:
          - cluster.ready == pods
          - cluster.pvcs == pods | map('regex_replace', '^', 'data-') | list
          - cluster.volumes | unique | length == 3
          - cluster.endpoints | length == 3
          - cluster.groups | dict2items | map(attribute='value.leaders') | map('length') | unique == [1]
          - cluster.groups | dict2items | map(attribute='value.voters') | unique == [[[1, 2, 3]]]
          - cluster.images == [scenario_image | default('robustmq/placement-center:0.3.0')]
      vars:
        cluster: "{{ observed.stdout | from_json }}"
        pods: "{{ scenario_ordinals | default([0, 1, 2]) | map('regex_replace', '^', 'placement-center-') | list }}"
