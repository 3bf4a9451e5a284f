---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy the cluster for the scenario
  ansible.builtin.import_playbook: robustmq.placement_center.deploy
  vars:
    pc_image: robustmq/placement-center:0.3.0
    pc_storage_class: ssd-xfs  # XFS can be expanded online on any kernel
    pc_storage_parameters: {type: gp3, csi.storage.k8s.io/fstype: xfs}
