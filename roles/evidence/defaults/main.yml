# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
evidence_namespace: "{{ pc_namespace | default('') | robustmq.placement_center.given('robustmq') }}"
evidence_name: "{{ pc_name | default('') | robustmq.placement_center.given('placement-center') }}"
evidence_profile: "{{ pc_profile | default('') | robustmq.placement_center.given('auto') }}"
evidence_dest: >-
  {{ [_evidence_shared_here, pc_evidence_dest | string | expanduser] | path_join if pc_evidence_dest | default('') else '' }}
evidence_client: "{{ pc_evidence_client | default('') | robustmq.placement_center.given }}"
_evidence_shared_here: "{{ '.' | realpath }}"
_evidence_tail: "{{ pc_evidence_tail | default('') | robustmq.placement_center.given(omit) }}"
