---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Recover and report the result
  vars:
    recover_results:
      - "{{ recover_result | default({}) }}"
      - "{{ recover_drilled | default({}) }}"
      - "{{ recover_restored | default({}) }}"
      - "{{ recover_rolled_back | default({}) }}"
      - "{{ recover_grown | default({}) }}"
  block:
    - name: Plan the recovery, and run it if confirmed
      robustmq.placement_center.pc_recover:
        # make reference writes the remaining options of pc_recover.
        namespace: "{{ recover_namespace }}"
        name: "{{ recover_name }}"
        image: "{{ recover_image | default(omit) }}"
        profile: "{{ recover_profile }}"
        replicas: "{{ recover_replicas | default(_recover_replicas) }}"
        size: "{{ recover_size | default(omit) }}"
        confirm: "{{ recover_confirm | default(omit) }}"
        stable_seconds: "{{ recover_stable_seconds | default(omit) }}"
        step_timeout: "{{ recover_step_timeout | default(omit) }}"
        wait_patience: "{{ recover_wait_patience | default(omit) }}"
        max_lag: "{{ recover_max_lag | default(_recover_max_lag) }}"
        gather: "{{ recover_gather }}"
        snapshot_class: "{{ recover_snapshot_class | default(omit) }}"
        signing_key_file: "{{ recover_signing_key_file | default(omit) }}"
        rclone_image: "{{ recover_rclone_image | default(omit) }}"
        mover_resources: "{{ recover_mover_resources | default(_recover_mover_resources) }}"
        discard_messages: "{{ recover_discard_messages | default(omit) }}"
        lost: "{{ recover_lost | default(_recover_lost) }}"
        survivor: "{{ recover_survivor | default(_recover_survivor) }}"
        volumes: "{{ recover_volumes | default(omit) }}"
        receipt_dest: "{{ recover_receipt_dest | default(omit) }}"
      register: recover_result

    - name: Run the remaining recovery steps
      ansible.builtin.include_tasks: "{{ recover_step.0 }}.yml"
      # Each item carries the whole list. Otherwise Ansible merges the lists of several hosts and can reorder the steps.
      loop: "{{ recover_steps | product([recover_steps]) | list }}"
      loop_control:
        loop_var: recover_step
        label: "{{ recover_step.0 }}"
      vars:
        recover_steps: >-
          {{ ['reset'] + ['drill', 'restore', 'rollback', 'expand'] | select('in', recover_result.then) | list }}
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_recover: "{{ recover_results | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: recover
        namespace: "{{ recover_namespace }}"
        name: "{{ recover_name }}"
        results: "{{ recover_results }}"
