---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Back up and report the result
  block:
    - name: Create, list or delete backups
      robustmq.placement_center.pc_backup:
        open_storage: "{{ _backup_open_storage | default(false) }}"
        # make reference writes the remaining options of pc_backup.
        namespace: "{{ backup_namespace }}"
        name: "{{ backup_name }}"
        profile: "{{ backup_profile }}"
        confirm: "{{ backup_confirm | default(omit) }}"
        step_timeout: "{{ backup_step_timeout | default(omit) }}"
        max_lag: "{{ backup_max_lag | default(_backup_max_lag) }}"
        ordinal: "{{ backup_ordinal | default(_backup_ordinal) }}"
        method: "{{ backup_method | default(omit) }}"
        snapshot_class: "{{ backup_snapshot_class }}"
        verify: "{{ backup_verify }}"
        include_secrets: "{{ backup_include_secrets | default(_backup_include_secrets) }}"
        allow_small: "{{ backup_allow_small }}"
        keep_last: "{{ backup_keep_last | default(_backup_keep_last) }}"
        keep_daily: "{{ backup_keep_daily | default(omit) }}"
        keep_weekly: "{{ backup_keep_weekly | default(omit) }}"
        rotate_password: "{{ backup_rotate_password | default(_backup_rotate_password) }}"
        list_kept: "{{ backup_list_kept | default(_backup_list_kept) }}"
        delete_kept: "{{ backup_delete_kept | default(omit) }}"
        signing_key_file: "{{ backup_signing_key_file | default(omit) }}"
        repository: "{{ backup_repository }}"
        secret: "{{ backup_secret }}"
        service_account: "{{ backup_service_account | default(omit) }}"
        ca: "{{ backup_ca | default(omit) }}"
        source: "{{ backup_source | default(omit) }}"
        grade_c: "{{ backup_grade_c }}"
        restic_image: "{{ backup_restic_image | default(omit) }}"
        rclone_image: "{{ backup_rclone_image | default(omit) }}"
        mover_resources: "{{ backup_mover_resources }}"
      register: backup_made
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_backup: "{{ [backup_made | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: backup
        namespace: "{{ backup_namespace }}"
        name: "{{ backup_name }}"
        results: ["{{ backup_made | default({}) }}"]
