# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
history_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
history_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
history_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
history_format: "{{ pc_history_format | default('') | robustmq.placement_center.given('screen') }}"
