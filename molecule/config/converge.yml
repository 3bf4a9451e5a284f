---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the configuration
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.config
      vars:
        config_namespace: "{{ scenario_namespace }}"
        config_profile: v0_4
        config_values:
          runtime: {server_worker_threads: 4}
