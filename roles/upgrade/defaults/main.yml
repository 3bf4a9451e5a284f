# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
upgrade_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
upgrade_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
upgrade_image: "{{ pc_image | default('') | robustmq.placement_center.given }}"
upgrade_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
upgrade_config: "{{ pc_config | default('') | robustmq.placement_center.structured({}) }}"
upgrade_probes: "{{ pc_probes | default('') | robustmq.placement_center.structured }}"
upgrade_on_failure: "{{ pc_on_failure | default('') | robustmq.placement_center.given('hold') }}"
upgrade_resources: "{{ pc_resources | default('') | robustmq.placement_center.structured({}) }}"
upgrade_log_level: "{{ pc_log_level | default('') | robustmq.placement_center.given }}"
upgrade_env: "{{ pc_env | default('') | robustmq.placement_center.structured({}) }}"
upgrade_grace_period: "{{ pc_grace_period | default('') | robustmq.placement_center.given(omit) }}"
upgrade_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
upgrade_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
upgrade_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
upgrade_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
upgrade_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
upgrade_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(0) }}"
upgrade_update_broker: "{{ pc_update_broker | default('') | robustmq.placement_center.given(false) }}"
upgrade_canary: "{{ pc_canary | default('') | robustmq.placement_center.given(false) }}"
upgrade_order: "{{ pc_order | default('') | robustmq.placement_center.given('auto') }}"
upgrade_in_place: "{{ pc_in_place | default('') | robustmq.placement_center.given(true) }}"
upgrade_bring_image: "{{ pc_bring_image | default('') | robustmq.placement_center.given(true) }}"
upgrade_image_timeout: "{{ pc_image_timeout | default('') | robustmq.placement_center.given(omit) }}"
upgrade_allow_downgrade: "{{ pc_allow_downgrade | default('') | robustmq.placement_center.given(false) }}"
upgrade_allow_unknown_version: "{{ pc_allow_unknown_version | default('') | robustmq.placement_center.given(false) }}"
upgrade_write_probe: "{{ pc_write_probe | default('') | robustmq.placement_center.given(true) }}"
upgrade_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
upgrade_max_write_gap_ms: "{{ pc_max_write_gap_ms | default('') | robustmq.placement_center.given(omit) }}"
upgrade_rest_partition: "{{ pc_guard | default('') | robustmq.placement_center.given(false) | ternary(1, 0) }}"
upgrade_method: "{{ pc_backup_method | default('') | robustmq.placement_center.given(omit) }}"
upgrade_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
upgrade_signing_key_file: >-
  {{ [_upgrade_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
upgrade_backup_max_age: "{{ pc_backup_max_age | default('') | robustmq.placement_center.given(omit) }}"
upgrade_proof_max_age: "{{ pc_proof_max_age | default('') | robustmq.placement_center.given(omit) }}"
upgrade_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
upgrade_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
upgrade_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
upgrade_ca: "{{ _upgrade_shared_ca }}"
upgrade_source: "{{ pc_backup_source | default('') | robustmq.placement_center.given(omit) }}"
upgrade_grade_c: "{{ pc_grade_c | default('') | robustmq.placement_center.given(false) }}"
upgrade_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
upgrade_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
upgrade_scratch: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given }}"
upgrade_receipt_dest: >-
  {{ [_upgrade_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
upgrade_evidence: "{{ pc_evidence | default('') | robustmq.placement_center.given(true) }}"
upgrade_evidence_dest: >-
  {{ [_upgrade_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}
upgrade_member_settings: "{{ _upgrade_shared_labels | combine(_upgrade_shared_pods) }}"
_upgrade_include_secrets: >-
  {{ pc_backup_include_secrets | default('') | robustmq.placement_center.given(true) if pc_backup_include_secrets | default('')
  | robustmq.placement_center.given(true) == pc_backup_include_secrets | default('') | robustmq.placement_center.given(false) else
  omit }}
_upgrade_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_upgrade_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured(omit) }}"
_upgrade_pre_stop: "{{ pc_pre_stop | default('') | robustmq.placement_center.structured(omit) }}"
_upgrade_shared_ca: >-
  {{ omit if not pc_backup_ca | default('') else pc_backup_ca if '-----BEGIN' in pc_backup_ca | string else _upgrade_shared_ca_file
  }}
_upgrade_shared_here: "{{ '.' | realpath }}"
_upgrade_shared_labels:
  labels: "{{ pc_labels | default('') | robustmq.placement_center.structured({}) }}"
  annotations: "{{ pc_annotations | default('') | robustmq.placement_center.structured({}) }}"
_upgrade_shared_pods:
  pull_secrets: "{{ pc_pull_secrets | default('') | robustmq.placement_center.structured([]) }}"
  node_selector: "{{ pc_node_selector | default('') | robustmq.placement_center.structured({}) }}"
  tolerations: "{{ pc_tolerations | default('') | robustmq.placement_center.structured([]) }}"
  priority_class: "{{ pc_priority_class | default('') | robustmq.placement_center.given }}"
_upgrade_shared_ca_file: "{{ [_upgrade_shared_here, pc_backup_ca | default('') | string | expanduser] | path_join }}"
