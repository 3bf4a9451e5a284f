# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
hibernate_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
hibernate_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
hibernate_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
hibernate_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
hibernate_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
hibernate_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
hibernate_backup: "{{ pc_backup_first | default('') | robustmq.placement_center.given(true) }}"
hibernate_move: "{{ pc_move | default('') | robustmq.placement_center.given(false) }}"
hibernate_receipt_dest: >-
  {{ [_hibernate_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
_hibernate_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_hibernate_shared_here: "{{ '.' | realpath }}"
