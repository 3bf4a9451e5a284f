# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
gather_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
gather_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
gather_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
gather_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
gather_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
gather_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
gather_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
gather_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
gather_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
gather_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
gather_receipt_dest: >-
  {{ [_gather_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
_gather_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_gather_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured(omit) }}"
_gather_shared_here: "{{ '.' | realpath }}"
