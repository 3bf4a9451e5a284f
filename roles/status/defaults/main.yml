# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
status_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
status_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
status_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
status_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(omit) }}"
status_measure_timeout: "{{ pc_measure_timeout | default('') | robustmq.placement_center.given(90) }}"
status_content: "{{ pc_content | default('') | robustmq.placement_center.canonical('content') | robustmq.placement_center.given(omit) }}"
status_checks: "{{ pc_checks | default('') | robustmq.placement_center.structured([]) }}"
status_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
status_signing_key_file: >-
  {{ [_status_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
status_backup_max_age: "{{ pc_backup_max_age | default('') | robustmq.placement_center.given(omit) }}"
status_proof_max_age: "{{ pc_proof_max_age | default('') | robustmq.placement_center.given(omit) }}"
status_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given(omit) }}"
status_format: "{{ pc_status_format | default('') | robustmq.placement_center.given('screen') }}"
status_must_pass: "{{ pc_must_pass | default('') | robustmq.placement_center.given(false) }}"
status_what_if: "{{ pc_what_if | default('') | robustmq.placement_center.structured([]) }}"
status_metrics_dest: "{{ _status_shared_metrics_dest }}"
_status_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_status_probe: >-
  {{ pc_status_probe | default('') | robustmq.placement_center.given(true) if pc_status_probe | default('') | robustmq.placement_center.given(true)
  == pc_status_probe | default('') | robustmq.placement_center.given(false) else omit }}
_status_shared_here: "{{ '.' | realpath }}"
_status_shared_metrics_dest: >-
  {{ '' if not pc_metrics_dest | default('')
     else pc_metrics_dest if '://' in pc_metrics_dest | string else [_status_shared_here, pc_metrics_dest | string | expanduser]
  | path_join }}
