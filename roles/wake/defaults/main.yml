# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
wake_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
wake_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
wake_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
wake_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given(omit) }}"
wake_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
wake_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
wake_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
wake_receipt_dest: "{{ [_wake_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}"
_wake_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_wake_shared_here: "{{ '.' | realpath }}"
