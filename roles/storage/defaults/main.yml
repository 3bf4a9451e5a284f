# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
storage_class: "{{ pc_storage_class | default('') | robustmq.placement_center.given('ssd') }}"
storage_provisioner: "{{ pc_storage_provisioner | default('') | robustmq.placement_center.given }}"
storage_reclaim_policy: "{{ pc_storage_reclaim_policy | default('') | robustmq.placement_center.given(omit) }}"
storage_require_driver: "{{ pc_storage_require_driver | default('') | robustmq.placement_center.given(true) }}"
storage_force: "{{ pc_force | default('') | robustmq.placement_center.given(false) }}"
storage_expandable: true
_storage_parameters: "{{ pc_storage_parameters | default('') | robustmq.placement_center.structured(omit) }}"
