---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Give a member a new volume
  hosts: localhost
  gather_facts: false
  vars:
    follower: "{{ [0, 1, 2] | difference(health.groups | map(attribute='leader')) | first }}"
  pre_tasks:
    - name: Find a follower
      robustmq.placement_center.pc_health: {namespace: "{{ scenario_namespace }}", min_free_percent: 0, must_pass: true}
      register: health
  roles:
    - role: robustmq.placement_center.replace_member
      vars:
        replace_member_namespace: "{{ scenario_namespace }}"
        replace_member_ordinal: "{{ follower }}"
        replace_member_discard: placement-center-{{ follower }}
        replace_member_stable_seconds: 1
  post_tasks:
    - name: Read the volumes
      kubernetes.core.k8s_info: {api_version: v1, kind: PersistentVolume}
      register: found

    - name: Assert that the member has a new volume and the old volume is kept
      ansible.builtin.assert:
        that: volumes | map(attribute='status.phase') | sort == ['Bound', 'Released']
      vars:
        ours: "{{ found.resources | selectattr('spec.claimRef.namespace', 'equalto', scenario_namespace) }}"
        volumes: "{{ ours | selectattr('spec.claimRef.name', 'equalto', 'data-placement-center-' ~ follower) }}"
