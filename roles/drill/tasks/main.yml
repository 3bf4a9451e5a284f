---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Test a restore and report the result
  block:
    - name: Restore a backup in a test namespace, verify it, and clean up
      robustmq.placement_center.pc_drill:
        # make reference writes the remaining options of pc_drill.
        namespace: "{{ drill_namespace }}"
        name: "{{ drill_name }}"
        profile: "{{ drill_profile }}"
        stable_seconds: "{{ drill_stable_seconds | default(omit) }}"
        step_timeout: "{{ drill_step_timeout | default(omit) }}"
        max_lag: "{{ drill_max_lag | default(_drill_max_lag) }}"
        signing_key_file: "{{ drill_signing_key_file | default(omit) }}"
        repository: "{{ drill_repository }}"
        secret: "{{ drill_secret }}"
        service_account: "{{ drill_service_account | default(omit) }}"
        ca: "{{ drill_ca | default(omit) }}"
        restic_image: "{{ drill_restic_image | default(omit) }}"
        rclone_image: "{{ drill_rclone_image | default(omit) }}"
        mover_resources: "{{ drill_mover_resources }}"
        backup_id: "{{ drill_backup_id | default(omit) }}"
        next_image: "{{ drill_next_image | default(omit) }}"
        scratch: "{{ drill_scratch }}"
      register: drill_done
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_drill: "{{ [drill_done | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: drill
        namespace: "{{ drill_namespace }}"
        name: "{{ drill_name }}"
        results: ["{{ drill_done | default({}) }}"]
