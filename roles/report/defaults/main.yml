# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
report_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
report_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
report_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
report_signing_key_file: >-
  {{ [_report_shared_here, pc_backup_signing_key_file | string | expanduser] | path_join if pc_backup_signing_key_file | default('')
  else omit }}
report_receipts: "{{ pc_receipts | default('') | robustmq.placement_center.structured([]) }}"
report_files: >-
  {{ [_report_shared_here] | product([pc_receipt_files | default('') | robustmq.placement_center.structured([])] | flatten
     | map('string') | map('expanduser'))
  | map('path_join') | list }}
report_backups: "{{ pc_report_backups | default('') | robustmq.placement_center.given(true) }}"
report_dest: "{{ [_report_shared_here, pc_report_dest | string | expanduser] | path_join if pc_report_dest | default('') else '' }}"
_report_shared_here: "{{ '.' | realpath }}"
