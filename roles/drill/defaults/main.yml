# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
drill_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
drill_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
drill_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
drill_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
drill_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
drill_signing_key_file: >-
  {{ [_drill_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
drill_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
drill_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
drill_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
drill_ca: "{{ _drill_shared_ca }}"
drill_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
drill_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
drill_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
drill_backup_id: "{{ pc_backup_id | default('') | robustmq.placement_center.given(omit) }}"
drill_next_image: "{{ pc_drill_next_image | default('') | robustmq.placement_center.given(omit) }}"
drill_scratch: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given }}"
_drill_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_drill_shared_ca: >-
  {{ omit if not pc_backup_ca | default('') else pc_backup_ca if '-----BEGIN' in pc_backup_ca | string else _drill_shared_ca_file
  }}
_drill_shared_here: "{{ '.' | realpath }}"
_drill_shared_ca_file: "{{ [_drill_shared_here, pc_backup_ca | default('') | string | expanduser] | path_join }}"
