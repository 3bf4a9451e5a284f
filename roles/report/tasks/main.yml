---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Report and report the result
  block:
    - name: List the backups
      robustmq.placement_center.pc_backup_info:
        read_key_secret: false  # an account that only looks must not be able to sign a backup
        # make reference writes the remaining options of pc_backup_info.
        namespace: "{{ report_namespace }}"
        name: "{{ report_name }}"
        profile: "{{ report_profile }}"
        signing_key_file: "{{ report_signing_key_file | default(omit) }}"
      register: report_known
      when: report_backups | robustmq.placement_center.given(true)
      failed_when: false  # the page shows why the backups are missing

    - name: Write the report page and image
      robustmq.placement_center.pc_report:
        backups: "{{ report_known.backups | default(omit) }}"
        backups_unknown: "{{ report_known.msg | default('') }}"
        # make reference writes the remaining options of pc_report.
        namespace: "{{ report_namespace }}"
        name: "{{ report_name }}"
        profile: "{{ report_profile }}"
        receipts: "{{ report_receipts }}"
        files: "{{ report_files }}"
        dest: "{{ report_dest }}"
      register: report_made
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_report: "{{ [report_made | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: report
        namespace: "{{ report_namespace }}"
        name: "{{ report_name }}"
        results: ["{{ report_made | default({}) }}"]
