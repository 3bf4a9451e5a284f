# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
restore_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
restore_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
restore_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
restore_on_failure: "{{ pc_on_failure | default('') | robustmq.placement_center.given(omit) }}"
restore_admin_secret: "{{ pc_admin_secret | default('') | robustmq.placement_center.given }}"
restore_agent_image: "{{ pc_agent_image | default('') | robustmq.placement_center.given(omit) }}"
restore_confirm_name: "{{ pc_confirm | default('') | robustmq.placement_center.given }}"
restore_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
restore_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(900) }}"
restore_tls_secret: "{{ pc_broker_tls_secret | default('') | robustmq.placement_center.given(omit) }}"
restore_signing_key_file: >-
  {{ [_restore_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
restore_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
restore_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
restore_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
restore_ca: "{{ _restore_shared_ca }}"
restore_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
restore_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
restore_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
restore_backup_id: "{{ pc_backup_id | default('') | robustmq.placement_center.given }}"
restore_confirm_id: "{{ pc_confirm_backup | default('') | robustmq.placement_center.given }}"
restore_rollback: "{{ pc_restore_rollback | default('') | robustmq.placement_center.given(false) }}"
restore_again: "{{ pc_restore_again | default('') | robustmq.placement_center.given(false) }}"
restore_clone: "{{ pc_restore_clone | default('') | robustmq.placement_center.given(false) }}"
restore_accept_unsigned: "{{ pc_accept_unsigned | default('') | robustmq.placement_center.given(false) }}"
restore_backup_after: "{{ pc_backup_after | default('') | robustmq.placement_center.given(false) }}"
restore_storage_class: "{{ pc_restore_storage_class | default('') | robustmq.placement_center.given(omit) }}"
restore_receipt_dest: >-
  {{ [_restore_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
_restore_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_restore_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given(omit) }}"
_restore_shared_ca: >-
  {{ omit if not pc_backup_ca | default('') else pc_backup_ca if '-----BEGIN' in pc_backup_ca | string else _restore_shared_ca_file
  }}
_restore_shared_here: "{{ '.' | realpath }}"
_restore_shared_ca_file: "{{ [_restore_shared_here, pc_backup_ca | default('') | string | expanduser] | path_join }}"
