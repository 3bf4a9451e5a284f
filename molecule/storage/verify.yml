---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the StorageClass
      kubernetes.core.k8s_info: {api_version: storage.k8s.io/v1, kind: StorageClass, name: fast}
      register: found

    - name: Assert that volumes bind with their pod, are expandable and are retained
      ansible.builtin.assert:
        that:
          - found.resources[0].volumeBindingMode == 'WaitForFirstConsumer'
          - found.resources[0].allowVolumeExpansion
          - found.resources[0].reclaimPolicy == 'Retain'
          - found.resources[0].parameters.iops == '3000'
