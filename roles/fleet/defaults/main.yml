# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
fleet_format: "{{ pc_status_format | default('') | robustmq.placement_center.given('screen') }}"
fleet_metrics_dest: "{{ _fleet_shared_metrics_dest }}"
_fleet_shared_metrics_dest: >-
  {{ '' if not pc_metrics_dest | default('')
     else pc_metrics_dest if '://' in pc_metrics_dest | string else [_fleet_shared_here, pc_metrics_dest | string | expanduser]
  | path_join }}
_fleet_shared_here: "{{ '.' | realpath }}"
