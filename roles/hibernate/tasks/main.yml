---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Hibernate and report the result
  vars:
    hibernate_is_move: "{{ hibernate_move | robustmq.placement_center.given(false) }}"
    hibernate_results:
      - "{{ hibernate_planned | default({}) }}"
      - "{{ hibernate_stopped | default({}) if hibernate_is_move else {} }}"
      - "{{ backup_made | default({}) }}"
      - "{{ hibernate_result | default({}) }}"
  block:
    - name: Check that the cluster can hibernate
      robustmq.placement_center.pc_hibernate:
        namespace: "{{ hibernate_namespace }}"
        name: "{{ hibernate_name }}"
        profile: "{{ hibernate_profile }}"
        max_lag: "{{ hibernate_max_lag | default(_hibernate_max_lag) }}"
        wait_patience: "{{ hibernate_wait_patience | default(omit) }}"
      register: hibernate_planned
      check_mode: true
      changed_when: false
      when: hibernate_is_move or hibernate_backup | robustmq.placement_center.given(true)

    - name: Stop the broker for a move, and take the last backup
      ansible.builtin.include_tasks: move.yml
      when: hibernate_is_move

    - name: Back up the cluster
      ansible.builtin.include_role:
        name: robustmq.placement_center.backup
        rolespec_validate: false  # rejects omit before ansible-core 2.19; the role's first task checks the variables
      vars:
        backup_namespace: "{{ hibernate_namespace }}"
        backup_name: "{{ hibernate_name }}"
        backup_profile: "{{ hibernate_profile }}"
        backup_list_kept: false
        backup_rotate_password: false
        backup_delete_kept: []
      when: hibernate_planned.served | default(false) and not hibernate_is_move

    - name: Stop the members
      robustmq.placement_center.pc_hibernate:
        last_backup: "{{ backup_made.id if hibernate_is_move and hibernate_planned.served and not ansible_check_mode else '' }}"
        # make reference writes the remaining options of pc_hibernate.
        namespace: "{{ hibernate_namespace }}"
        name: "{{ hibernate_name }}"
        profile: "{{ hibernate_profile }}"
        stable_seconds: "{{ hibernate_stable_seconds | default(omit) }}"
        step_timeout: "{{ hibernate_step_timeout | default(omit) }}"
        wait_patience: "{{ hibernate_wait_patience | default(omit) }}"
        max_lag: "{{ hibernate_max_lag | default(_hibernate_max_lag) }}"
        receipt_dest: "{{ hibernate_receipt_dest | default(omit) }}"
      register: hibernate_result
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_hibernate: &artifact "{{ hibernate_results | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: hibernate
        namespace: "{{ hibernate_namespace }}"
        name: "{{ hibernate_name }}"
        artifact: *artifact
        results:
          - "{{ hibernate_planned if hibernate_planned.failed | default(false) else {} }}"
          - "{{ hibernate_stopped | default({}) if hibernate_is_move else {} }}"
          - "{{ backup_made | default({}) if hibernate_planned.served | default(false) else {} }}"
          - "{{ hibernate_result | default({}) }}"
