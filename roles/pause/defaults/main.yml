# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
pause_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
pause_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
pause_on: "{{ pc_paused | default('') | robustmq.placement_center.given(true) }}"
