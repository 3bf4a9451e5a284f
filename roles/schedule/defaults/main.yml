# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
schedule_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
schedule_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
schedule_image: "{{ pc_schedule_image | default('') | robustmq.placement_center.given(omit) }}"
schedule_time_zone: "{{ pc_time_zone | default('') | robustmq.placement_center.given(omit) }}"
schedule_pushgateway_image: "{{ pc_pushgateway_image | default('') | robustmq.placement_center.given(omit) }}"
schedule_variables:
  pc_profile: "{{ pc_profile | default('') | robustmq.placement_center.given }}"
  pc_request_timeout: "{{ pc_request_timeout | default('') | robustmq.placement_center.given }}"
  pc_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given }}"
  pc_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given }}"
  pc_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given }}"
  pc_measure_timeout: "{{ pc_measure_timeout | default('') | robustmq.placement_center.given }}"
  pc_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given }}"
  pc_backup_method: "{{ pc_backup_method | default('') | robustmq.placement_center.given }}"
  pc_backup_source: "{{ pc_backup_source | default('') | robustmq.placement_center.given }}"
  pc_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given }}"
  pc_keep_last: "{{ pc_keep_last | default('') | robustmq.placement_center.given }}"
  pc_keep_daily: "{{ pc_keep_daily | default('') | robustmq.placement_center.given }}"
  pc_keep_weekly: "{{ pc_keep_weekly | default('') | robustmq.placement_center.given }}"
  pc_backup_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
  pc_backup_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
  pc_backup_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given }}"
  pc_backup_signing_key_file: "{{ pc_backup_signing_key_file | default('') | robustmq.placement_center.given }}"
  pc_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given }}"
  pc_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given }}"
  pc_drill_namespace: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given }}"
  pc_backup_max_age: "{{ pc_backup_max_age | default('') | robustmq.placement_center.given }}"
  pc_status_probe: "{{ _schedule_status_probe or '' }}"
  pc_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given }}"
  pc_proof_max_age: "{{ pc_proof_max_age | default('') | robustmq.placement_center.given }}"
  pc_metrics_dest: "{{ pc_metrics_dest | default('') | robustmq.placement_center.given }}"
  pc_grade_c: "{{ pc_grade_c | default('') | robustmq.placement_center.given(false) }}"
  pc_backup_include_secrets: >-
    {{ '' if pc_backup_include_secrets | default('') in ('', none) else pc_backup_include_secrets | robustmq.placement_center.given(true)
    }}
  pc_allow_small: "{{ pc_allow_small | default('') | robustmq.placement_center.given(false) }}"
  pc_backup_verify: "{{ pc_backup_verify | default('') | robustmq.placement_center.given(true) }}"
  pc_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
  pc_checks: "{{ pc_checks | default('') | robustmq.placement_center.structured([]) }}"
  pc_content: "{{ pc_content | default('') | robustmq.placement_center.canonical('content') | robustmq.placement_center.given }}"
  pc_backup_ca: "{{ _schedule_shared_ca }}"
_schedule_http_clients: "{{ pc_http_clients | default('') | robustmq.placement_center.structured(omit) }}"
_schedule_network_policy: >-
  {{ pc_network_policy | default('') | robustmq.placement_center.given(true) if pc_network_policy | default('') | robustmq.placement_center.given(true)
  == pc_network_policy | default('') | robustmq.placement_center.given(false) else omit }}
_schedule_schedules: "{{ pc_schedules | default('') | robustmq.placement_center.structured(omit) }}"
_schedule_shared_ca: >-
  {{ omit if not pc_backup_ca | default('') else pc_backup_ca if '-----BEGIN' in pc_backup_ca | string else _schedule_shared_ca_file
  }}
_schedule_status_probe: >-
  {{ pc_status_probe | default('') | robustmq.placement_center.given(true) if pc_status_probe | default('') | robustmq.placement_center.given(true)
  == pc_status_probe | default('') | robustmq.placement_center.given(false) else omit }}
_schedule_shared_ca_file: "{{ [_schedule_shared_here, pc_backup_ca | default('') | string | expanduser] | path_join }}"
_schedule_shared_here: "{{ '.' | realpath }}"
