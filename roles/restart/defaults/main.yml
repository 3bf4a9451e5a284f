# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
restart_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
restart_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
restart_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
restart_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
restart_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
restart_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
restart_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(omit) }}"
restart_write_probe: "{{ pc_write_probe | default('') | robustmq.placement_center.given(true) }}"
restart_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
restart_receipt_dest: >-
  {{ [_restart_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
_restart_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_restart_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given(omit) }}"
_restart_shared_here: "{{ '.' | realpath }}"
