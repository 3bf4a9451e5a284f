# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
backup_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
backup_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
backup_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
backup_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
backup_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
backup_method: "{{ pc_backup_method | default('') | robustmq.placement_center.given(omit) }}"
backup_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given }}"
backup_verify: "{{ pc_backup_verify | default('') | robustmq.placement_center.given(true) }}"
backup_allow_small: "{{ pc_allow_small | default('') | robustmq.placement_center.given(false) }}"
backup_keep_daily: "{{ pc_keep_daily | default('') | robustmq.placement_center.given(omit) }}"
backup_keep_weekly: "{{ pc_keep_weekly | default('') | robustmq.placement_center.given(omit) }}"
backup_delete_kept: "{{ pc_delete_kept | default('') | robustmq.placement_center.structured(omit) }}"
backup_signing_key_file: >-
  {{ [_backup_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
backup_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
backup_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
backup_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
backup_ca: "{{ _backup_shared_ca }}"
backup_source: "{{ pc_backup_source | default('') | robustmq.placement_center.given(omit) }}"
backup_grade_c: "{{ pc_grade_c | default('') | robustmq.placement_center.given(false) }}"
backup_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
backup_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
backup_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
_backup_include_secrets: >-
  {{ pc_backup_include_secrets | default('') | robustmq.placement_center.given(true) if pc_backup_include_secrets | default('')
  | robustmq.placement_center.given(true) == pc_backup_include_secrets | default('') | robustmq.placement_center.given(false) else
  omit }}
_backup_keep_last: "{{ pc_keep_last | default('') | robustmq.placement_center.given(omit) }}"
_backup_list_kept: >-
  {{ pc_list_kept | default('') | robustmq.placement_center.given(true) if pc_list_kept | default('') | robustmq.placement_center.given(true)
  == pc_list_kept | default('') | robustmq.placement_center.given(false) else omit }}
_backup_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_backup_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given(omit) }}"
_backup_rotate_password: >-
  {{ pc_rotate_password | default('') | robustmq.placement_center.given(true) if pc_rotate_password | default('') | robustmq.placement_center.given(true)
  == pc_rotate_password | default('') | robustmq.placement_center.given(false) else omit }}
_backup_shared_ca: >-
  {{ omit if not pc_backup_ca | default('') else pc_backup_ca if '-----BEGIN' in pc_backup_ca | string else _backup_shared_ca_file
  }}
_backup_shared_here: "{{ '.' | realpath }}"
_backup_shared_ca_file: "{{ [_backup_shared_here, pc_backup_ca | default('') | string | expanduser] | path_join }}"
