---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Roll back to the previous pod template
  robustmq.placement_center.pc_rollback:
    # make reference writes the remaining options of pc_rollback.
    namespace: "{{ recover_namespace }}"
    name: "{{ recover_name }}"
    profile: "{{ recover_profile }}"
    stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
    step_timeout: "{{ recover_step_timeout | default(omit) }}"
    wait_patience: "{{ recover_wait_patience | default(omit) }}"
    max_lag: "{{ recover_max_lag | default(_recover_max_lag) }}"
    signing_key_file: "{{ recover_signing_key_file | default(omit) }}"
    receipt_dest: "{{ recover_receipt_dest | default(omit) }}"
  register: recover_rolled_back
