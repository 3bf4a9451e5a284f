---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the members' prerequisites
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.storage
      vars:
        storage_class: ssd-xfs
        storage_parameters: {type: gp3, csi.storage.k8s.io/fstype: xfs}
    - role: robustmq.placement_center.config
      vars:
        config_namespace: "{{ scenario_namespace }}"
        config_profile: contract
