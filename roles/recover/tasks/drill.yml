---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Test the surviving member's copy in a separate namespace
  robustmq.placement_center.pc_drill:
    backup_id: "{{ recover_result.id }}"
    # make reference writes the remaining options of pc_drill.
    namespace: "{{ recover_namespace }}"
    name: "{{ recover_name }}"
    profile: "{{ recover_profile }}"
    stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
    step_timeout: "{{ recover_step_timeout | default(omit) }}"
    max_lag: "{{ recover_max_lag | default(_recover_max_lag) }}"
    signing_key_file: "{{ recover_signing_key_file | default(omit) }}"
    rclone_image: "{{ recover_rclone_image | default(omit) }}"
    mover_resources: "{{ recover_mover_resources | default(_recover_mover_resources) }}"
    scratch: "{{ recover_scratch | default(omit) }}"
  register: recover_drilled
