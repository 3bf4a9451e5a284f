# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
drain_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
drain_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
drain_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
drain_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
drain_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
drain_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
drain_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(omit) }}"
drain_write_probe: "{{ pc_write_probe | default('') | robustmq.placement_center.given(true) }}"
drain_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
drain_nodes: "{{ pc_node | default('') | robustmq.placement_center.structured([]) }}"
drain_cordon: "{{ pc_cordon | default('') | robustmq.placement_center.given(false) }}"
drain_receipt_dest: "{{ [_drain_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"
_drain_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_drain_shared_here: "{{ '.' | realpath }}"
