---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Recover, and say how it ended
  block:
    - name: Say what is left; with the operator's word, recover
      robustmq.placement_center.pc_recover:
        namespace: "{{ recover_namespace }}"
        name: "{{ recover_name }}"
        profile: "{{ recover_profile }}"
        confirm: "{{ recover_confirm | default(omit) }}"
        lost: "{{ recover_lost | default(omit) }}"
        survivor: "{{ recover_survivor | default(omit) }}"
        replicas: "{{ recover_replicas | default(omit) }}"
        size: "{{ recover_size | default(omit) }}"
        signing_key_file: "{{ recover_signing_key_file | default(omit) }}"
        gather: "{{ recover_gather }}"
        discard_messages: "{{ recover_discard_messages | default(omit) }}"
        snapshot_class: "{{ recover_snapshot_class | default(omit) }}"
        pause_writes: "{{ recover_pause_writes | default(omit) }}"
        rclone_image: "{{ recover_rclone_image | default(omit) }}"
        mover_resources: "{{ recover_mover_resources | default(omit) }}"
        stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
        step_timeout: "{{ recover_step_timeout | default(omit) }}"
        wait_patience: "{{ recover_wait_patience | default(omit) }}"
        max_lag: "{{ recover_max_lag | default(omit) }}"
        receipt_dest: "{{ recover_receipt_dest | default(omit) }}"
      register: recover_result

    - name: Rehearse the survivor's copy apart
      robustmq.placement_center.pc_drill:
        namespace: "{{ recover_namespace }}"
        name: "{{ recover_name }}"
        profile: "{{ recover_profile }}"
        scratch: "{{ recover_scratch | default(omit) }}"
        rclone_image: "{{ recover_rclone_image | default(omit) }}"
        mover_resources: "{{ recover_mover_resources | default(omit) }}"
        signing_key_file: "{{ recover_signing_key_file | default(omit) }}"
        stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
        step_timeout: "{{ recover_step_timeout | default(omit) }}"
        max_lag: "{{ recover_max_lag | default(omit) }}"
        backup_id: "{{ recover_result.id }}"
      register: recover_drilled
      when: "'drill' in recover_result.then"

    - name: Bring it to every member
      robustmq.placement_center.pc_restore:
        namespace: "{{ recover_namespace }}"
        name: "{{ recover_name }}"
        profile: "{{ recover_profile }}"
        rclone_image: "{{ recover_rclone_image | default(omit) }}"
        mover_resources: "{{ recover_mover_resources | default(omit) }}"
        signing_key_file: "{{ recover_signing_key_file | default(omit) }}"
        stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
        step_timeout: "{{ recover_step_timeout | default(omit) }}"
        max_lag: "{{ recover_max_lag | default(omit) }}"
        admin_secret: "{{ recover_admin_secret | default(omit) }}"
        receipt_dest: "{{ recover_receipt_dest | default(omit) }}"
        backup_id: "{{ recover_result.id }}"
        recovery: true
        confirm_name: "{{ recover_confirm }}"
        confirm_id: "{{ recover_result.id }}"
      register: recover_restored
      when: "'restore' in recover_result.then"

    - name: Bring the members back to the template before
      robustmq.placement_center.pc_rollback:
        namespace: "{{ recover_namespace }}"
        name: "{{ recover_name }}"
        profile: "{{ recover_profile }}"
        stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
        step_timeout: "{{ recover_step_timeout | default(omit) }}"
        wait_patience: "{{ recover_wait_patience | default(omit) }}"
        max_lag: "{{ recover_max_lag | default(omit) }}"
        receipt_dest: "{{ recover_receipt_dest | default(omit) }}"
        pause_writes: "{{ recover_pause_writes | default(omit) }}"
      register: recover_rolled_back
      when: "'rollback' in recover_result.then"

    - name: Grow the volumes
      robustmq.placement_center.pc_pvc_grow:
        namespace: "{{ recover_namespace }}"
        name: "{{ recover_name }}"
        profile: "{{ recover_profile }}"
        size: "{{ recover_size | default(omit) }}"
        stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
        step_timeout: "{{ recover_step_timeout | default(omit) }}"
        wait_patience: "{{ recover_wait_patience | default(omit) }}"
        max_lag: "{{ recover_max_lag | default(omit) }}"
        receipt_dest: "{{ recover_receipt_dest | default(omit) }}"
      register: recover_grown
      when: "'expand' in recover_result.then"
  always:
    - name: Leave the outcome to the job
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_recover: "{{ recover_results | robustmq.placement_center.outcome(inventory_hostname) }}"
      vars:
        recover_results:
          - "{{ recover_result | default({}) }}"
          - "{{ recover_drilled | default({}) }}"
          - "{{ recover_restored | default({}) }}"
          - "{{ recover_rolled_back | default({}) }}"
          - "{{ recover_grown | default({}) }}"
