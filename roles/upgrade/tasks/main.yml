---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Update and report the result
  vars:
    upgrade_partitioned: "{{ upgrade_canary | robustmq.placement_center.given(false) }}"
    upgrade_includes_broker: "{{ upgrade_update_broker }}"
    upgrade_is_offline: "{{ (upgrade_staged | default({})).offline | default(false) }}"
    upgrade_rolling: >-
      {{ (upgrade_restaged | default({}) if upgrade_offline | default({}) is not failed else {}) if upgrade_is_offline else upgrade_staged | default({}) }}
    upgrade_lease_holder: "{{ upgrade_rolling.lease_holder }}"
    # If staging failed, the other results are left over from a cluster that this play updated earlier.
    upgrade_moved: "{{ upgrade_rolling.staged is defined }}"
    upgrade_results:
      - "{{ upgrade_offline | default({}) if upgrade_is_offline else {} }}"
      - "{{ upgrade_rolling }}"
      - "{{ upgrade_steps | default({}) if upgrade_moved else {} }}"
    upgrade_back: "{{ upgrade_rolled_back | default({}) if upgrade_moved else {} }}"
    upgrade_archive: "{{ evidence_archive | default({}) if upgrade_moved else {} }}"
    upgrade_steps_failed: "{{ upgrade_moved and upgrade_steps | default({}) is failed }}"
  block:
    - name: Stage the new pod template without restarting any member
      robustmq.placement_center.pc_stage:
        image: "{{ upgrade_image | default(omit, true) }}"
        config: "{{ upgrade_config | default(omit, true) }}"
        resources: "{{ upgrade_resources | default(omit, true) }}"
        probes: "{{ upgrade_probes | default(omit, true) }}"
        env: "{{ upgrade_env | default(omit, true) }}"
        # Only a partition keeps evicted pods off the canary's revision.
        order: "{{ 'ordinal' if upgrade_order | robustmq.placement_center.canonical('order') == 'auto' and upgrade_partitioned else upgrade_order }}"
        canary: "{{ upgrade_partitioned }}"
        defer_offline: "{{ not upgrade_partitioned }}"  # an offline upgrade has no canary
        keep_lease: true  # no other operation may start before the members run the staged template
        # make reference writes the remaining options of pc_stage.
        namespace: "{{ upgrade_namespace }}"
        name: "{{ upgrade_name }}"
        profile: "{{ upgrade_profile }}"
        log_level: "{{ upgrade_log_level }}"
        grace_period: "{{ upgrade_grace_period | default(omit) }}"
        pre_stop: "{{ upgrade_pre_stop | default(_upgrade_pre_stop) }}"
        force: "{{ upgrade_force }}"
        max_lag: "{{ upgrade_max_lag | default(_upgrade_max_lag) }}"
        min_free_percent: "{{ upgrade_min_free_percent }}"
        bring_image: "{{ upgrade_bring_image }}"
        image_timeout: "{{ upgrade_image_timeout | default(omit) }}"
        allow_downgrade: "{{ upgrade_allow_downgrade }}"
        allow_unknown_version: "{{ upgrade_allow_unknown_version }}"
        signing_key_file: "{{ upgrade_signing_key_file | default(omit) }}"
        backup_max_age: "{{ upgrade_backup_max_age | default(omit) }}"
        proof_max_age: "{{ upgrade_proof_max_age | default(omit) }}"
        member_settings: "{{ upgrade_member_settings | default(omit) }}"
      register: upgrade_staged

    - name: Update the members
      ansible.builtin.include_tasks: "{{ 'offline' if upgrade_staged.offline else 'steps' }}.yml"
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_upgrade: &artifact "{{ upgrade_results | robustmq.placement_center.outcome(inventory_hostname, upgrade_archive, upgrade_back) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: upgrade
        namespace: "{{ upgrade_namespace }}"
        name: "{{ upgrade_name }}"
        artifact: *artifact
        results: "{{ upgrade_results + [upgrade_back if upgrade_steps_failed else {}] }}"
        notes:
          - "{{ upgrade_rollback_note | default('') if upgrade_steps_failed else '' }}"
          - >-
            {{ evidence_note | default('') if upgrade_steps_failed and not ansible_check_mode
               and upgrade_evidence | robustmq.placement_center.given(true) else '' }}
