# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
monitoring_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
monitoring_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
monitoring_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
monitoring_http_clients: "{{ pc_http_clients | default('') | robustmq.placement_center.structured([]) }}"
monitoring_signing_key_file: >-
  {{ [_monitoring_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
monitoring_backup_max_age: "{{ pc_backup_max_age | default('') | robustmq.placement_center.given(omit) }}"
monitoring_proof_max_age: "{{ pc_proof_max_age | default('') | robustmq.placement_center.given(omit) }}"
monitoring_enabled: "{{ pc_monitoring | default('') | robustmq.placement_center.given(true) }}"
monitoring_dest: >-
  {{ [_monitoring_shared_here, pc_monitoring_dest | string | expanduser] | path_join if pc_monitoring_dest | default('') else omit
  }}
monitoring_runbook_url: "{{ pc_runbook_url | default('') | robustmq.placement_center.given(omit) }}"
_monitoring_selector_labels: "{{ pc_monitoring_labels | default('') | robustmq.placement_center.structured(omit) }}"
_monitoring_shared_here: "{{ '.' | realpath }}"
