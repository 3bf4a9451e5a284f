---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wait until the cluster is healthy
  vars:
    # A time above the default is meant to catch a follower that has lost its leader, so it always applies.
    _statefulset_may_shorten: "{{ statefulset_stable_seconds | robustmq.placement_center.canonical('stable_seconds') | int <= 10 }}"
  robustmq.placement_center.pc_health:
    must_pass: true
    assume_stable: >-
      {{ not (statefulset_applied.changed or statefulset_applied.template or statefulset_applied.bootstrapping)
         and _statefulset_may_shorten | bool }}
    count_ready_time: "{{ _statefulset_may_shorten }}"
    # make reference writes the remaining options of pc_health.
    namespace: "{{ statefulset_namespace }}"
    name: "{{ statefulset_name }}"
    profile: "{{ statefulset_profile }}"
    stable_seconds: "{{ statefulset_stable_seconds }}"
    wait_timeout: "{{ statefulset_wait_timeout }}"
    wait_patience: "{{ statefulset_wait_patience | default(omit) }}"
    max_lag: "{{ statefulset_max_lag | default(_statefulset_max_lag) }}"
    min_free_percent: "{{ statefulset_min_free_percent }}"
  register: statefulset_health
