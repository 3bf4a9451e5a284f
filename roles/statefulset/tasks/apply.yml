---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create or update the cluster's objects
  robustmq.placement_center.pc_apply:
    namespace: "{{ statefulset_namespace }}"
    name: "{{ statefulset_name }}"
    profile: "{{ statefulset_profile }}"
    replicas: "{{ statefulset_replicas | default(omit) }}"
    cluster_domain: "{{ statefulset_cluster_domain }}"
    storage: "{{ statefulset_storage | default(omit) }}"
    config: "{{ statefulset_config | default(omit) }}"
    statefulset: "{{ statefulset_options }}"
    force: "{{ statefulset_force }}"
    adopt: "{{ statefulset_adopt }}"
    stage: true
    wait_timeout: 0  # the members of a new cluster are started below, where a failure leaves evidence
    record_claims: true  # a claim in the place of a recorded one is accepted before health is asked for
  register: statefulset_applied
