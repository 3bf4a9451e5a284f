# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
recover_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
recover_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
recover_image: "{{ pc_image | default('') | robustmq.placement_center.given(omit) }}"
recover_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
recover_size: "{{ pc_storage_size | default('') | robustmq.placement_center.given(omit) }}"
recover_admin_secret: "{{ pc_admin_secret | default('') | robustmq.placement_center.given(omit) }}"
recover_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
recover_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
recover_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
recover_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
recover_gather: "{{ pc_gather | default('') | robustmq.placement_center.given(false) }}"
recover_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
recover_signing_key_file: >-
  {{ [_recover_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
recover_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
recover_scratch: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given(omit) }}"
recover_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
recover_volumes: "{{ pc_volumes | default('') | robustmq.placement_center.structured(omit) }}"
recover_receipt_dest: >-
  {{ [_recover_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
_recover_lost: "{{ pc_lost | default('') | robustmq.placement_center.structured(omit) }}"
_recover_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_recover_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured(omit) }}"
_recover_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
_recover_shared_here: "{{ '.' | realpath }}"
_recover_survivor: "{{ pc_survivor | default('') | robustmq.placement_center.given(omit) }}"
