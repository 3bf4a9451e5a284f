# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
rollback_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
rollback_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
rollback_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
rollback_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
rollback_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
rollback_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
rollback_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
rollback_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(omit) }}"
rollback_update_broker: "{{ pc_update_broker | default('') | robustmq.placement_center.given(false) }}"
rollback_in_place: "{{ pc_in_place | default('') | robustmq.placement_center.given(true) }}"
rollback_bring_image: "{{ pc_bring_image | default('') | robustmq.placement_center.given(true) }}"
rollback_image_timeout: "{{ pc_image_timeout | default('') | robustmq.placement_center.given(omit) }}"
rollback_write_probe: "{{ pc_write_probe | default('') | robustmq.placement_center.given(true) }}"
rollback_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
rollback_rest_partition: "{{ pc_guard | default('') | robustmq.placement_center.given(false) | ternary(1, 0) }}"
rollback_revision: "{{ pc_revision | default('') | robustmq.placement_center.given }}"
rollback_unfinished_only: "{{ pc_unfinished_only | default('') | robustmq.placement_center.given(false) }}"
rollback_method: "{{ pc_backup_method | default('') | robustmq.placement_center.given(omit) }}"
rollback_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
rollback_signing_key_file: >-
  {{ [_rollback_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
rollback_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
rollback_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
rollback_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
rollback_ca: "{{ _rollback_shared_ca }}"
rollback_source: "{{ pc_backup_source | default('') | robustmq.placement_center.given(omit) }}"
rollback_grade_c: "{{ pc_grade_c | default('') | robustmq.placement_center.given(false) }}"
rollback_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
rollback_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
rollback_scratch: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given }}"
rollback_receipt_dest: >-
  {{ [_rollback_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
rollback_evidence: "{{ pc_evidence | default('') | robustmq.placement_center.given(true) }}"
rollback_evidence_dest: >-
  {{ [_rollback_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}
_rollback_include_secrets: >-
  {{ pc_backup_include_secrets | default('') | robustmq.placement_center.given(true) if pc_backup_include_secrets | default('')
  | robustmq.placement_center.given(true) == pc_backup_include_secrets | default('') | robustmq.placement_center.given(false) else
  omit }}
_rollback_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_rollback_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured(omit) }}"
_rollback_shared_ca: >-
  {{ omit if not pc_backup_ca | default('') else pc_backup_ca if '-----BEGIN' in pc_backup_ca | string else _rollback_shared_ca_file
  }}
_rollback_shared_here: "{{ '.' | realpath }}"
_rollback_shared_ca_file: "{{ [_rollback_shared_here, pc_backup_ca | default('') | string | expanduser] | path_join }}"
