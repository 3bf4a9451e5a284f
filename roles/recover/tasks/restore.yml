---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Restore the surviving member's copy to every member
  robustmq.placement_center.pc_restore:
    backup_id: "{{ recover_result.id }}"
    recovery: true
    confirm_name: "{{ recover_confirm }}"
    confirm_id: "{{ recover_result.id }}"
    # make reference writes the remaining options of pc_restore.
    namespace: "{{ recover_namespace }}"
    name: "{{ recover_name }}"
    profile: "{{ recover_profile }}"
    admin_secret: "{{ recover_admin_secret | default(omit) }}"
    stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
    step_timeout: "{{ recover_step_timeout | default(omit) }}"
    max_lag: "{{ recover_max_lag | default(_recover_max_lag) }}"
    signing_key_file: "{{ recover_signing_key_file | default(omit) }}"
    rclone_image: "{{ recover_rclone_image | default(omit) }}"
    mover_resources: "{{ recover_mover_resources | default(_recover_mover_resources) }}"
    receipt_dest: "{{ recover_receipt_dest | default(omit) }}"
  register: recover_restored
