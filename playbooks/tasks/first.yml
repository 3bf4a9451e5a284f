---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Every playbook runs this task before its roles. It replaces Ansible's validation of a role's arguments, which rejects omit
# before ansible-core 2.19.
- name: Check the variables
  robustmq.placement_center.pc_variables:
    own: "{{ pc_shared_own }}"
  vars:  # Ansible would render the play's module_defaults before the check, and its errors can quote secrets
    pc_shared_connection: {}
    pc_shared_labels: {}
    pc_shared_pods: {}
  register: pc_shared_variable_check  # pins the kubeconfig context for the rest of the run
