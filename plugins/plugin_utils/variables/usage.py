# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated from the playbooks and roles by ``make reference``. Do not edit.

Each string is a list of variables. The key ``broker.operate`` stands for the broker's actions that deploy
nothing.
"""

from __future__ import annotations

# fmt: off
BY_TYPE = {
    "bool": (
        "pc_accept_unsigned pc_adopt pc_allow_downgrade pc_allow_small pc_allow_unknown_version "
        "pc_backup_after pc_backup_first pc_backup_include_secrets pc_backup_verify pc_bring_image "
        "pc_canary pc_config_versioned pc_cordon pc_destroy_claims pc_evidence pc_expand_restart pc_fence"
        " pc_force pc_gather pc_grade_c pc_guard pc_guard_claims pc_in_place pc_list_kept pc_log_hold "
        "pc_measure pc_member_services pc_messages_on_broker pc_monitoring pc_move pc_must_pass "
        "pc_network_policy pc_paused pc_protect pc_purge pc_report_backups pc_restore_again "
        "pc_restore_clone pc_restore_rollback pc_rotate_password pc_status_probe pc_storage_class_managed"
        " pc_storage_require_driver pc_unfinished_only pc_update_broker pc_write_probe"
    ),
    "other": (
        "pc_admin_secret pc_agent_image pc_annotations pc_api_server_cidrs pc_backup_ca pc_backup_id "
        "pc_backup_max_age pc_backup_method pc_backup_repository pc_backup_secret "
        "pc_backup_service_account pc_backup_signing_key_file pc_backup_source pc_broker_action "
        "pc_broker_config pc_broker_expose pc_broker_message_retention pc_broker_resources "
        "pc_broker_service_type pc_broker_storage_size pc_broker_tls_secret pc_broker_users pc_checks "
        "pc_clients pc_cluster_domain pc_config pc_confirm pc_confirm_backup pc_content pc_context "
        "pc_delete_kept pc_discard pc_discard_messages pc_drill_namespace pc_drill_next_image pc_env "
        "pc_evidence_client pc_evidence_dest pc_evidence_tail pc_fill pc_grace_period pc_history_format "
        "pc_hosts pc_http_clients pc_image pc_image_timeout pc_keep_daily pc_keep_last pc_keep_weekly "
        "pc_kubeconfig pc_labels pc_log_level pc_lost pc_max_lag pc_max_write_gap_ms pc_measure_timeout "
        "pc_metrics_dest pc_min_free_percent pc_monitoring_dest pc_monitoring_labels pc_mover_resources "
        "pc_mqtt_secret pc_name pc_namespace pc_node pc_node_off pc_node_selector pc_on_failure pc_order "
        "pc_ordinal pc_own_variables pc_pre_stop pc_priority_class pc_probes pc_profile pc_proof_max_age "
        "pc_protect_users pc_pull_secrets pc_pushgateway_image pc_rclone_image pc_receipt_dest "
        "pc_receipt_files pc_receipts pc_replicas pc_report_dest pc_request_timeout pc_resources "
        "pc_restic_image pc_restore_storage_class pc_revision pc_runbook_url pc_schedule_image "
        "pc_schedules pc_seed_from pc_serial pc_shared_ca pc_shared_ca_file pc_shared_config "
        "pc_shared_connection pc_shared_encrypted pc_shared_environment pc_shared_fleet_cluster "
        "pc_shared_fleet_health pc_shared_here pc_shared_kubeconfig pc_shared_labels pc_shared_managed "
        "pc_shared_metrics_dest pc_shared_own pc_shared_pods pc_shared_variable_check pc_snapshot_class "
        "pc_spread pc_stable_seconds pc_status_format pc_step_timeout pc_storage_class "
        "pc_storage_parameters pc_storage_provisioner pc_storage_reclaim_policy pc_storage_size "
        "pc_survivor pc_time_zone pc_tolerations pc_user pc_volumes pc_wait_patience pc_what_if"
    ),
}

BY_PLAYBOOK = {
    "backup": (
        "pc_allow_small pc_annotations pc_backup_ca pc_backup_include_secrets pc_backup_method "
        "pc_backup_repository pc_backup_secret pc_backup_service_account pc_backup_signing_key_file "
        "pc_backup_source pc_backup_verify pc_confirm pc_context pc_delete_kept pc_grade_c pc_hosts "
        "pc_keep_daily pc_keep_last pc_keep_weekly pc_kubeconfig pc_labels pc_list_kept pc_max_lag "
        "pc_mover_resources pc_name pc_namespace pc_node_selector pc_ordinal pc_own_variables "
        "pc_priority_class pc_profile pc_pull_secrets pc_rclone_image pc_request_timeout pc_restic_image "
        "pc_rotate_password pc_snapshot_class pc_step_timeout pc_tolerations"
    ),
    "broker": (
        "pc_adopt pc_agent_image pc_allow_unknown_version pc_annotations pc_backup_include_secrets "
        "pc_backup_signing_key_file pc_broker_action pc_broker_config pc_broker_expose "
        "pc_broker_message_retention pc_broker_resources pc_broker_service_type pc_broker_storage_size "
        "pc_broker_tls_secret pc_broker_users pc_context pc_discard_messages pc_hosts pc_in_place "
        "pc_kubeconfig pc_labels pc_name pc_namespace pc_node_off pc_node_selector pc_own_variables "
        "pc_priority_class pc_profile pc_pull_secrets pc_receipt_dest pc_request_timeout pc_step_timeout "
        "pc_tolerations"
    ),
    "deploy": (
        "pc_admin_secret pc_adopt pc_agent_image pc_allow_downgrade pc_allow_unknown_version "
        "pc_annotations pc_api_server_cidrs pc_backup_signing_key_file pc_bring_image pc_canary "
        "pc_clients pc_cluster_domain pc_config pc_config_versioned pc_context pc_discard_messages pc_env"
        " pc_evidence pc_evidence_client pc_evidence_dest pc_evidence_tail pc_force pc_grace_period "
        "pc_guard pc_guard_claims pc_hosts pc_http_clients pc_image pc_image_timeout pc_in_place "
        "pc_kubeconfig pc_labels pc_log_hold pc_log_level pc_max_lag pc_max_write_gap_ms "
        "pc_member_services pc_messages_on_broker pc_min_free_percent pc_mqtt_secret pc_name pc_namespace"
        " pc_network_policy pc_node_selector pc_on_failure pc_own_variables pc_pre_stop pc_priority_class"
        " pc_probes pc_profile pc_protect pc_protect_users pc_pull_secrets pc_receipt_dest pc_replicas "
        "pc_request_timeout pc_resources pc_serial pc_spread pc_stable_seconds pc_step_timeout "
        "pc_storage_class pc_storage_class_managed pc_storage_parameters pc_storage_provisioner "
        "pc_storage_reclaim_policy pc_storage_require_driver pc_storage_size pc_tolerations pc_user "
        "pc_wait_patience pc_write_probe preflight_config preflight_statefulset preflight_storage "
        "statefulset_annotations statefulset_config statefulset_disruption_budget statefulset_storage "
        "storage_binding_mode storage_expandable"
    ),
    "destroy": (
        "destroy_wait_timeout pc_allow_small pc_backup_ca pc_backup_include_secrets pc_backup_max_age "
        "pc_backup_method pc_backup_repository pc_backup_secret pc_backup_service_account "
        "pc_backup_signing_key_file pc_backup_source pc_backup_verify pc_checks pc_confirm pc_content "
        "pc_context pc_destroy_claims pc_drill_namespace pc_grade_c pc_hosts pc_http_clients "
        "pc_keep_daily pc_keep_last pc_keep_weekly pc_kubeconfig pc_max_lag pc_measure_timeout "
        "pc_metrics_dest pc_min_free_percent pc_monitoring pc_monitoring_dest pc_monitoring_labels "
        "pc_mover_resources pc_mqtt_secret pc_name pc_namespace pc_network_policy pc_own_variables "
        "pc_profile pc_proof_max_age pc_purge pc_pushgateway_image pc_rclone_image pc_request_timeout "
        "pc_restic_image pc_runbook_url pc_schedule_image pc_schedules pc_snapshot_class "
        "pc_stable_seconds pc_status_probe pc_step_timeout pc_time_zone"
    ),
    "drain": (
        "pc_annotations pc_context pc_cordon pc_hosts pc_kubeconfig pc_labels pc_max_lag "
        "pc_min_free_percent pc_mqtt_secret pc_name pc_namespace pc_node pc_own_variables pc_profile "
        "pc_receipt_dest pc_request_timeout pc_stable_seconds pc_step_timeout pc_wait_patience "
        "pc_write_probe"
    ),
    "drill": (
        "pc_annotations pc_backup_ca pc_backup_id pc_backup_repository pc_backup_secret "
        "pc_backup_service_account pc_backup_signing_key_file pc_context pc_drill_namespace "
        "pc_drill_next_image pc_hosts pc_kubeconfig pc_labels pc_max_lag pc_mover_resources pc_name "
        "pc_namespace pc_node_selector pc_own_variables pc_priority_class pc_profile pc_pull_secrets "
        "pc_rclone_image pc_request_timeout pc_restic_image pc_stable_seconds pc_step_timeout "
        "pc_tolerations"
    ),
    "evidence": (
        "pc_context pc_evidence_client pc_evidence_dest pc_evidence_tail pc_hosts pc_kubeconfig pc_name "
        "pc_namespace pc_own_variables pc_profile pc_request_timeout"
    ),
    "expand": (
        "pc_annotations pc_broker_storage_size pc_context pc_expand_restart pc_hosts pc_kubeconfig "
        "pc_labels pc_max_lag pc_measure pc_name pc_namespace pc_own_variables pc_profile pc_receipt_dest"
        " pc_request_timeout pc_serial pc_stable_seconds pc_step_timeout pc_storage_size pc_wait_patience"
    ),
    "fence": (
        "pc_annotations pc_context pc_discard_messages pc_fence pc_hosts pc_kubeconfig pc_labels "
        "pc_max_lag pc_mover_resources pc_name pc_namespace pc_node_selector pc_ordinal pc_own_variables "
        "pc_priority_class pc_profile pc_pull_secrets pc_rclone_image pc_receipt_dest pc_request_timeout "
        "pc_snapshot_class pc_stable_seconds pc_step_timeout pc_tolerations pc_wait_patience"
    ),
    "fleet": (
        "pc_backup_max_age pc_backup_repository pc_backup_signing_key_file pc_checks pc_content "
        "pc_context pc_hosts pc_kubeconfig pc_max_lag pc_measure_timeout pc_metrics_dest "
        "pc_min_free_percent pc_mqtt_secret pc_must_pass pc_name pc_namespace pc_own_variables pc_profile"
        " pc_proof_max_age pc_request_timeout pc_status_format pc_status_probe"
    ),
    "gather": (
        "pc_annotations pc_confirm pc_context pc_discard_messages pc_hosts pc_kubeconfig pc_labels "
        "pc_max_lag pc_mover_resources pc_name pc_namespace pc_node_selector pc_own_variables "
        "pc_priority_class pc_profile pc_pull_secrets pc_rclone_image pc_receipt_dest pc_request_timeout "
        "pc_snapshot_class pc_stable_seconds pc_step_timeout pc_tolerations pc_wait_patience"
    ),
    "hibernate": (
        "pc_allow_small pc_annotations pc_backup_ca pc_backup_first pc_backup_include_secrets "
        "pc_backup_method pc_backup_repository pc_backup_secret pc_backup_service_account "
        "pc_backup_signing_key_file pc_backup_source pc_backup_verify pc_confirm pc_context "
        "pc_delete_kept pc_grade_c pc_hosts pc_keep_daily pc_keep_last pc_keep_weekly pc_kubeconfig "
        "pc_labels pc_list_kept pc_max_lag pc_move pc_mover_resources pc_name pc_namespace "
        "pc_node_selector pc_ordinal pc_own_variables pc_priority_class pc_profile pc_pull_secrets "
        "pc_rclone_image pc_receipt_dest pc_request_timeout pc_restic_image pc_rotate_password "
        "pc_snapshot_class pc_stable_seconds pc_step_timeout pc_tolerations pc_wait_patience"
    ),
    "history": (
        "pc_context pc_history_format pc_hosts pc_kubeconfig pc_name pc_namespace pc_own_variables "
        "pc_profile pc_request_timeout"
    ),
    "monitoring": (
        "pc_annotations pc_backup_max_age pc_backup_signing_key_file pc_context pc_hosts pc_http_clients "
        "pc_kubeconfig pc_labels pc_monitoring pc_monitoring_dest pc_monitoring_labels pc_name "
        "pc_namespace pc_own_variables pc_profile pc_proof_max_age pc_request_timeout pc_runbook_url"
    ),
    "pause": (
        "pc_context pc_hosts pc_kubeconfig pc_name pc_namespace pc_own_variables pc_paused "
        "pc_request_timeout"
    ),
    "recover": (
        "pc_admin_secret pc_adopt pc_agent_image pc_allow_downgrade pc_allow_unknown_version "
        "pc_annotations pc_api_server_cidrs pc_backup_signing_key_file pc_bring_image pc_canary "
        "pc_clients pc_cluster_domain pc_config pc_config_versioned pc_confirm pc_context "
        "pc_discard_messages pc_drill_namespace pc_env pc_evidence pc_evidence_client pc_evidence_dest "
        "pc_evidence_tail pc_force pc_gather pc_grace_period pc_guard pc_guard_claims pc_hosts "
        "pc_http_clients pc_image pc_image_timeout pc_in_place pc_kubeconfig pc_labels pc_log_hold "
        "pc_log_level pc_lost pc_max_lag pc_max_write_gap_ms pc_member_services pc_messages_on_broker "
        "pc_min_free_percent pc_mover_resources pc_mqtt_secret pc_name pc_namespace pc_network_policy "
        "pc_node_selector pc_on_failure pc_own_variables pc_pre_stop pc_priority_class pc_probes "
        "pc_profile pc_protect pc_protect_users pc_pull_secrets pc_rclone_image pc_receipt_dest "
        "pc_replicas pc_request_timeout pc_resources pc_snapshot_class pc_spread pc_stable_seconds "
        "pc_step_timeout pc_storage_class pc_storage_class_managed pc_storage_parameters "
        "pc_storage_provisioner pc_storage_reclaim_policy pc_storage_require_driver pc_storage_size "
        "pc_survivor pc_tolerations pc_user pc_volumes pc_wait_patience pc_write_probe "
        "statefulset_annotations statefulset_config statefulset_disruption_budget statefulset_storage "
        "storage_binding_mode storage_expandable"
    ),
    "replace_member": (
        "pc_annotations pc_confirm pc_context pc_discard pc_discard_messages pc_fill pc_gather pc_hosts "
        "pc_kubeconfig pc_labels pc_max_lag pc_mover_resources pc_name pc_namespace pc_node_off "
        "pc_node_selector pc_ordinal pc_own_variables pc_priority_class pc_profile pc_pull_secrets "
        "pc_rclone_image pc_receipt_dest pc_request_timeout pc_seed_from pc_snapshot_class "
        "pc_stable_seconds pc_step_timeout pc_tolerations pc_wait_patience"
    ),
    "report": (
        "pc_backup_signing_key_file pc_context pc_hosts pc_kubeconfig pc_name pc_namespace "
        "pc_own_variables pc_profile pc_receipt_files pc_receipts pc_report_backups pc_report_dest "
        "pc_request_timeout"
    ),
    "restart": (
        "pc_annotations pc_context pc_hosts pc_kubeconfig pc_labels pc_max_lag pc_min_free_percent "
        "pc_mqtt_secret pc_name pc_namespace pc_ordinal pc_own_variables pc_profile pc_receipt_dest "
        "pc_request_timeout pc_stable_seconds pc_step_timeout pc_wait_patience pc_write_probe"
    ),
    "restore": (
        "pc_accept_unsigned pc_admin_secret pc_agent_image pc_allow_small pc_annotations pc_backup_after "
        "pc_backup_ca pc_backup_id pc_backup_include_secrets pc_backup_method pc_backup_repository "
        "pc_backup_secret pc_backup_service_account pc_backup_signing_key_file pc_backup_source "
        "pc_backup_verify pc_broker_tls_secret pc_confirm pc_confirm_backup pc_context pc_delete_kept "
        "pc_grade_c pc_hosts pc_keep_daily pc_keep_last pc_keep_weekly pc_kubeconfig pc_labels "
        "pc_list_kept pc_max_lag pc_mover_resources pc_name pc_namespace pc_node_selector pc_on_failure "
        "pc_ordinal pc_own_variables pc_priority_class pc_profile pc_pull_secrets pc_rclone_image "
        "pc_receipt_dest pc_request_timeout pc_restic_image pc_restore_again pc_restore_clone "
        "pc_restore_rollback pc_restore_storage_class pc_rotate_password pc_snapshot_class "
        "pc_stable_seconds pc_step_timeout pc_storage_class pc_tolerations"
    ),
    "rollback": (
        "pc_annotations pc_backup_ca pc_backup_include_secrets pc_backup_method pc_backup_repository "
        "pc_backup_secret pc_backup_service_account pc_backup_signing_key_file pc_backup_source "
        "pc_bring_image pc_confirm pc_context pc_drill_namespace pc_evidence pc_evidence_client "
        "pc_evidence_dest pc_evidence_tail pc_grade_c pc_guard pc_hosts pc_image_timeout pc_in_place "
        "pc_kubeconfig pc_labels pc_max_lag pc_min_free_percent pc_mover_resources pc_mqtt_secret pc_name"
        " pc_namespace pc_own_variables pc_profile pc_rclone_image pc_receipt_dest pc_request_timeout "
        "pc_restic_image pc_revision pc_snapshot_class pc_stable_seconds pc_step_timeout "
        "pc_unfinished_only pc_update_broker pc_wait_patience pc_write_probe"
    ),
    "scale": (
        "pc_annotations pc_confirm pc_context pc_discard_messages pc_force pc_gather pc_hosts "
        "pc_kubeconfig pc_labels pc_max_lag pc_mover_resources pc_name pc_namespace pc_node_selector "
        "pc_own_variables pc_priority_class pc_profile pc_pull_secrets pc_rclone_image pc_receipt_dest "
        "pc_replicas pc_request_timeout pc_snapshot_class pc_stable_seconds pc_step_timeout "
        "pc_tolerations pc_wait_patience"
    ),
    "schedule": (
        "pc_allow_small pc_annotations pc_backup_ca pc_backup_include_secrets pc_backup_max_age "
        "pc_backup_method pc_backup_repository pc_backup_secret pc_backup_service_account "
        "pc_backup_signing_key_file pc_backup_source pc_backup_verify pc_checks pc_content pc_context "
        "pc_drill_namespace pc_grade_c pc_hosts pc_http_clients pc_keep_daily pc_keep_last pc_keep_weekly"
        " pc_kubeconfig pc_labels pc_max_lag pc_measure_timeout pc_metrics_dest pc_min_free_percent "
        "pc_mover_resources pc_mqtt_secret pc_name pc_namespace pc_network_policy pc_node_selector "
        "pc_own_variables pc_priority_class pc_profile pc_proof_max_age pc_pull_secrets "
        "pc_pushgateway_image pc_rclone_image pc_request_timeout pc_restic_image pc_schedule_image "
        "pc_schedules pc_snapshot_class pc_stable_seconds pc_status_probe pc_step_timeout pc_time_zone "
        "pc_tolerations"
    ),
    "status": (
        "pc_backup_max_age pc_backup_repository pc_backup_signing_key_file pc_checks pc_content "
        "pc_context pc_hosts pc_kubeconfig pc_max_lag pc_measure_timeout pc_metrics_dest "
        "pc_min_free_percent pc_mqtt_secret pc_must_pass pc_name pc_namespace pc_own_variables pc_profile"
        " pc_proof_max_age pc_request_timeout pc_status_format pc_status_probe pc_what_if"
    ),
    "upgrade": (
        "pc_allow_downgrade pc_allow_unknown_version pc_annotations pc_backup_ca "
        "pc_backup_include_secrets pc_backup_max_age pc_backup_method pc_backup_repository "
        "pc_backup_secret pc_backup_service_account pc_backup_signing_key_file pc_backup_source "
        "pc_bring_image pc_canary pc_config pc_confirm pc_context pc_drill_namespace pc_env pc_evidence "
        "pc_evidence_client pc_evidence_dest pc_evidence_tail pc_force pc_grace_period pc_grade_c "
        "pc_guard pc_hosts pc_image pc_image_timeout pc_in_place pc_kubeconfig pc_labels pc_log_level "
        "pc_max_lag pc_max_write_gap_ms pc_min_free_percent pc_mover_resources pc_mqtt_secret pc_name "
        "pc_namespace pc_node_selector pc_on_failure pc_order pc_own_variables pc_pre_stop "
        "pc_priority_class pc_probes pc_profile pc_proof_max_age pc_pull_secrets pc_rclone_image "
        "pc_receipt_dest pc_request_timeout pc_resources pc_restic_image pc_serial pc_snapshot_class "
        "pc_stable_seconds pc_step_timeout pc_tolerations pc_update_broker pc_wait_patience "
        "pc_write_probe"
    ),
    "wake": (
        "pc_annotations pc_confirm pc_context pc_hosts pc_kubeconfig pc_labels pc_max_lag pc_name "
        "pc_namespace pc_own_variables pc_profile pc_receipt_dest pc_request_timeout pc_stable_seconds "
        "pc_step_timeout pc_wait_patience"
    ),
    "broker.operate": (
        "pc_adopt pc_agent_image pc_allow_unknown_version pc_annotations pc_broker_action pc_context "
        "pc_discard_messages pc_hosts pc_kubeconfig pc_labels pc_name pc_namespace pc_node_off "
        "pc_node_selector pc_own_variables pc_priority_class pc_profile pc_pull_secrets pc_receipt_dest "
        "pc_request_timeout pc_step_timeout pc_tolerations"
    ),
}

BY_ROLE = {
    "backup": (
        "_backup_include_secrets _backup_keep_last _backup_list_kept _backup_max_lag _backup_open_storage"
        " _backup_ordinal _backup_rotate_password backup_allow_small backup_ca backup_confirm "
        "backup_delete_kept backup_grade_c backup_include_secrets backup_keep_daily backup_keep_last "
        "backup_keep_weekly backup_list_kept backup_max_lag backup_method backup_mover_resources "
        "backup_name backup_namespace backup_ordinal backup_profile backup_rclone_image backup_repository"
        " backup_restic_image backup_rotate_password backup_secret backup_service_account "
        "backup_signing_key_file backup_snapshot_class backup_source backup_step_timeout backup_verify"
    ),
    "broker": (
        "_broker_adopt _broker_config _broker_expose _broker_include_secrets _broker_resources "
        "broker_action broker_adopt broker_agent_image broker_allow_unknown_version broker_config "
        "broker_discard_messages broker_expose broker_in_place broker_include_secrets "
        "broker_message_retention broker_name broker_namespace broker_node_off broker_profile "
        "broker_receipt_dest broker_resources broker_service_type broker_signing_key_file "
        "broker_step_timeout broker_storage_size broker_tls_secret broker_users"
    ),
    "config": (
        "_config_replicas _config_statefulset_image config_admin_secret config_cluster_domain "
        "config_force config_log_level config_name config_namespace config_profile config_replicas "
        "config_values config_versioned statefulset_image"
    ),
    "destroy": (
        "_monitoring_selector_labels _schedule_http_clients _schedule_network_policy _schedule_schedules "
        "destroy_claims destroy_confirm destroy_name destroy_namespace destroy_purge destroy_wait_timeout"
        " monitoring_backup_max_age monitoring_dest monitoring_enabled monitoring_http_clients "
        "monitoring_name monitoring_namespace monitoring_profile monitoring_proof_max_age "
        "monitoring_runbook_url monitoring_selector_labels monitoring_signing_key_file "
        "schedule_http_clients schedule_image schedule_name schedule_namespace schedule_network_policy "
        "schedule_pushgateway_image schedule_schedules schedule_time_zone schedule_variables"
    ),
    "drain": (
        "_drain_max_lag drain_cordon drain_max_lag drain_min_free_percent drain_mqtt_secret drain_name "
        "drain_namespace drain_nodes drain_profile drain_receipt_dest drain_stable_seconds "
        "drain_step_timeout drain_wait_patience drain_write_probe"
    ),
    "drill": (
        "_drill_max_lag drill_backup_id drill_ca drill_max_lag drill_mover_resources drill_name "
        "drill_namespace drill_next_image drill_profile drill_rclone_image drill_repository "
        "drill_restic_image drill_scratch drill_secret drill_service_account drill_signing_key_file "
        "drill_stable_seconds drill_step_timeout"
    ),
    "evidence": (
        "_evidence_tail evidence_client evidence_dest evidence_name evidence_namespace evidence_profile "
        "evidence_tail"
    ),
    "expand": (
        "_expand_max_lag expand_broker_size expand_max_lag expand_measure expand_name expand_namespace "
        "expand_profile expand_receipt_dest expand_restart expand_size expand_stable_seconds "
        "expand_step_timeout expand_wait_patience"
    ),
    "fence": (
        "_fence_max_lag _fence_mover_resources fence_discard_messages fence_fenced fence_max_lag "
        "fence_mover_resources fence_name fence_namespace fence_ordinal fence_profile fence_rclone_image "
        "fence_receipt_dest fence_snapshot_class fence_stable_seconds fence_step_timeout "
        "fence_wait_patience"
    ),
    "fleet": "fleet_format fleet_metrics_dest",
    "gather": (
        "_gather_max_lag _gather_mover_resources gather_confirm gather_discard_messages gather_max_lag "
        "gather_mover_resources gather_name gather_namespace gather_profile gather_rclone_image "
        "gather_receipt_dest gather_snapshot_class gather_stable_seconds gather_step_timeout "
        "gather_wait_patience"
    ),
    "hibernate": (
        "_backup_include_secrets _backup_keep_last _backup_list_kept _backup_max_lag _backup_open_storage"
        " _backup_ordinal _backup_rotate_password _hibernate_max_lag backup_allow_small backup_ca "
        "backup_confirm backup_delete_kept backup_grade_c backup_include_secrets backup_keep_daily "
        "backup_keep_last backup_keep_weekly backup_list_kept backup_max_lag backup_method "
        "backup_mover_resources backup_name backup_namespace backup_ordinal backup_profile "
        "backup_rclone_image backup_repository backup_restic_image backup_rotate_password backup_secret "
        "backup_service_account backup_signing_key_file backup_snapshot_class backup_source "
        "backup_step_timeout backup_verify hibernate_backup hibernate_max_lag hibernate_move "
        "hibernate_name hibernate_namespace hibernate_profile hibernate_receipt_dest "
        "hibernate_stable_seconds hibernate_step_timeout hibernate_wait_patience"
    ),
    "history": "history_format history_name history_namespace history_profile",
    "monitoring": (
        "_monitoring_selector_labels monitoring_backup_max_age monitoring_dest monitoring_enabled "
        "monitoring_http_clients monitoring_name monitoring_namespace monitoring_profile "
        "monitoring_proof_max_age monitoring_runbook_url monitoring_selector_labels "
        "monitoring_signing_key_file"
    ),
    "pause": "pause_name pause_namespace pause_on",
    "preflight": (
        "_preflight_replicas preflight_adopt preflight_cluster_domain preflight_config preflight_force "
        "preflight_name preflight_namespace preflight_profile preflight_replicas preflight_statefulset "
        "preflight_storage"
    ),
    "recover": (
        "_recover_lost _recover_max_lag _recover_mover_resources _recover_replicas _recover_survivor "
        "recover_admin_secret recover_confirm recover_discard_messages recover_gather recover_image "
        "recover_lost recover_max_lag recover_mover_resources recover_name recover_namespace "
        "recover_profile recover_rclone_image recover_receipt_dest recover_replicas recover_scratch "
        "recover_signing_key_file recover_size recover_snapshot_class recover_stable_seconds "
        "recover_step_timeout recover_survivor recover_volumes recover_wait_patience"
    ),
    "replace_member": (
        "_replace_member_max_lag _replace_member_mover_resources _replace_member_seed_from "
        "replace_member_confirm replace_member_discard replace_member_discard_messages "
        "replace_member_fill replace_member_gather replace_member_max_lag replace_member_mover_resources "
        "replace_member_name replace_member_namespace replace_member_node_off replace_member_ordinal "
        "replace_member_profile replace_member_rclone_image replace_member_receipt_dest "
        "replace_member_seed_from replace_member_snapshot_class replace_member_stable_seconds "
        "replace_member_step_timeout replace_member_wait_patience"
    ),
    "report": (
        "report_backups report_dest report_files report_name report_namespace report_profile "
        "report_receipts report_signing_key_file"
    ),
    "restart": (
        "_restart_max_lag _restart_ordinal restart_max_lag restart_min_free_percent restart_mqtt_secret "
        "restart_name restart_namespace restart_ordinal restart_profile restart_receipt_dest "
        "restart_stable_seconds restart_step_timeout restart_wait_patience restart_write_probe"
    ),
    "restore": (
        "_backup_include_secrets _backup_keep_last _backup_list_kept _backup_max_lag _backup_open_storage"
        " _backup_ordinal _backup_rotate_password _restore_max_lag _restore_ordinal backup_allow_small "
        "backup_ca backup_confirm backup_delete_kept backup_grade_c backup_include_secrets "
        "backup_keep_daily backup_keep_last backup_keep_weekly backup_list_kept backup_max_lag "
        "backup_method backup_mover_resources backup_name backup_namespace backup_ordinal backup_profile "
        "backup_rclone_image backup_repository backup_restic_image backup_rotate_password backup_secret "
        "backup_service_account backup_signing_key_file backup_snapshot_class backup_source "
        "backup_step_timeout backup_verify restore_accept_unsigned restore_admin_secret restore_again "
        "restore_agent_image restore_backup_after restore_backup_id restore_ca restore_clone "
        "restore_confirm_id restore_confirm_name restore_max_lag restore_mover_resources restore_name "
        "restore_namespace restore_on_failure restore_ordinal restore_profile restore_rclone_image "
        "restore_receipt_dest restore_repository restore_restic_image restore_rollback restore_secret "
        "restore_service_account restore_signing_key_file restore_stable_seconds restore_step_timeout "
        "restore_storage_class restore_tls_secret storage_class"
    ),
    "rollback": (
        "_evidence_tail _rollback_include_secrets _rollback_max_lag _rollback_mover_resources "
        "evidence_client evidence_dest evidence_name evidence_namespace evidence_profile evidence_tail "
        "rollback_bring_image rollback_ca rollback_confirm rollback_evidence rollback_evidence_dest "
        "rollback_grade_c rollback_image_timeout rollback_in_place rollback_include_secrets "
        "rollback_max_lag rollback_method rollback_min_free_percent rollback_mover_resources "
        "rollback_mqtt_secret rollback_name rollback_namespace rollback_profile rollback_rclone_image "
        "rollback_receipt_dest rollback_repository rollback_rest_partition rollback_restic_image "
        "rollback_revision rollback_scratch rollback_secret rollback_service_account "
        "rollback_signing_key_file rollback_snapshot_class rollback_source rollback_stable_seconds "
        "rollback_step_timeout rollback_unfinished_only rollback_update_broker rollback_wait_patience "
        "rollback_write_probe"
    ),
    "scale": (
        "_scale_max_lag _scale_mover_resources _scale_replicas scale_confirm scale_discard_messages "
        "scale_force scale_gather scale_max_lag scale_mover_resources scale_name scale_namespace "
        "scale_profile scale_rclone_image scale_receipt_dest scale_replicas scale_snapshot_class "
        "scale_stable_seconds scale_step_timeout scale_wait_patience"
    ),
    "schedule": (
        "_schedule_http_clients _schedule_network_policy _schedule_schedules schedule_http_clients "
        "schedule_image schedule_name schedule_namespace schedule_network_policy "
        "schedule_pushgateway_image schedule_schedules schedule_time_zone schedule_variables"
    ),
    "statefulset": (
        "_evidence_tail _statefulset_clients _statefulset_log_hold _statefulset_max_lag "
        "_statefulset_may_shorten _statefulset_member_services _statefulset_messages_on_broker "
        "_statefulset_pre_stop _statefulset_replicas _statefulset_resources "
        "_statefulset_upgrade_allow_downgrade _statefulset_upgrade_allow_unknown_version "
        "_statefulset_upgrade_bring_image _statefulset_upgrade_image_timeout "
        "_statefulset_upgrade_signing_key_file _statefulset_user _upgrade_max_lag config_versioned "
        "evidence_client evidence_dest evidence_name evidence_namespace evidence_profile evidence_tail "
        "statefulset_admin_secret statefulset_adopt statefulset_agent_image statefulset_annotations "
        "statefulset_api_server_cidrs statefulset_clients statefulset_cluster_domain statefulset_config "
        "statefulset_config_versioned statefulset_discard_messages statefulset_disruption_budget "
        "statefulset_env statefulset_evidence statefulset_evidence_dest statefulset_force "
        "statefulset_grace_period statefulset_guard_claims statefulset_http_clients statefulset_image "
        "statefulset_log_hold statefulset_max_lag statefulset_member_services "
        "statefulset_messages_on_broker statefulset_min_free_percent statefulset_name "
        "statefulset_namespace statefulset_network_policy statefulset_node_selector statefulset_pre_stop "
        "statefulset_priority_class statefulset_probes statefulset_profile statefulset_protect "
        "statefulset_protect_users statefulset_pull_secrets statefulset_receipt_dest "
        "statefulset_reclaim_policy statefulset_replicas statefulset_resources statefulset_spread "
        "statefulset_stable_seconds statefulset_storage statefulset_storage_class "
        "statefulset_storage_size statefulset_tolerations statefulset_user statefulset_wait_patience "
        "statefulset_wait_timeout storage_class upgrade_allow_downgrade upgrade_allow_unknown_version "
        "upgrade_bring_image upgrade_canary upgrade_evidence upgrade_evidence_dest upgrade_image "
        "upgrade_image_timeout upgrade_in_place upgrade_max_lag upgrade_max_write_gap_ms "
        "upgrade_min_free_percent upgrade_mqtt_secret upgrade_name upgrade_namespace upgrade_on_failure "
        "upgrade_profile upgrade_receipt_dest upgrade_rest_partition upgrade_signing_key_file "
        "upgrade_stable_seconds upgrade_step_timeout upgrade_wait_patience upgrade_write_probe"
    ),
    "status": (
        "_status_max_lag _status_probe status_backup_max_age status_checks status_content status_format "
        "status_max_lag status_measure_timeout status_metrics_dest status_min_free_percent "
        "status_mqtt_secret status_must_pass status_name status_namespace status_probe status_profile "
        "status_proof_max_age status_repository status_signing_key_file status_what_if"
    ),
    "storage": (
        "_storage_parameters storage_binding_mode storage_class storage_expandable storage_force "
        "storage_parameters storage_provisioner storage_reclaim_policy storage_require_driver"
    ),
    "upgrade": (
        "_evidence_tail _upgrade_include_secrets _upgrade_max_lag _upgrade_mover_resources "
        "_upgrade_pre_stop evidence_client evidence_dest evidence_name evidence_namespace "
        "evidence_profile evidence_tail upgrade_allow_downgrade upgrade_allow_unknown_version "
        "upgrade_backup_max_age upgrade_bring_image upgrade_ca upgrade_canary upgrade_config "
        "upgrade_confirm upgrade_env upgrade_evidence upgrade_evidence_dest upgrade_force "
        "upgrade_grace_period upgrade_grade_c upgrade_image upgrade_image_timeout upgrade_in_place "
        "upgrade_include_secrets upgrade_log_level upgrade_max_lag upgrade_max_write_gap_ms "
        "upgrade_member_settings upgrade_method upgrade_min_free_percent upgrade_mover_resources "
        "upgrade_mqtt_secret upgrade_name upgrade_namespace upgrade_on_failure upgrade_order "
        "upgrade_pre_stop upgrade_probes upgrade_profile upgrade_proof_max_age upgrade_rclone_image "
        "upgrade_receipt_dest upgrade_repository upgrade_resources upgrade_rest_partition "
        "upgrade_restic_image upgrade_scratch upgrade_secret upgrade_service_account "
        "upgrade_signing_key_file upgrade_snapshot_class upgrade_source upgrade_stable_seconds "
        "upgrade_step_timeout upgrade_update_broker upgrade_wait_patience upgrade_write_probe"
    ),
    "wake": (
        "_wake_max_lag wake_confirm wake_max_lag wake_name wake_namespace wake_profile wake_receipt_dest "
        "wake_stable_seconds wake_step_timeout wake_wait_patience"
    ),
    "broker.operate": (
        "_broker_adopt broker_action broker_adopt broker_agent_image broker_allow_unknown_version "
        "broker_discard_messages broker_name broker_namespace broker_node_off broker_profile "
        "broker_receipt_dest broker_step_timeout"
    ),
}

BY_ROLE_VARIABLE = {
    "upgrade_member_settings": (
        "pc_annotations pc_labels pc_node_selector pc_priority_class pc_pull_secrets pc_tolerations"
    ),
    "backup_namespace": "pc_namespace",
    "backup_name": "pc_name",
    "backup_profile": "pc_profile",
    "backup_confirm": "pc_confirm",
    "backup_step_timeout": "pc_step_timeout",
    "backup_max_lag": "pc_max_lag",
    "backup_ordinal": "pc_ordinal",
    "backup_method": "pc_backup_method",
    "backup_snapshot_class": "pc_snapshot_class",
    "backup_verify": "pc_backup_verify",
    "backup_include_secrets": "pc_backup_include_secrets",
    "backup_allow_small": "pc_allow_small",
    "backup_keep_last": "pc_keep_last",
    "backup_keep_daily": "pc_keep_daily",
    "backup_keep_weekly": "pc_keep_weekly",
    "backup_rotate_password": "pc_rotate_password",
    "backup_list_kept": "pc_list_kept",
    "backup_delete_kept": "pc_delete_kept",
    "backup_signing_key_file": "pc_backup_signing_key_file",
    "backup_repository": "pc_backup_repository",
    "backup_secret": "pc_backup_secret",
    "backup_service_account": "pc_backup_service_account",
    "backup_ca": "pc_backup_ca",
    "backup_source": "pc_backup_source",
    "backup_grade_c": "pc_grade_c",
    "backup_restic_image": "pc_restic_image",
    "backup_rclone_image": "pc_rclone_image",
    "backup_mover_resources": "pc_mover_resources",
    "broker_namespace": "pc_namespace",
    "broker_name": "pc_name",
    "broker_profile": "pc_profile",
    "broker_adopt": "pc_adopt",
    "broker_agent_image": "pc_agent_image",
    "broker_step_timeout": "pc_step_timeout",
    "broker_in_place": "pc_in_place",
    "broker_allow_unknown_version": "pc_allow_unknown_version",
    "broker_action": "pc_broker_action",
    "broker_tls_secret": "pc_broker_tls_secret",
    "broker_service_type": "pc_broker_service_type",
    "broker_users": "pc_broker_users",
    "broker_expose": "pc_broker_expose",
    "broker_resources": "pc_broker_resources",
    "broker_storage_size": "pc_broker_storage_size",
    "broker_message_retention": "pc_broker_message_retention",
    "broker_config": "pc_broker_config",
    "broker_include_secrets": "pc_backup_include_secrets",
    "broker_signing_key_file": "pc_backup_signing_key_file",
    "broker_discard_messages": "pc_discard_messages",
    "broker_node_off": "pc_node_off",
    "broker_receipt_dest": "pc_receipt_dest",
    "config_namespace": "pc_namespace",
    "config_name": "pc_name",
    "config_profile": "pc_profile",
    "config_replicas": "pc_replicas",
    "config_values": "pc_config",
    "config_log_level": "pc_log_level",
    "config_admin_secret": "pc_admin_secret",
    "config_versioned": "pc_config_versioned",
    "config_cluster_domain": "pc_cluster_domain",
    "config_force": "pc_force",
    "destroy_namespace": "pc_namespace",
    "destroy_name": "pc_name",
    "destroy_confirm": "pc_confirm",
    "destroy_claims": "pc_destroy_claims",
    "destroy_purge": "pc_purge",
    "drain_namespace": "pc_namespace",
    "drain_name": "pc_name",
    "drain_profile": "pc_profile",
    "drain_stable_seconds": "pc_stable_seconds",
    "drain_step_timeout": "pc_step_timeout",
    "drain_wait_patience": "pc_wait_patience",
    "drain_max_lag": "pc_max_lag",
    "drain_min_free_percent": "pc_min_free_percent",
    "drain_write_probe": "pc_write_probe",
    "drain_mqtt_secret": "pc_mqtt_secret",
    "drain_nodes": "pc_node",
    "drain_cordon": "pc_cordon",
    "drain_receipt_dest": "pc_receipt_dest",
    "drill_namespace": "pc_namespace",
    "drill_name": "pc_name",
    "drill_profile": "pc_profile",
    "drill_stable_seconds": "pc_stable_seconds",
    "drill_step_timeout": "pc_step_timeout",
    "drill_max_lag": "pc_max_lag",
    "drill_signing_key_file": "pc_backup_signing_key_file",
    "drill_repository": "pc_backup_repository",
    "drill_secret": "pc_backup_secret",
    "drill_service_account": "pc_backup_service_account",
    "drill_ca": "pc_backup_ca",
    "drill_restic_image": "pc_restic_image",
    "drill_rclone_image": "pc_rclone_image",
    "drill_mover_resources": "pc_mover_resources",
    "drill_backup_id": "pc_backup_id",
    "drill_next_image": "pc_drill_next_image",
    "drill_scratch": "pc_drill_namespace",
    "evidence_namespace": "pc_namespace",
    "evidence_name": "pc_name",
    "evidence_profile": "pc_profile",
    "evidence_dest": "pc_evidence_dest",
    "evidence_client": "pc_evidence_client",
    "evidence_tail": "pc_evidence_tail",
    "expand_namespace": "pc_namespace",
    "expand_name": "pc_name",
    "expand_profile": "pc_profile",
    "expand_size": "pc_storage_size",
    "expand_restart": "pc_expand_restart",
    "expand_measure": "pc_measure",
    "expand_stable_seconds": "pc_stable_seconds",
    "expand_step_timeout": "pc_step_timeout",
    "expand_wait_patience": "pc_wait_patience",
    "expand_max_lag": "pc_max_lag",
    "expand_broker_size": "pc_broker_storage_size",
    "expand_receipt_dest": "pc_receipt_dest",
    "fence_namespace": "pc_namespace",
    "fence_name": "pc_name",
    "fence_profile": "pc_profile",
    "fence_stable_seconds": "pc_stable_seconds",
    "fence_step_timeout": "pc_step_timeout",
    "fence_wait_patience": "pc_wait_patience",
    "fence_max_lag": "pc_max_lag",
    "fence_ordinal": "pc_ordinal",
    "fence_fenced": "pc_fence",
    "fence_snapshot_class": "pc_snapshot_class",
    "fence_rclone_image": "pc_rclone_image",
    "fence_mover_resources": "pc_mover_resources",
    "fence_discard_messages": "pc_discard_messages",
    "fence_receipt_dest": "pc_receipt_dest",
    "fleet_format": "pc_status_format",
    "fleet_metrics_dest": "pc_metrics_dest",
    "gather_namespace": "pc_namespace",
    "gather_name": "pc_name",
    "gather_profile": "pc_profile",
    "gather_confirm": "pc_confirm",
    "gather_stable_seconds": "pc_stable_seconds",
    "gather_step_timeout": "pc_step_timeout",
    "gather_wait_patience": "pc_wait_patience",
    "gather_max_lag": "pc_max_lag",
    "gather_snapshot_class": "pc_snapshot_class",
    "gather_rclone_image": "pc_rclone_image",
    "gather_mover_resources": "pc_mover_resources",
    "gather_discard_messages": "pc_discard_messages",
    "gather_receipt_dest": "pc_receipt_dest",
    "hibernate_namespace": "pc_namespace",
    "hibernate_name": "pc_name",
    "hibernate_profile": "pc_profile",
    "hibernate_stable_seconds": "pc_stable_seconds",
    "hibernate_step_timeout": "pc_step_timeout",
    "hibernate_wait_patience": "pc_wait_patience",
    "hibernate_max_lag": "pc_max_lag",
    "hibernate_backup": "pc_backup_first",
    "hibernate_move": "pc_move",
    "hibernate_receipt_dest": "pc_receipt_dest",
    "history_namespace": "pc_namespace",
    "history_name": "pc_name",
    "history_profile": "pc_profile",
    "history_format": "pc_history_format",
    "monitoring_namespace": "pc_namespace",
    "monitoring_name": "pc_name",
    "monitoring_profile": "pc_profile",
    "monitoring_http_clients": "pc_http_clients",
    "monitoring_signing_key_file": "pc_backup_signing_key_file",
    "monitoring_backup_max_age": "pc_backup_max_age",
    "monitoring_proof_max_age": "pc_proof_max_age",
    "monitoring_enabled": "pc_monitoring",
    "monitoring_dest": "pc_monitoring_dest",
    "monitoring_runbook_url": "pc_runbook_url",
    "monitoring_selector_labels": "pc_monitoring_labels",
    "pause_namespace": "pc_namespace",
    "pause_name": "pc_name",
    "pause_on": "pc_paused",
    "preflight_namespace": "pc_namespace",
    "preflight_name": "pc_name",
    "preflight_profile": "pc_profile",
    "preflight_replicas": "pc_replicas",
    "preflight_cluster_domain": "pc_cluster_domain",
    "preflight_adopt": "pc_adopt",
    "preflight_force": "pc_force",
    "recover_namespace": "pc_namespace",
    "recover_name": "pc_name",
    "recover_image": "pc_image",
    "recover_profile": "pc_profile",
    "recover_replicas": "pc_replicas",
    "recover_size": "pc_storage_size",
    "recover_admin_secret": "pc_admin_secret",
    "recover_confirm": "pc_confirm",
    "recover_stable_seconds": "pc_stable_seconds",
    "recover_step_timeout": "pc_step_timeout",
    "recover_wait_patience": "pc_wait_patience",
    "recover_max_lag": "pc_max_lag",
    "recover_gather": "pc_gather",
    "recover_snapshot_class": "pc_snapshot_class",
    "recover_signing_key_file": "pc_backup_signing_key_file",
    "recover_rclone_image": "pc_rclone_image",
    "recover_mover_resources": "pc_mover_resources",
    "recover_scratch": "pc_drill_namespace",
    "recover_discard_messages": "pc_discard_messages",
    "recover_lost": "pc_lost",
    "recover_survivor": "pc_survivor",
    "recover_volumes": "pc_volumes",
    "recover_receipt_dest": "pc_receipt_dest",
    "replace_member_namespace": "pc_namespace",
    "replace_member_name": "pc_name",
    "replace_member_profile": "pc_profile",
    "replace_member_confirm": "pc_confirm",
    "replace_member_stable_seconds": "pc_stable_seconds",
    "replace_member_step_timeout": "pc_step_timeout",
    "replace_member_wait_patience": "pc_wait_patience",
    "replace_member_max_lag": "pc_max_lag",
    "replace_member_ordinal": "pc_ordinal",
    "replace_member_gather": "pc_gather",
    "replace_member_snapshot_class": "pc_snapshot_class",
    "replace_member_rclone_image": "pc_rclone_image",
    "replace_member_mover_resources": "pc_mover_resources",
    "replace_member_discard": "pc_discard",
    "replace_member_discard_messages": "pc_discard_messages",
    "replace_member_node_off": "pc_node_off",
    "replace_member_fill": "pc_fill",
    "replace_member_seed_from": "pc_seed_from",
    "replace_member_receipt_dest": "pc_receipt_dest",
    "report_namespace": "pc_namespace",
    "report_name": "pc_name",
    "report_profile": "pc_profile",
    "report_signing_key_file": "pc_backup_signing_key_file",
    "report_receipts": "pc_receipts",
    "report_files": "pc_receipt_files",
    "report_backups": "pc_report_backups",
    "report_dest": "pc_report_dest",
    "restart_namespace": "pc_namespace",
    "restart_name": "pc_name",
    "restart_profile": "pc_profile",
    "restart_stable_seconds": "pc_stable_seconds",
    "restart_step_timeout": "pc_step_timeout",
    "restart_wait_patience": "pc_wait_patience",
    "restart_max_lag": "pc_max_lag",
    "restart_min_free_percent": "pc_min_free_percent",
    "restart_write_probe": "pc_write_probe",
    "restart_mqtt_secret": "pc_mqtt_secret",
    "restart_ordinal": "pc_ordinal",
    "restart_receipt_dest": "pc_receipt_dest",
    "restore_namespace": "pc_namespace",
    "restore_name": "pc_name",
    "restore_profile": "pc_profile",
    "restore_on_failure": "pc_on_failure",
    "restore_admin_secret": "pc_admin_secret",
    "restore_agent_image": "pc_agent_image",
    "restore_confirm_name": "pc_confirm",
    "restore_stable_seconds": "pc_stable_seconds",
    "restore_step_timeout": "pc_step_timeout",
    "restore_max_lag": "pc_max_lag",
    "restore_tls_secret": "pc_broker_tls_secret",
    "restore_ordinal": "pc_ordinal",
    "restore_signing_key_file": "pc_backup_signing_key_file",
    "restore_repository": "pc_backup_repository",
    "restore_secret": "pc_backup_secret",
    "restore_service_account": "pc_backup_service_account",
    "restore_ca": "pc_backup_ca",
    "restore_restic_image": "pc_restic_image",
    "restore_rclone_image": "pc_rclone_image",
    "restore_mover_resources": "pc_mover_resources",
    "restore_backup_id": "pc_backup_id",
    "restore_confirm_id": "pc_confirm_backup",
    "restore_rollback": "pc_restore_rollback",
    "restore_again": "pc_restore_again",
    "restore_clone": "pc_restore_clone",
    "restore_accept_unsigned": "pc_accept_unsigned",
    "restore_backup_after": "pc_backup_after",
    "restore_storage_class": "pc_restore_storage_class",
    "restore_receipt_dest": "pc_receipt_dest",
    "rollback_namespace": "pc_namespace",
    "rollback_name": "pc_name",
    "rollback_profile": "pc_profile",
    "rollback_confirm": "pc_confirm",
    "rollback_stable_seconds": "pc_stable_seconds",
    "rollback_step_timeout": "pc_step_timeout",
    "rollback_wait_patience": "pc_wait_patience",
    "rollback_max_lag": "pc_max_lag",
    "rollback_min_free_percent": "pc_min_free_percent",
    "rollback_update_broker": "pc_update_broker",
    "rollback_in_place": "pc_in_place",
    "rollback_bring_image": "pc_bring_image",
    "rollback_image_timeout": "pc_image_timeout",
    "rollback_write_probe": "pc_write_probe",
    "rollback_mqtt_secret": "pc_mqtt_secret",
    "rollback_rest_partition": "pc_guard",
    "rollback_revision": "pc_revision",
    "rollback_unfinished_only": "pc_unfinished_only",
    "rollback_method": "pc_backup_method",
    "rollback_snapshot_class": "pc_snapshot_class",
    "rollback_include_secrets": "pc_backup_include_secrets",
    "rollback_signing_key_file": "pc_backup_signing_key_file",
    "rollback_repository": "pc_backup_repository",
    "rollback_secret": "pc_backup_secret",
    "rollback_service_account": "pc_backup_service_account",
    "rollback_ca": "pc_backup_ca",
    "rollback_source": "pc_backup_source",
    "rollback_grade_c": "pc_grade_c",
    "rollback_restic_image": "pc_restic_image",
    "rollback_rclone_image": "pc_rclone_image",
    "rollback_mover_resources": "pc_mover_resources",
    "rollback_scratch": "pc_drill_namespace",
    "rollback_receipt_dest": "pc_receipt_dest",
    "rollback_evidence": "pc_evidence",
    "rollback_evidence_dest": "pc_evidence_dest",
    "scale_namespace": "pc_namespace",
    "scale_name": "pc_name",
    "scale_profile": "pc_profile",
    "scale_replicas": "pc_replicas",
    "scale_force": "pc_force",
    "scale_confirm": "pc_confirm",
    "scale_stable_seconds": "pc_stable_seconds",
    "scale_step_timeout": "pc_step_timeout",
    "scale_wait_patience": "pc_wait_patience",
    "scale_max_lag": "pc_max_lag",
    "scale_gather": "pc_gather",
    "scale_snapshot_class": "pc_snapshot_class",
    "scale_rclone_image": "pc_rclone_image",
    "scale_mover_resources": "pc_mover_resources",
    "scale_discard_messages": "pc_discard_messages",
    "scale_receipt_dest": "pc_receipt_dest",
    "schedule_namespace": "pc_namespace",
    "schedule_name": "pc_name",
    "schedule_network_policy": "pc_network_policy",
    "schedule_http_clients": "pc_http_clients",
    "schedule_schedules": "pc_schedules",
    "schedule_image": "pc_schedule_image",
    "schedule_time_zone": "pc_time_zone",
    "schedule_pushgateway_image": "pc_pushgateway_image",
    "statefulset_namespace": "pc_namespace",
    "statefulset_name": "pc_name",
    "statefulset_image": "pc_image",
    "statefulset_profile": "pc_profile",
    "statefulset_replicas": "pc_replicas",
    "statefulset_storage_class": "pc_storage_class",
    "statefulset_storage_size": "pc_storage_size",
    "statefulset_probes": "pc_probes",
    "statefulset_reclaim_policy": "pc_storage_reclaim_policy",
    "statefulset_resources": "pc_resources",
    "statefulset_env": "pc_env",
    "statefulset_admin_secret": "pc_admin_secret",
    "statefulset_config_versioned": "pc_config_versioned",
    "statefulset_user": "pc_user",
    "statefulset_grace_period": "pc_grace_period",
    "statefulset_pre_stop": "pc_pre_stop",
    "statefulset_spread": "pc_spread",
    "statefulset_node_selector": "pc_node_selector",
    "statefulset_tolerations": "pc_tolerations",
    "statefulset_priority_class": "pc_priority_class",
    "statefulset_pull_secrets": "pc_pull_secrets",
    "statefulset_member_services": "pc_member_services",
    "statefulset_network_policy": "pc_network_policy",
    "statefulset_clients": "pc_clients",
    "statefulset_http_clients": "pc_http_clients",
    "statefulset_api_server_cidrs": "pc_api_server_cidrs",
    "statefulset_cluster_domain": "pc_cluster_domain",
    "statefulset_adopt": "pc_adopt",
    "statefulset_force": "pc_force",
    "statefulset_protect": "pc_protect",
    "statefulset_protect_users": "pc_protect_users",
    "statefulset_agent_image": "pc_agent_image",
    "statefulset_log_hold": "pc_log_hold",
    "statefulset_messages_on_broker": "pc_messages_on_broker",
    "statefulset_guard_claims": "pc_guard_claims",
    "statefulset_stable_seconds": "pc_stable_seconds",
    "statefulset_wait_timeout": "pc_step_timeout",
    "statefulset_wait_patience": "pc_wait_patience",
    "statefulset_max_lag": "pc_max_lag",
    "statefulset_min_free_percent": "pc_min_free_percent",
    "statefulset_discard_messages": "pc_discard_messages",
    "statefulset_receipt_dest": "pc_receipt_dest",
    "statefulset_evidence": "pc_evidence",
    "statefulset_evidence_dest": "pc_evidence_dest",
    "status_namespace": "pc_namespace",
    "status_name": "pc_name",
    "status_profile": "pc_profile",
    "status_max_lag": "pc_max_lag",
    "status_min_free_percent": "pc_min_free_percent",
    "status_measure_timeout": "pc_measure_timeout",
    "status_content": "pc_content",
    "status_checks": "pc_checks",
    "status_mqtt_secret": "pc_mqtt_secret",
    "status_signing_key_file": "pc_backup_signing_key_file",
    "status_backup_max_age": "pc_backup_max_age",
    "status_proof_max_age": "pc_proof_max_age",
    "status_repository": "pc_backup_repository",
    "status_probe": "pc_status_probe",
    "status_format": "pc_status_format",
    "status_must_pass": "pc_must_pass",
    "status_what_if": "pc_what_if",
    "status_metrics_dest": "pc_metrics_dest",
    "storage_class": "pc_storage_class",
    "storage_provisioner": "pc_storage_provisioner",
    "storage_parameters": "pc_storage_parameters",
    "storage_reclaim_policy": "pc_storage_reclaim_policy",
    "storage_require_driver": "pc_storage_require_driver",
    "storage_force": "pc_force",
    "upgrade_namespace": "pc_namespace",
    "upgrade_name": "pc_name",
    "upgrade_image": "pc_image",
    "upgrade_profile": "pc_profile",
    "upgrade_config": "pc_config",
    "upgrade_probes": "pc_probes",
    "upgrade_on_failure": "pc_on_failure",
    "upgrade_resources": "pc_resources",
    "upgrade_log_level": "pc_log_level",
    "upgrade_env": "pc_env",
    "upgrade_grace_period": "pc_grace_period",
    "upgrade_pre_stop": "pc_pre_stop",
    "upgrade_force": "pc_force",
    "upgrade_confirm": "pc_confirm",
    "upgrade_stable_seconds": "pc_stable_seconds",
    "upgrade_step_timeout": "pc_step_timeout",
    "upgrade_wait_patience": "pc_wait_patience",
    "upgrade_max_lag": "pc_max_lag",
    "upgrade_min_free_percent": "pc_min_free_percent",
    "upgrade_update_broker": "pc_update_broker",
    "upgrade_canary": "pc_canary",
    "upgrade_order": "pc_order",
    "upgrade_in_place": "pc_in_place",
    "upgrade_bring_image": "pc_bring_image",
    "upgrade_image_timeout": "pc_image_timeout",
    "upgrade_allow_downgrade": "pc_allow_downgrade",
    "upgrade_allow_unknown_version": "pc_allow_unknown_version",
    "upgrade_write_probe": "pc_write_probe",
    "upgrade_mqtt_secret": "pc_mqtt_secret",
    "upgrade_max_write_gap_ms": "pc_max_write_gap_ms",
    "upgrade_rest_partition": "pc_guard",
    "upgrade_method": "pc_backup_method",
    "upgrade_snapshot_class": "pc_snapshot_class",
    "upgrade_include_secrets": "pc_backup_include_secrets",
    "upgrade_signing_key_file": "pc_backup_signing_key_file",
    "upgrade_backup_max_age": "pc_backup_max_age",
    "upgrade_proof_max_age": "pc_proof_max_age",
    "upgrade_repository": "pc_backup_repository",
    "upgrade_secret": "pc_backup_secret",
    "upgrade_service_account": "pc_backup_service_account",
    "upgrade_ca": "pc_backup_ca",
    "upgrade_source": "pc_backup_source",
    "upgrade_grade_c": "pc_grade_c",
    "upgrade_restic_image": "pc_restic_image",
    "upgrade_rclone_image": "pc_rclone_image",
    "upgrade_mover_resources": "pc_mover_resources",
    "upgrade_scratch": "pc_drill_namespace",
    "upgrade_receipt_dest": "pc_receipt_dest",
    "upgrade_evidence": "pc_evidence",
    "upgrade_evidence_dest": "pc_evidence_dest",
    "wake_namespace": "pc_namespace",
    "wake_name": "pc_name",
    "wake_profile": "pc_profile",
    "wake_confirm": "pc_confirm",
    "wake_stable_seconds": "pc_stable_seconds",
    "wake_step_timeout": "pc_step_timeout",
    "wake_wait_patience": "pc_wait_patience",
    "wake_max_lag": "pc_max_lag",
    "wake_receipt_dest": "pc_receipt_dest",
}
