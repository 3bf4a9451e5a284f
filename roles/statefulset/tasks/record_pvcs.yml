---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Record the new PVCs, and guard them if that is configured
  robustmq.placement_center.pc_apply:
    namespace: "{{ statefulset_namespace }}"
    name: "{{ statefulset_name }}"
    profile: "{{ statefulset_profile }}"
    replicas: "{{ statefulset_replicas | default(_statefulset_replicas) }}"
    cluster_domain: "{{ statefulset_cluster_domain }}"
    statefulset: "{{ statefulset_options if statefulset_applied.unguarded | length > 0 else omit }}"
    force: "{{ statefulset_force }}"
    adopt: "{{ statefulset_adopt }}"
    record_claims: true
  register: statefulset_recorded
