# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
fence_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
fence_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
fence_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
fence_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
fence_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
fence_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
fence_ordinal: "{{ pc_ordinal | default('') | robustmq.placement_center.given }}"
fence_fenced: "{{ pc_fence | default('') | robustmq.placement_center.given(true) }}"
fence_snapshot_class: "{{ pc_snapshot_class | default('') | robustmq.placement_center.given(omit) }}"
fence_rclone_image: "{{ pc_rclone_image | default('') | robustmq.placement_center.given(omit) }}"
fence_discard_messages: "{{ pc_discard_messages | default('') | robustmq.placement_center.structured(omit) }}"
fence_receipt_dest: "{{ [_fence_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"
_fence_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_fence_mover_resources: "{{ pc_mover_resources | default('') | robustmq.placement_center.structured(omit) }}"
_fence_shared_here: "{{ '.' | realpath }}"
