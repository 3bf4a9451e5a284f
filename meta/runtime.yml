---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
requires_ansible: ">=2.16.0"
action_groups:
  all:
    - metadata:
        extend_group:
          - kubernetes.core.k8s
    - pc_apply
    - pc_backup
    - pc_backup_info
    - pc_broker
    - pc_destroy
    - pc_drill
    - pc_evidence
    - pc_fence
    - pc_fleet
    - pc_gather
    - pc_health
    - pc_hibernate
    - pc_history
    - pc_monitoring
    - pc_mqtt_users
    - pc_offline_upgrade
    - pc_partition_step
    - pc_pause
    - pc_placement
    - pc_protect
    - pc_pvc_check
    - pc_pvc_grow
    - pc_recover
    - pc_replace_member
    - pc_report
    - pc_restart
    - pc_restore
    - pc_rollback
    - pc_scale
    - pc_schedule
    - pc_stage
  labels: # modules that create objects
    - pc_apply
    - pc_backup
    - pc_backup_info
    - pc_drill
    - pc_fence
    - pc_gather
    - pc_broker
    - pc_hibernate
    - pc_monitoring
    - pc_mqtt_users
    - pc_offline_upgrade
    - pc_partition_step
    - pc_pvc_grow
    - pc_recover
    - pc_replace_member
    - pc_restart
    - pc_restore
    - pc_rollback
    - pc_scale
    - pc_schedule
    - pc_stage
  pods: # modules that run helper pods
    - pc_backup
    - pc_backup_info
    - pc_drill
    - pc_fence
    - pc_gather
    - pc_offline_upgrade
    - pc_recover
    - pc_replace_member
    - pc_restore
    - pc_scale
    - pc_schedule
    - pc_stage
# These modules share action plugins. They are routed per module, because an action plugin redirect would apply the module_defaults of
# one module to every other.
plugin_routing:
  modules:
    pc_apply:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_backup:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_backup_info:
      action_plugin: robustmq.placement_center.pc_history
    pc_destroy:
      action_plugin: robustmq.placement_center.pc_history
    pc_drill:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_evidence:
      action_plugin: robustmq.placement_center.pc_history
    pc_fence:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_gather:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_broker:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_hibernate:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_monitoring:
      action_plugin: robustmq.placement_center.pc_history
    pc_mqtt_users:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_offline_upgrade:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_pause:
      action_plugin: robustmq.placement_center.pc_history
    pc_placement:
      action_plugin: robustmq.placement_center.pc_health
    pc_protect:
      action_plugin: robustmq.placement_center.pc_history
    pc_pvc_check:
      action_plugin: robustmq.placement_center.pc_history
    pc_pvc_grow:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_recover:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_replace_member:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_report:
      action_plugin: robustmq.placement_center.pc_history
    pc_restart:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_restore:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_rollback:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_scale:
      action_plugin: robustmq.placement_center.pc_partition_step
    pc_stage:
      action_plugin: robustmq.placement_center.pc_partition_step
