# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
preflight_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
preflight_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
preflight_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
preflight_cluster_domain: "{{ pc_cluster_domain | default('') | robustmq.placement_center.given('cluster.local') }}"
preflight_adopt: "{{ pc_adopt | default('') | robustmq.placement_center.given(false) }}"
preflight_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
_preflight_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
