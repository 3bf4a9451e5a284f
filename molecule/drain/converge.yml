---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The members cannot leave the test cluster's only node (the 'refusals' scenario tests that), so this scenario drains a placeholder Node.
- name: Drain a node
  hosts: localhost
  gather_facts: false
  vars:
    spare: "{{ scenario_namespace }}-spare"
  pre_tasks:
    - name: Create a placeholder Node
      kubernetes.core.k8s: {api_version: v1, kind: Node, name: "{{ spare }}"}
  roles:
    - role: robustmq.placement_center.drain
      vars:
        drain_namespace: "{{ scenario_namespace }}"
        drain_nodes: ["{{ spare }}"]
        drain_cordon: true
  post_tasks:
    - name: Read the Node
      kubernetes.core.k8s_info: {api_version: v1, kind: Node, name: "{{ spare }}"}
      register: found

    - name: Delete the Node
      kubernetes.core.k8s: {api_version: v1, kind: Node, name: "{{ spare }}", state: absent}

    - name: Assert that the node is cordoned and has no member
      ansible.builtin.assert:
        that:
          - found.resources[0].spec.unschedulable
          - drain_result.free == [spare]
