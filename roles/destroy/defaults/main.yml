# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
destroy_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
destroy_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
destroy_confirm: "{{ pc_confirm | default('') | robustmq.placement_center.given }}"
destroy_claims: "{{ pc_destroy_claims | default('') | robustmq.placement_center.given(false) }}"
destroy_purge: "{{ pc_purge | default('') | robustmq.placement_center.given(false) }}"
