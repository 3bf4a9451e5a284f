---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Roll out the changed pod template
  block:
    - name: Stage the new pod template without restarting any member
      robustmq.placement_center.pc_stage:
        namespace: "{{ statefulset_namespace }}"
        name: "{{ statefulset_name }}"
        profile: "{{ statefulset_profile }}"
        template: "{{ statefulset_applied.template }}"
        max_lag: "{{ statefulset_max_lag | default(_statefulset_max_lag) }}"
        min_free_percent: "{{ statefulset_min_free_percent }}"
        keep_lease: true  # no other operation may start before the members run the staged template
        # These variables of the upgrade role apply here too, like those of the steps below.
        allow_downgrade: "{{ upgrade_allow_downgrade | default(_statefulset_upgrade_allow_downgrade) }}"
        allow_unknown_version: "{{ upgrade_allow_unknown_version | default(_statefulset_upgrade_allow_unknown_version) }}"
        bring_image: "{{ upgrade_bring_image | default(_statefulset_upgrade_bring_image) }}"
        image_timeout: "{{ upgrade_image_timeout | default(_statefulset_upgrade_image_timeout) }}"
        signing_key_file: "{{ upgrade_signing_key_file | default(_statefulset_upgrade_signing_key_file) }}"
      register: statefulset_staged

    - name: Update the members
      ansible.builtin.include_role:
        name: robustmq.placement_center.upgrade
        tasks_from: steps
      vars:
        upgrade_namespace: "{{ statefulset_namespace }}"
        upgrade_name: "{{ statefulset_name }}"
        upgrade_profile: "{{ statefulset_profile }}"
        upgrade_lease_holder: "{{ statefulset_staged.lease_holder }}"
        upgrade_stable_seconds: "{{ statefulset_stable_seconds }}"
        upgrade_step_timeout: "{{ statefulset_wait_timeout }}"
        upgrade_wait_patience: "{{ statefulset_wait_patience | default(omit) }}"
        upgrade_receipt_dest: "{{ statefulset_receipt_dest | default(omit) }}"
        upgrade_evidence: "{{ statefulset_evidence }}"
        upgrade_evidence_dest: "{{ statefulset_evidence_dest }}"
      when: not ansible_check_mode
