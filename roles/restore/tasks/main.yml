---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Restore and report the result
  vars:
    restore_backs_up: >-
      {{ restore_backup_after | robustmq.placement_center.given(false)
         and restore_result | default({}) is changed and restore_result is not failed and restore_result.state == 'done' }}
    restore_results: ["{{ restore_result | default({}) }}", "{{ restore_health | default({}) }}"]
  block:
    - name: Restore, then run the follow-up steps
      block:
        - name: Plan the restore, and run it if confirmed
          robustmq.placement_center.pc_restore:
            # make reference writes the remaining options of pc_restore.
            namespace: "{{ restore_namespace }}"
            name: "{{ restore_name }}"
            profile: "{{ restore_profile }}"
            on_failure: "{{ restore_on_failure | default(omit) }}"
            admin_secret: "{{ restore_admin_secret }}"
            agent_image: "{{ restore_agent_image | default(omit) }}"
            confirm_name: "{{ restore_confirm_name }}"
            stable_seconds: "{{ restore_stable_seconds | default(omit) }}"
            step_timeout: "{{ restore_step_timeout }}"
            max_lag: "{{ restore_max_lag | default(_restore_max_lag) }}"
            tls_secret: "{{ restore_tls_secret | default(omit) }}"
            ordinal: "{{ restore_ordinal | default(_restore_ordinal) }}"
            signing_key_file: "{{ restore_signing_key_file | default(omit) }}"
            repository: "{{ restore_repository }}"
            secret: "{{ restore_secret }}"
            service_account: "{{ restore_service_account | default(omit) }}"
            ca: "{{ restore_ca | default(omit) }}"
            restic_image: "{{ restore_restic_image | default(omit) }}"
            rclone_image: "{{ restore_rclone_image | default(omit) }}"
            mover_resources: "{{ restore_mover_resources }}"
            backup_id: "{{ restore_backup_id }}"
            confirm_id: "{{ restore_confirm_id }}"
            rollback: "{{ restore_rollback }}"
            again: "{{ restore_again }}"
            clone: "{{ restore_clone }}"
            accept_unsigned: "{{ restore_accept_unsigned }}"
            storage_class: "{{ restore_storage_class | default(omit) }}"
            receipt_dest: "{{ restore_receipt_dest | default(omit) }}"
          register: restore_result
      always:
        - name: Run the steps that follow the restore
          ansible.builtin.include_tasks: "{{ restore_step.0 }}.yml"
          # Each item carries the whole list. Otherwise Ansible merges the lists of several hosts and can reorder the steps.
          loop: "{{ restore_steps | product([restore_steps]) | list }}"
          loop_control:
            loop_var: restore_step
            label: "{{ restore_step.0 }}"
          vars:
            restore_steps: >-
              {{ ['reset']
                 + (['wait'] if restore_result.members | default(0) > 0 else [])
                 + (['backup'] if restore_backs_up else []) }}
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_restore: &artifact "{{ restore_results | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: restore
        namespace: "{{ restore_namespace }}"
        name: "{{ restore_name }}"
        artifact: *artifact
        results: "{{ restore_results + [restore_backup] if restore_backup is failed else [restore_backup] + restore_results }}"
      vars:
        restore_backup: "{{ backup_made | default({}) if restore_backs_up else {} }}"
