---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the objects that must not exist
      kubernetes.core.k8s_info: {api_version: v1, kind: Namespace, name: "{{ scenario_namespace }}"}
      register: found

    - name: Assert that nothing was created, including the namespace
      ansible.builtin.assert:
        that: found.resources == []
