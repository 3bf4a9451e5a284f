# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
statefulset_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
statefulset_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
statefulset_image: "{{ pc_image | default('') | robustmq.placement_center.given(omit) }}"
statefulset_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
statefulset_storage_class: "{{ pc_storage_class | default('') | robustmq.placement_center.given('ssd') }}"
statefulset_storage_size: "{{ pc_storage_size | default('') | robustmq.placement_center.given(omit) }}"
statefulset_probes: "{{ pc_probes | default('') | robustmq.placement_center.structured(omit) }}"
statefulset_reclaim_policy: "{{ pc_storage_reclaim_policy | default('') | robustmq.placement_center.given(omit) }}"
statefulset_env: "{{ pc_env | default('') | robustmq.placement_center.structured({}) }}"
statefulset_admin_secret: "{{ pc_admin_secret | default('') | robustmq.placement_center.given }}"
statefulset_config_versioned: "{{ pc_config_versioned | default('') | robustmq.placement_center.given(true) }}"
statefulset_grace_period: "{{ pc_grace_period | default('') | robustmq.placement_center.given(omit) }}"
statefulset_spread: "{{ pc_spread | default('') | robustmq.placement_center.given(omit) }}"
statefulset_node_selector: "{{ pc_node_selector | default('') | robustmq.placement_center.structured({}) }}"
statefulset_tolerations: "{{ pc_tolerations | default('') | robustmq.placement_center.structured([]) }}"
statefulset_priority_class: "{{ pc_priority_class | default('') | robustmq.placement_center.given }}"
statefulset_pull_secrets: "{{ pc_pull_secrets | default('') | robustmq.placement_center.structured([]) }}"
statefulset_network_policy: "{{ pc_network_policy | default('') | robustmq.placement_center.given(true) }}"
statefulset_http_clients: "{{ pc_http_clients | default('') | robustmq.placement_center.structured([]) }}"
statefulset_api_server_cidrs: "{{ pc_api_server_cidrs | default('') | robustmq.placement_center.structured([]) or omit }}"
statefulset_cluster_domain: "{{ pc_cluster_domain | default('') | robustmq.placement_center.given('cluster.local') }}"
statefulset_adopt: "{{ pc_adopt | default('') | robustmq.placement_center.given(false) }}"
statefulset_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
statefulset_protect: "{{ pc_protect | default('') | robustmq.placement_center.given(false) }}"
statefulset_protect_users: "{{ pc_protect_users | default('') | robustmq.placement_center.structured([]) }}"
statefulset_agent_image: "{{ pc_agent_image | default('') | robustmq.placement_center.given(omit) }}"
statefulset_guard_claims: "{{ pc_guard_claims | default('') | robustmq.placement_center.given(false) }}"
statefulset_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(10) }}"
statefulset_wait_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(900) }}"
statefulset_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
statefulset_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(0) }}"
statefulset_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
statefulset_receipt_dest: >-
  {{ [_statefulset_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
statefulset_evidence: "{{ pc_evidence | default('') | robustmq.placement_center.given(true) }}"
statefulset_evidence_dest: >-
  {{ [_statefulset_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}
statefulset_disruption_budget: true
statefulset_annotations: {}
_statefulset_clients: "{{ pc_clients | default('') | robustmq.placement_center.structured(omit) }}"
_statefulset_log_hold: >-
  {{ pc_log_hold | default('') | robustmq.placement_center.given(true) if pc_log_hold | default('') | robustmq.placement_center.given(true)
  == pc_log_hold | default('') | robustmq.placement_center.given(false) else omit }}
_statefulset_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_statefulset_member_services: >-
  {{ pc_member_services | default('') | robustmq.placement_center.given(true) if pc_member_services | default('') | robustmq.placement_center.given(true)
  == pc_member_services | default('') | robustmq.placement_center.given(false) else omit }}
_statefulset_messages_on_broker: >-
  {{ pc_messages_on_broker | default('') | robustmq.placement_center.given(true) if pc_messages_on_broker | default('') | robustmq.placement_center.given(true)
  == pc_messages_on_broker | default('') | robustmq.placement_center.given(false) else omit }}
_statefulset_pre_stop: "{{ pc_pre_stop | default('') | robustmq.placement_center.structured(omit) }}"
_statefulset_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
_statefulset_resources: "{{ pc_resources | default('') | robustmq.placement_center.structured(omit) }}"
_statefulset_shared_here: "{{ '.' | realpath }}"
_statefulset_upgrade_allow_downgrade: "{{ pc_allow_downgrade | default('') | robustmq.placement_center.given(false) }}"
_statefulset_upgrade_allow_unknown_version: "{{ pc_allow_unknown_version | default('') | robustmq.placement_center.given(false) }}"
_statefulset_upgrade_bring_image: "{{ pc_bring_image | default('') | robustmq.placement_center.given(true) }}"
_statefulset_upgrade_image_timeout: "{{ pc_image_timeout | default('') | robustmq.placement_center.given(omit) }}"
_statefulset_upgrade_signing_key_file: >-
  {{ [_statefulset_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
_statefulset_user: "{{ pc_user | default('') | robustmq.placement_center.given(omit) }}"
