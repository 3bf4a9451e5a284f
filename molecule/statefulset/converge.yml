---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the members
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.statefulset
      vars:
        statefulset_namespace: "{{ scenario_namespace }}"
        statefulset_image: robustmq/placement-center:0.3.0
        statefulset_probes: "{{ pc_probes }}"
        statefulset_storage_class: ssd-xfs
        statefulset_storage_size: 1Gi
        statefulset_resources: "{{ pc_resources }}"
        statefulset_stable_seconds: 1
