# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
scale_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
scale_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
scale_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
scale_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
scale_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
scale_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
scale_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
scale_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
scale_gather: "{{ pc_gather | default('') | robustmq.placement_center.given(false) }}"
scale_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
scale_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
scale_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
scale_receipt_dest: "{{ [_scale_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"
_scale_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_scale_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured(omit) }}"
_scale_replicas: "{{ pc_replicas | default('') | robustmq.placement_center.given(omit) }}"
_scale_shared_here: "{{ '.' | realpath }}"
