# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
rollback_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
rollback_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
rollback_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
rollback_stable_seconds: "{{ pc_stable_seconds | default('') | robustmq.placement_center.given(omit) }}"
rollback_step_timeout: "{{ pc_step_timeout | default('') | robustmq.placement_center.given(omit) }}"
rollback_wait_patience: "{{ pc_wait_patience | default('') | robustmq.placement_center.given(omit) }}"
rollback_min_free_percent: "{{ pc_min_free_percent | default('') | robustmq.placement_center.given(omit) }}"
rollback_in_place: "{{ pc_in_place | default('') | robustmq.placement_center.given(true) }}"
rollback_write_probe: "{{ pc_write_probe | default('') | robustmq.placement_center.given(true) }}"
rollback_mqtt_secret: "{{ pc_mqtt_secret | default('') | robustmq.placement_center.given(omit) }}"
rollback_rest_partition: "{{ pc_guard | default('') | robustmq.placement_center.given(false) | ternary(1, 0) }}"
rollback_revision: "{{ pc_revision | default('') | robustmq.placement_center.given }}"
rollback_unfinished_only: "{{ pc_unfinished_only | default('') | robustmq.placement_center.given(false) }}"
rollback_receipt_dest: >-
  {{ [_rollback_shared_here, pc_receipt_dest | string | expanduser] | path_join if pc_receipt_dest | default('') else omit }}
rollback_evidence: "{{ pc_evidence | default('') | robustmq.placement_center.given(true) }}"
rollback_evidence_dest: >-
  {{ [_rollback_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}
_rollback_max_lag: "{{ pc_max_lag | default('') | robustmq.placement_center.given(omit) }}"
_rollback_shared_here: "{{ '.' | realpath }}"
