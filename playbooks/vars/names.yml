---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Maps the playbooks' pc_* variables to the variables of each role. An empty string (an unanswered AWX survey question) and null mean
# unset. Zero, false and an empty list are values. An unset variable is omitted if the module's default applies, so that each default
# is defined in one place.

# An inventory sets these for its servers, and its values would override the play keywords.
ansible_become: false
ansible_connection: local
ansible_python_interpreter: "{{ ansible_playbook_python }}"  # has the libraries that were installed with Ansible
pc_shared_own: "{{ pc_own_variables | default('') | robustmq.placement_center.structured([]) }}"
pc_shared_managed: "{{ pc_storage_class_managed | default('') | robustmq.placement_center.given(true) }}"
# Relative paths start at the user's working directory. Ansible would resolve them from the playbook, which is in the collection.
pc_shared_here: "{{ '.' | realpath }}"  # $PWD is out of date if another program has changed the directory
pc_shared_metrics_dest: >-
  {{ '' if not pc_metrics_dest | default('')
     else pc_metrics_dest if '://' in pc_metrics_dest | string else [pc_shared_here, pc_metrics_dest | string | expanduser] | path_join }}
pc_shared_ca_file: "{{ [pc_shared_here, pc_backup_ca | default('') | string | expanduser] | path_join }}"
pc_shared_ca: "{{ omit if not pc_backup_ca | default('') else pc_backup_ca if '-----BEGIN' in pc_backup_ca | string else pc_shared_ca_file }}"
# K8S_AUTH_HOST takes precedence over a kubeconfig from the environment.
pc_shared_environment: "{{ '' if lookup('env', 'K8S_AUTH_HOST') else lookup('env', 'K8S_AUTH_KUBECONFIG') or lookup('env', 'KUBECONFIG') }}"
pc_shared_config: "{{ pc_kubeconfig | default('') | robustmq.placement_center.structured }}"
pc_shared_kubeconfig: "{{ pc_shared_config | robustmq.placement_center.kubeconfig(pc_shared_environment, pc_shared_here) }}"
pc_shared_encrypted: "{{ pc_shared_kubeconfig is string and pc_shared_kubeconfig is robustmq.placement_center.vault_file }}"
pc_shared_variable_check: {context: ""}  # the first task pins the context, because the current context can change during a run
pc_shared_connection:
  # The lookup is inline because Ansible evaluates every variable that an expression names, even in a branch that is not taken.
  kubeconfig: >-
    {{ (lookup('unvault', pc_shared_kubeconfig) | robustmq.placement_center.kubeconfig('', pc_shared_here)
        if pc_shared_encrypted else pc_shared_kubeconfig) or omit }}
  context: "{{ pc_context | default('') | robustmq.placement_center.given(pc_shared_variable_check.context | default(omit, true)) }}"
  request_timeout: "{{ pc_request_timeout | default('') | robustmq.placement_center.given(omit) }}"
pc_shared_labels:
  labels: "{{ pc_labels | default('') | robustmq.placement_center.structured({}) }}"
  annotations: "{{ pc_annotations | default('') | robustmq.placement_center.structured({}) }}"
pc_shared_pods:
  pull_secrets: "{{ pc_pull_secrets | default('') | robustmq.placement_center.structured([]) }}"
  node_selector: "{{ pc_node_selector | default('') | robustmq.placement_center.structured({}) }}"
  tolerations: "{{ pc_tolerations | default('') | robustmq.placement_center.structured([]) }}"
  priority_class: "{{ pc_priority_class | default('') | robustmq.placement_center.given }}"
# The fleet role renders these options, and pc_shared_fleet_health, with each host's variables.
pc_shared_fleet_cluster:
  namespace: "{{ status_namespace }}"
  name: "{{ status_name }}"

# These role variables combine several playbook variables.
upgrade_member_settings: "{{ pc_shared_labels | combine(pc_shared_pods) }}"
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
  pc_status_probe: "{{ status_probe or '' }}"
  pc_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given }}"
  pc_proof_max_age: "{{ pc_proof_max_age | default('') | robustmq.placement_center.given }}"
  pc_metrics_dest: "{{ pc_metrics_dest | default('') | robustmq.placement_center.given }}"
  pc_grade_c: "{{ pc_grade_c | default('') | robustmq.placement_center.given(false) }}"
  pc_backup_include_secrets: >-
    {{ '' if pc_backup_include_secrets | default('') in ('', none)
    else pc_backup_include_secrets | robustmq.placement_center.given(true) }}
  pc_allow_small: "{{ pc_allow_small | default('') | robustmq.placement_center.given(false) }}"
  pc_backup_verify: "{{ pc_backup_verify | default('') | robustmq.placement_center.given(true) }}"
  pc_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
  pc_checks: "{{ pc_checks | default('') | robustmq.placement_center.structured([]) }}"
  pc_content: "{{ pc_content | default('') | robustmq.placement_center.canonical('content') | robustmq.placement_center.given }}"
  pc_backup_ca: "{{ pc_shared_ca }}"

# make reference writes the rest of this file from tools/options/table.yml.
backup_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
backup_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
backup_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
backup_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
backup_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
backup_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
backup_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given(omit) }}"
backup_method: "{{ pc_backup_method | default('') | robustmq.placement_center.given(omit) }}"
backup_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given }}"
backup_verify: "{{ pc_backup_verify | default('') | robustmq.placement_center.given(true) }}"
backup_include_secrets: >-
  {{ pc_backup_include_secrets | default('') | robustmq.placement_center.given(true) if pc_backup_include_secrets | default('')
  | robustmq.placement_center.given(true) == pc_backup_include_secrets | default('') | robustmq.placement_center.given(false) else
  omit }}
backup_allow_small: "{{ pc_allow_small | default('') | robustmq.placement_center.given(false) }}"
backup_keep_last: "{{ pc_keep_last | default('') | robustmq.placement_center.given(omit) }}"
backup_keep_daily: "{{ pc_keep_daily | default('') | robustmq.placement_center.given(omit) }}"
backup_keep_weekly: "{{ pc_keep_weekly | default('') | robustmq.placement_center.given(omit) }}"
backup_rotate_password: "{{ pc_rotate_password | default('') | robustmq.placement_center.given(false) }}"
backup_list_kept: "{{ pc_list_kept | default('') | robustmq.placement_center.given(false) }}"
backup_delete_kept: "{{ pc_delete_kept | default('') | robustmq.placement_center.structured(omit) }}"
backup_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
backup_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
backup_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
backup_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
backup_ca: "{{ pc_shared_ca }}"
backup_source: "{{ pc_backup_source | default('') | robustmq.placement_center.given(omit) }}"
backup_grade_c: "{{ pc_grade_c | default('') | robustmq.placement_center.given(false) }}"
backup_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
backup_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
backup_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"

broker_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
broker_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
broker_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
broker_adopt: "{{ pc_adopt | default('') | robustmq.placement_center.given(false) }}"
broker_agent_image: "{{ pc_agent_image | default('') | robustmq.placement_center.given(omit) }}"
broker_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
broker_in_place: "{{ pc_in_place | default('') | robustmq.placement_center.given(true) }}"
broker_allow_unknown_version: "{{ pc_allow_unknown_version | default('') | robustmq.placement_center.given(false) }}"
broker_action: "{{ pc_broker_action | default('') | robustmq.placement_center.given('deploy') }}"
broker_tls_secret: "{{ pc_broker_tls_secret | default('') | robustmq.placement_center.given(omit) }}"
broker_service_type: "{{ pc_broker_service_type | default('') | robustmq.placement_center.given(omit) }}"
broker_users: "{{ pc_broker_users | default('') | robustmq.placement_center.structured([]) }}"
broker_expose: "{{ pc_broker_expose | default('') | robustmq.placement_center.structured(omit) }}"
broker_resources: "{{ pc_broker_resources | default('') | robustmq.placement_center.structured(omit) }}"
broker_storage_size: "{{ pc_broker_storage_size | default('') | robustmq.placement_center.given(omit) }}"
broker_message_retention: "{{ pc_broker_message_retention | default('') | robustmq.placement_center.given(omit) }}"
broker_config: "{{ pc_broker_config | default('') | robustmq.placement_center.structured(omit) }}"
broker_include_secrets: >-
  {{ pc_backup_include_secrets | default('') | robustmq.placement_center.given(true) if pc_backup_include_secrets | default('')
  | robustmq.placement_center.given(true) == pc_backup_include_secrets | default('') | robustmq.placement_center.given(false) else
  omit }}
broker_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
broker_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
broker_node_off: "{{ pc_node_off | default('') | robustmq.placement_center.given(omit) }}"
broker_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

config_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
config_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
config_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
config_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
config_values: "{{ pc_config | default('') | robustmq.placement_center.structured({}) }}"
config_log_level: "{{ pc_log_level | default('') | robustmq.placement_center.given }}"
config_admin_secret: "{{ pc_admin_secret | default('') | robustmq.placement_center.given }}"
config_versioned: "{{ pc_config_versioned | default('') | robustmq.placement_center.given(true) }}"
config_cluster_domain: "{{ pc_cluster_domain | default('') | robustmq.placement_center.given('cluster.local') }}"
config_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"

destroy_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
destroy_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
destroy_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given }}"
destroy_claims: "{{ pc_destroy_claims | default('') | robustmq.placement_center.given(false) }}"
destroy_purge: "{{ pc_purge | default('') | robustmq.placement_center.given(false) }}"

drain_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
drain_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
drain_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
drain_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
drain_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
drain_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
drain_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
drain_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(omit) }}"
drain_write_probe: "{{ pc_write_probe | default('') | robustmq.placement_center.given(true) }}"
drain_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
drain_nodes: "{{ pc_node | default('') | robustmq.placement_center.structured([]) }}"
drain_cordon: "{{ pc_cordon | default('') | robustmq.placement_center.given(false) }}"
drain_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

drill_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
drill_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
drill_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
drill_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
drill_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
drill_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
drill_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
drill_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
drill_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
drill_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
drill_ca: "{{ pc_shared_ca }}"
drill_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
drill_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
drill_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
drill_backup_id: "{{ pc_backup_id | default('') | robustmq.placement_center.given(omit) }}"
drill_next_image: "{{ pc_drill_next_image | default('') | robustmq.placement_center.given(omit) }}"
drill_scratch: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given }}"

evidence_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
evidence_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
evidence_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
evidence_dest: "{{ [pc_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}"
evidence_client: "{{ pc_evidence_client | default('') | robustmq.placement_center.given }}"
evidence_tail: "{{ pc_evidence_tail | default('') | robustmq.placement_center.given(omit) }}"

expand_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
expand_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
expand_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
expand_size: "{{ pc_storage_size | default('') | robustmq.placement_center.given(omit) }}"
expand_restart: "{{ pc_expand_restart | default('') | robustmq.placement_center.given(true) }}"
expand_measure: "{{ pc_measure | default('') | robustmq.placement_center.given(true) }}"
expand_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
expand_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
expand_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
expand_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
expand_broker_size: "{{ pc_broker_storage_size | default('') | robustmq.placement_center.given(omit) }}"
expand_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

fence_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
fence_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
fence_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
fence_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
fence_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
fence_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
fence_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
fence_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given }}"
fence_fenced: "{{ pc_fence | default('') | robustmq.placement_center.given(true) }}"
fence_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
fence_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
fence_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
fence_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
fence_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

fleet_format: "{{ pc_status_format | default('') | robustmq.placement_center.given('screen') }}"
fleet_metrics_dest: "{{ pc_shared_metrics_dest }}"

gather_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
gather_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
gather_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
gather_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
gather_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
gather_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
gather_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
gather_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
gather_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
gather_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
gather_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
gather_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
gather_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

hibernate_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
hibernate_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
hibernate_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
hibernate_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
hibernate_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
hibernate_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
hibernate_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
hibernate_backup: "{{ pc_backup_first | default('') | robustmq.placement_center.given(true) }}"
hibernate_move: "{{ pc_move | default('') | robustmq.placement_center.given(false) }}"
hibernate_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

history_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
history_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
history_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
history_format: "{{ pc_history_format | default('') | robustmq.placement_center.given('screen') }}"

monitoring_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
monitoring_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
monitoring_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
monitoring_http_clients: "{{ pc_http_clients | default('') | robustmq.placement_center.structured([]) }}"
monitoring_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
monitoring_backup_max_age: "{{ pc_backup_max_age | default('') | robustmq.placement_center.given(omit) }}"
monitoring_proof_max_age: "{{ pc_proof_max_age | default('') | robustmq.placement_center.given(omit) }}"
monitoring_enabled: "{{ pc_monitoring | default('') | robustmq.placement_center.given(true) }}"
monitoring_dest: >-
  {{ [pc_shared_here, pc_monitoring_dest | string | expanduser] | path_join if pc_monitoring_dest | default('') else omit }}
monitoring_runbook_url: "{{ pc_runbook_url | default('') | robustmq.placement_center.given(omit) }}"
monitoring_selector_labels: "{{ pc_monitoring_labels | default('') | robustmq.placement_center.structured(omit) }}"

pause_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
pause_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
pause_on: "{{ pc_paused | default('') | robustmq.placement_center.given(true) }}"

preflight_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
preflight_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
preflight_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
preflight_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
preflight_cluster_domain: "{{ pc_cluster_domain | default('') | robustmq.placement_center.given('cluster.local') }}"
preflight_adopt: "{{ pc_adopt | default('') | robustmq.placement_center.given(false) }}"
preflight_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"

recover_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
recover_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
recover_image: "{{ pc_image | default('') | robustmq.placement_center.given(omit) }}"
recover_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
recover_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
recover_size: "{{ pc_storage_size | default('') | robustmq.placement_center.given(omit) }}"
recover_admin_secret: "{{ pc_admin_secret | default('') | robustmq.placement_center.given(omit) }}"
recover_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
recover_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
recover_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
recover_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
recover_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
recover_gather: "{{ pc_gather | default('') | robustmq.placement_center.given(false) }}"
recover_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
recover_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
recover_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
recover_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
recover_scratch: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given(omit) }}"
recover_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
recover_lost: "{{ pc_lost | default('') | robustmq.placement_center.structured([]) }}"
recover_survivor: "{{ pc_survivor | default('') | robustmq.placement_center.given(omit) }}"
recover_volumes: "{{ pc_volumes | default('') | robustmq.placement_center.structured(omit) }}"
recover_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

replace_member_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
replace_member_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
replace_member_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
replace_member_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
replace_member_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
replace_member_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
replace_member_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
replace_member_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
replace_member_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given }}"
replace_member_gather: "{{ pc_gather | default('') | robustmq.placement_center.given(false) }}"
replace_member_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
replace_member_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
replace_member_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
replace_member_discard: "{{ pc_discard | default('') | robustmq.placement_center.given }}"
replace_member_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
replace_member_node_off: "{{ pc_node_off | default('') | robustmq.placement_center.given(omit) }}"
replace_member_fill: "{{ pc_fill | default('') | robustmq.placement_center.given(omit) }}"
replace_member_seed_from: "{{ pc_seed_from | default('') | robustmq.placement_center.given(omit) }}"
replace_member_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

report_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
report_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
report_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
report_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
report_receipts: "{{ pc_receipts | default('') | robustmq.placement_center.structured([]) }}"
report_files: >-
  {{ [pc_shared_here] | product([pc_receipt_files | default('') | robustmq.placement_center.structured([])] | flatten
     | map('string') | map('expanduser'))
  | map('path_join') | list }}
report_backups: "{{ pc_report_backups | default('') | robustmq.placement_center.given(true) }}"
report_dest: "{{ [pc_shared_here, pc_report_dest | string | expanduser] | path_join if pc_report_dest | default('') else '' }}"

restart_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
restart_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
restart_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
restart_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
restart_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
restart_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
restart_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
restart_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(omit) }}"
restart_write_probe: "{{ pc_write_probe | default('') | robustmq.placement_center.given(true) }}"
restart_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
restart_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given(omit) }}"
restart_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

restore_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
restore_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
restore_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
restore_on_failure: "{{ pc_on_failure | default('') | robustmq.placement_center.given(omit) }}"
restore_admin_secret: "{{ pc_admin_secret | default('') | robustmq.placement_center.given }}"
restore_agent_image: "{{ pc_agent_image | default('') | robustmq.placement_center.given(omit) }}"
restore_confirm_name: "{{ pc_confirm | default('') | robustmq.placement_center.given }}"
restore_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
restore_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(900) }}"
restore_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
restore_tls_secret: "{{ pc_broker_tls_secret | default('') | robustmq.placement_center.given(omit) }}"
restore_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given(omit) }}"
restore_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
restore_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
restore_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
restore_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
restore_ca: "{{ pc_shared_ca }}"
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
restore_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

rollback_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
rollback_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
rollback_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
rollback_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
rollback_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
rollback_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
rollback_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
rollback_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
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
rollback_include_secrets: >-
  {{ pc_backup_include_secrets | default('') | robustmq.placement_center.given(true) if pc_backup_include_secrets | default('')
  | robustmq.placement_center.given(true) == pc_backup_include_secrets | default('') | robustmq.placement_center.given(false) else
  omit }}
rollback_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
rollback_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
rollback_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
rollback_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
rollback_ca: "{{ pc_shared_ca }}"
rollback_source: "{{ pc_backup_source | default('') | robustmq.placement_center.given(omit) }}"
rollback_grade_c: "{{ pc_grade_c | default('') | robustmq.placement_center.given(false) }}"
rollback_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
rollback_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
rollback_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
rollback_scratch: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given }}"
rollback_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"
rollback_evidence: "{{ pc_evidence | default('') | robustmq.placement_center.given(true) }}"
rollback_evidence_dest: "{{ [pc_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}"

scale_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
scale_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
scale_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
scale_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
scale_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
scale_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
scale_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
scale_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
scale_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
scale_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
scale_gather: "{{ pc_gather | default('') | robustmq.placement_center.given(false) }}"
scale_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
scale_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
scale_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
scale_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
scale_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

schedule_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
schedule_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
schedule_network_policy: "{{ pc_network_policy | default('') | robustmq.placement_center.given(true) }}"
schedule_http_clients: "{{ pc_http_clients | default('') | robustmq.placement_center.structured([]) }}"
schedule_schedules: "{{ pc_schedules | default('') | robustmq.placement_center.structured(omit) }}"
schedule_image: "{{ pc_schedule_image | default('') | robustmq.placement_center.given(omit) }}"
schedule_time_zone: "{{ pc_time_zone | default('') | robustmq.placement_center.given(omit) }}"
schedule_pushgateway_image: "{{ pc_pushgateway_image | default('') | robustmq.placement_center.given(omit) }}"

statefulset_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
statefulset_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
statefulset_image: "{{ pc_image | default('') | robustmq.placement_center.given(omit) }}"
statefulset_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
statefulset_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
statefulset_storage_class: "{{ pc_storage_class | default('') | robustmq.placement_center.given }}"
statefulset_storage_size: "{{ pc_storage_size | default('') | robustmq.placement_center.given(omit) }}"
statefulset_probes: "{{ pc_probes | default('') | robustmq.placement_center.structured(omit) }}"
statefulset_reclaim_policy: "{{ pc_storage_reclaim_policy | default('') | robustmq.placement_center.given(omit) }}"
statefulset_resources: "{{ pc_resources | default('') | robustmq.placement_center.structured(omit) }}"
statefulset_env: "{{ pc_env | default('') | robustmq.placement_center.structured({}) }}"
statefulset_admin_secret: "{{ pc_admin_secret | default('') | robustmq.placement_center.given }}"
statefulset_config_versioned: "{{ pc_config_versioned | default('') | robustmq.placement_center.given(true) }}"
statefulset_user: "{{ pc_user | default('') | robustmq.placement_center.given(omit) }}"
statefulset_grace_period: "{{ pc_grace_period | default('') | robustmq.placement_center.given(omit) }}"
statefulset_pre_stop: "{{ pc_pre_stop | default('') | robustmq.placement_center.structured(omit) }}"
statefulset_spread: "{{ pc_spread | default('') | robustmq.placement_center.given(omit) }}"
statefulset_node_selector: "{{ pc_node_selector | default('') | robustmq.placement_center.structured({}) }}"
statefulset_tolerations: "{{ pc_tolerations | default('') | robustmq.placement_center.structured([]) }}"
statefulset_priority_class: "{{ pc_priority_class | default('') | robustmq.placement_center.given }}"
statefulset_pull_secrets: "{{ pc_pull_secrets | default('') | robustmq.placement_center.structured([]) }}"
statefulset_member_services: >-
  {{ pc_member_services | default('') | robustmq.placement_center.given(true) if pc_member_services | default('') | robustmq.placement_center.given(true)
  == pc_member_services | default('') | robustmq.placement_center.given(false) else omit }}
statefulset_network_policy: "{{ pc_network_policy | default('') | robustmq.placement_center.given(true) }}"
statefulset_clients: "{{ pc_clients | default('') | robustmq.placement_center.structured(omit) }}"
statefulset_http_clients: "{{ pc_http_clients | default('') | robustmq.placement_center.structured([]) }}"
statefulset_api_server_cidrs: "{{ pc_api_server_cidrs | default('') | robustmq.placement_center.structured([]) or omit }}"
statefulset_cluster_domain: "{{ pc_cluster_domain | default('') | robustmq.placement_center.given('cluster.local') }}"
statefulset_adopt: "{{ pc_adopt | default('') | robustmq.placement_center.given(false) }}"
statefulset_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
statefulset_protect: "{{ pc_protect | default('') | robustmq.placement_center.given(false) }}"
statefulset_protect_users: "{{ pc_protect_users | default('') | robustmq.placement_center.structured([]) }}"
statefulset_agent_image: "{{ pc_agent_image | default('') | robustmq.placement_center.given(omit) }}"
statefulset_log_hold: >-
  {{ pc_log_hold | default('') | robustmq.placement_center.given(true) if pc_log_hold | default('') | robustmq.placement_center.given(true)
  == pc_log_hold | default('') | robustmq.placement_center.given(false) else omit }}
statefulset_messages_on_broker: >-
  {{ pc_messages_on_broker | default('') | robustmq.placement_center.given(true) if pc_messages_on_broker | default('') | robustmq.placement_center.given(true)
  == pc_messages_on_broker | default('') | robustmq.placement_center.given(false) else omit }}
statefulset_guard_claims: "{{ pc_guard_claims | default('') | robustmq.placement_center.given(false) }}"
statefulset_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(10) }}"
statefulset_wait_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(900) }}"
statefulset_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
statefulset_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
statefulset_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(0) }}"
statefulset_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
statefulset_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"
statefulset_evidence: "{{ pc_evidence | default('') | robustmq.placement_center.given(true) }}"
statefulset_evidence_dest: "{{ [pc_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}"

status_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
status_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
status_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
status_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
status_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(omit) }}"
status_measure_timeout: "{{ pc_measure_timeout | default('') | robustmq.placement_center.given(90) }}"
status_content: "{{ pc_content | default('') | robustmq.placement_center.canonical('content') | robustmq.placement_center.given(omit) }}"
status_checks: "{{ pc_checks | default('') | robustmq.placement_center.structured([]) }}"
status_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
status_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
status_backup_max_age: "{{ pc_backup_max_age | default('') | robustmq.placement_center.given(omit) }}"
status_proof_max_age: "{{ pc_proof_max_age | default('') | robustmq.placement_center.given(omit) }}"
status_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given(omit) }}"
status_probe: "{{ pc_status_probe | default('') | robustmq.placement_center.given(false) }}"
status_format: "{{ pc_status_format | default('') | robustmq.placement_center.given('screen') }}"
status_must_pass: "{{ pc_must_pass | default('') | robustmq.placement_center.given(false) }}"
status_what_if: "{{ pc_what_if | default('') | robustmq.placement_center.structured([]) }}"
status_metrics_dest: "{{ pc_shared_metrics_dest }}"

storage_class: "{{ pc_storage_class | default('') | robustmq.placement_center.given }}"
storage_provisioner: "{{ pc_storage_provisioner | default('') | robustmq.placement_center.given }}"
storage_parameters: "{{ pc_storage_parameters | default('') | robustmq.placement_center.structured(omit) }}"
storage_reclaim_policy: "{{ pc_storage_reclaim_policy | default('') | robustmq.placement_center.given(omit) }}"
storage_require_driver: "{{ pc_storage_require_driver | default('') | robustmq.placement_center.given(true) }}"
storage_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"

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
upgrade_pre_stop: "{{ pc_pre_stop | default('') | robustmq.placement_center.structured(omit) }}"
upgrade_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
upgrade_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
upgrade_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
upgrade_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
upgrade_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
upgrade_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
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
upgrade_include_secrets: >-
  {{ pc_backup_include_secrets | default('') | robustmq.placement_center.given(true) if pc_backup_include_secrets | default('')
  | robustmq.placement_center.given(true) == pc_backup_include_secrets | default('') | robustmq.placement_center.given(false) else
  omit }}
upgrade_signing_key_file: >-
  {{ [pc_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
upgrade_backup_max_age: "{{ pc_backup_max_age | default('') | robustmq.placement_center.given(omit) }}"
upgrade_proof_max_age: "{{ pc_proof_max_age | default('') | robustmq.placement_center.given(omit) }}"
upgrade_repository: "{{ pc_backup_repository | default('') | robustmq.placement_center.given }}"
upgrade_secret: "{{ pc_backup_secret | default('') | robustmq.placement_center.given }}"
upgrade_service_account: "{{ pc_backup_service_account | default('') | robustmq.placement_center.given(omit) }}"
upgrade_ca: "{{ pc_shared_ca }}"
upgrade_source: "{{ pc_backup_source | default('') | robustmq.placement_center.given(omit) }}"
upgrade_grade_c: "{{ pc_grade_c | default('') | robustmq.placement_center.given(false) }}"
upgrade_restic_image: "{{ pc_restic_image | default('') | robustmq.placement_center.given(omit) }}"
upgrade_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
upgrade_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured({}) }}"
upgrade_scratch: "{{ pc_drill_namespace | default('') | robustmq.placement_center.given }}"
upgrade_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"
upgrade_evidence: "{{ pc_evidence | default('') | robustmq.placement_center.given(true) }}"
upgrade_evidence_dest: "{{ [pc_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}"

wake_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
wake_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
wake_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
wake_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
wake_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
wake_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
wake_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
wake_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
wake_receipt_dest: "{{ [pc_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"

pc_shared_fleet_health:
  profile: "{{ status_profile }}"
  max_lag: "{{ status_max_lag }}"
  min_free_percent: "{{ status_min_free_percent }}"
  measure_timeout: "{{ status_measure_timeout }}"
  content: "{{ status_content }}"
  checks: "{{ status_checks }}"
  mqtt_secret: "{{ status_mqtt_secret }}"
  signing_key_file: "{{ status_signing_key_file }}"
  backup_max_age: "{{ status_backup_max_age }}"
  proof_max_age: "{{ status_proof_max_age }}"
  repository: "{{ status_repository }}"
  probe: "{{ status_probe }}"
  protection: true
