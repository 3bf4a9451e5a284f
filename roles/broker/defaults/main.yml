# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
broker_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
broker_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
broker_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
broker_agent_image: "{{ pc_agent_image | default('') | robustmq.placement_center.given(omit) }}"
broker_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
broker_in_place: "{{ pc_in_place | default('') | robustmq.placement_center.given(true) }}"
broker_allow_unknown_version: "{{ pc_allow_unknown_version | default('') | robustmq.placement_center.given(false) }}"
broker_action: "{{ pc_broker_action | default('') | robustmq.placement_center.given('deploy') }}"
broker_tls_secret: "{{ pc_broker_tls_secret | default('') | robustmq.placement_center.given(omit) }}"
broker_service_type: "{{ pc_broker_service_type | default('') | robustmq.placement_center.given(omit) }}"
broker_users: "{{ pc_broker_users | default('') | robustmq.placement_center.structured([]) }}"
broker_storage_size: "{{ pc_broker_storage_size | default('') | robustmq.placement_center.given(omit) }}"
broker_message_retention: "{{ pc_broker_message_retention | default('') | robustmq.placement_center.given(omit) }}"
broker_signing_key_file: >-
  {{ [_broker_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
broker_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
broker_node_off: "{{ pc_node_off | default('') | robustmq.placement_center.given(omit) }}"
broker_receipt_dest: >-
  {{ [_broker_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
_broker_adopt: >-
  {{ pc_adopt | default('') | robustmq.placement_center.given(true) if pc_adopt | default('') | robustmq.placement_center.given(true)
  == pc_adopt | default('') | robustmq.placement_center.given(false) else omit }}
_broker_config: "{{ pc_broker_config | default('') | robustmq.placement_center.structured(omit) }}"
_broker_expose: "{{ pc_broker_expose | default('') | robustmq.placement_center.structured(omit) }}"
_broker_include_secrets: >-
  {{ pc_backup_include_secrets | default('') | robustmq.placement_center.given(true) if pc_backup_include_secrets | default('')
  | robustmq.placement_center.given(true) == pc_backup_include_secrets | default('') | robustmq.placement_center.given(false) else
  omit }}
_broker_resources: "{{ pc_broker_resources | default('') | robustmq.placement_center.structured(omit) }}"
_broker_shared_here: "{{ '.' | realpath }}"
