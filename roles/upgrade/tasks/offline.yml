---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Upgrade offline, because the images cannot run together
  robustmq.placement_center.pc_offline_upgrade:
    # make reference writes the remaining options of pc_offline_upgrade.
    namespace: "{{ upgrade_namespace }}"
    name: "{{ upgrade_name }}"
    image: "{{ upgrade_image }}"
    profile: "{{ upgrade_profile }}"
    confirm: "{{ upgrade_confirm | default(omit) }}"
    stable_seconds: "{{ upgrade_stable_seconds | default(omit) }}"
    step_timeout: "{{ upgrade_step_timeout | default(omit) }}"
    wait_patience: "{{ upgrade_wait_patience | default(omit) }}"
    max_lag: "{{ upgrade_max_lag | default(_upgrade_max_lag) }}"
    bring_image: "{{ upgrade_bring_image }}"
    image_timeout: "{{ upgrade_image_timeout | default(omit) }}"
    method: "{{ upgrade_method | default(omit) }}"
    snapshot_class: "{{ upgrade_snapshot_class | default(omit) }}"
    include_secrets: "{{ upgrade_include_secrets | default(_upgrade_include_secrets) }}"
    signing_key_file: "{{ upgrade_signing_key_file | default(omit) }}"
    repository: "{{ upgrade_repository }}"
    secret: "{{ upgrade_secret }}"
    service_account: "{{ upgrade_service_account | default(omit) }}"
    ca: "{{ upgrade_ca | default(omit) }}"
    source: "{{ upgrade_source | default(omit) }}"
    grade_c: "{{ upgrade_grade_c }}"
    restic_image: "{{ upgrade_restic_image | default(omit) }}"
    rclone_image: "{{ upgrade_rclone_image | default(omit) }}"
    mover_resources: "{{ upgrade_mover_resources | default(_upgrade_mover_resources) }}"
    scratch: "{{ upgrade_scratch }}"
    receipt_dest: "{{ upgrade_receipt_dest | default(omit) }}"
  register: upgrade_offline

- name: Apply the other changes one member at a time
  when: not ansible_check_mode
  block:
    - name: Stage the other changes without restarting any member
      robustmq.placement_center.pc_stage:
        image: "{{ upgrade_image | default(omit, true) }}"
        config: "{{ upgrade_config | default(omit, true) }}"
        resources: "{{ upgrade_resources | default(omit, true) }}"
        probes: "{{ upgrade_probes | default(omit, true) }}"
        env: "{{ upgrade_env | default(omit, true) }}"
        # Only a partition keeps evicted pods off the canary's revision.
        order: "{{ 'ordinal' if upgrade_order | robustmq.placement_center.canonical('order') == 'auto' and upgrade_partitioned else upgrade_order }}"
        canary: "{{ upgrade_partitioned }}"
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
      register: upgrade_restaged

    - name: Update the members
      ansible.builtin.import_tasks: steps.yml
