# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
replace_member_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
replace_member_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
replace_member_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
replace_member_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
replace_member_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
replace_member_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
replace_member_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
replace_member_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given }}"
replace_member_gather: "{{ pc_gather | default('') | robustmq.placement_center.given(false) }}"
replace_member_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
replace_member_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
replace_member_discard: "{{ pc_discard | default('') | robustmq.placement_center.given }}"
replace_member_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
replace_member_node_off: "{{ pc_node_off | default('') | robustmq.placement_center.given(omit) }}"
replace_member_fill: "{{ pc_fill | default('') | robustmq.placement_center.given(omit) }}"
replace_member_receipt_dest: >-
  {{ [_replace_member_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit
  }}
_replace_member_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_replace_member_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured(omit) }}"
_replace_member_seed_from: "{{ pc_seed_from | default('') | robustmq.placement_center.given(omit) }}"
_replace_member_shared_here: "{{ '.' | realpath }}"
