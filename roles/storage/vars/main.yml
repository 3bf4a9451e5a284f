---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The options for pc_apply. The deploy playbook also passes them to the preflight role.
storage_options:
  name: "{{ storage_class }}"
  # make reference writes the remaining options of pc_apply.storage.
  provisioner: "{{ storage_provisioner }}"
  parameters: "{{ storage_parameters | default(_storage_parameters) }}"
  reclaim_policy: "{{ storage_reclaim_policy | default(omit) }}"
  require_driver: "{{ storage_require_driver }}"
  expandable: "{{ storage_expandable }}"
  binding_mode: "{{ storage_binding_mode | default(omit) }}"
