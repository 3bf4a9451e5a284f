---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The options for pc_apply. The deploy playbook also passes them to the preflight role.
config_options:
  image: "{{ statefulset_image | default(_config_statefulset_image) }}"  # so that one variable in a play serves both roles
  # make reference writes the remaining options of pc_apply.config.
  values: "{{ config_values }}"
  log_level: "{{ config_log_level }}"
  admin_secret: "{{ config_admin_secret }}"
  versioned: "{{ config_versioned }}"
