# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
expand_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
expand_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
expand_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
expand_size: "{{ pc_storage_size | default('') | robustmq.placement_center.given(omit) }}"
expand_restart: "{{ pc_expand_restart | default('') | robustmq.placement_center.given(true) }}"
expand_measure: "{{ pc_measure | default('') | robustmq.placement_center.given(true) }}"
expand_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
expand_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
expand_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
expand_broker_size: "{{ pc_broker_storage_size | default('') | robustmq.placement_center.given(omit) }}"
expand_receipt_dest: >-
  {{ [_expand_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
_expand_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_expand_shared_here: "{{ '.' | realpath }}"
