# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
config_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
config_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
config_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
config_values: "{{ pc_config | default('') | robustmq.placement_center.structured({}) }}"
config_log_level: "{{ pc_log_level | default('') | robustmq.placement_center.given }}"
config_admin_secret: "{{ pc_admin_secret | default('') | robustmq.placement_center.given }}"
config_versioned: "{{ pc_config_versioned | default('') | robustmq.placement_center.given(true) }}"
config_cluster_domain: "{{ pc_cluster_domain | default('') | robustmq.placement_center.given('cluster.local') }}"
config_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
_config_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
_config_statefulset_image: "{{ pc_image | default('') | robustmq.placement_center.given(omit) }}"
