---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the ConfigMaps
      kubernetes.core.k8s_info: {api_version: v1, kind: ConfigMap, namespace: "{{ scenario_namespace }}", label_selectors: [component=placement-center]}
      register: found

    - name: Assert that the mounted copy is immutable and equals the current ConfigMap
      ansible.builtin.assert:
        that:
          - found.resources | map(attribute='data') | unique | length == 1
          - found.resources | map(attribute='immutable', default=false) | sort == [false, true]
          - "'server_worker_threads = 4' in found.resources[0].data.values() | join"
