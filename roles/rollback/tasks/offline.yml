---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Roll back offline, because the images cannot run together
  robustmq.placement_center.pc_offline_upgrade:
    rollback: true
    revision: "{{ rollback_revision | default(omit, true) }}"
    # make reference writes the remaining options of pc_offline_upgrade.
    namespace: "{{ rollback_namespace }}"
    name: "{{ rollback_name }}"
    profile: "{{ rollback_profile }}"
    confirm: "{{ rollback_confirm | default(omit) }}"
    stable_seconds: "{{ rollback_stable_seconds | default(omit) }}"
    step_timeout: "{{ rollback_step_timeout | default(omit) }}"
    wait_patience: "{{ rollback_wait_patience | default(omit) }}"
    max_lag: "{{ rollback_max_lag | default(_rollback_max_lag) }}"
    bring_image: "{{ rollback_bring_image }}"
    image_timeout: "{{ rollback_image_timeout | default(omit) }}"
    method: "{{ rollback_method | default(omit) }}"
    snapshot_class: "{{ rollback_snapshot_class | default(omit) }}"
    include_secrets: "{{ rollback_include_secrets | default(_rollback_include_secrets) }}"
    signing_key_file: "{{ rollback_signing_key_file | default(omit) }}"
    repository: "{{ rollback_repository }}"
    secret: "{{ rollback_secret }}"
    service_account: "{{ rollback_service_account | default(omit) }}"
    ca: "{{ rollback_ca | default(omit) }}"
    source: "{{ rollback_source | default(omit) }}"
    grade_c: "{{ rollback_grade_c }}"
    restic_image: "{{ rollback_restic_image | default(omit) }}"
    rclone_image: "{{ rollback_rclone_image | default(omit) }}"
    mover_resources: "{{ rollback_mover_resources | default(_rollback_mover_resources) }}"
    scratch: "{{ rollback_scratch }}"
    receipt_dest: "{{ rollback_receipt_dest | default(omit) }}"
  register: rollback_offline

- name: Undo the other changes one member at a time
  robustmq.placement_center.pc_rollback:
    revision: "{{ rollback_revision | default(omit, true) }}"
    # make reference writes the remaining options of pc_rollback.
    namespace: "{{ rollback_namespace }}"
    name: "{{ rollback_name }}"
    profile: "{{ rollback_profile }}"
    stable_seconds: "{{ rollback_stable_seconds | default(omit) }}"
    step_timeout: "{{ rollback_step_timeout | default(omit) }}"
    wait_patience: "{{ rollback_wait_patience | default(omit) }}"
    max_lag: "{{ rollback_max_lag | default(_rollback_max_lag) }}"
    min_free_percent: "{{ rollback_min_free_percent | default(omit) }}"
    update_broker: "{{ rollback_update_broker }}"
    in_place: "{{ rollback_in_place }}"
    write_probe: "{{ rollback_write_probe }}"
    mqtt_secret: "{{ rollback_mqtt_secret | default(omit) }}"
    rest_partition: "{{ rollback_rest_partition }}"
    unfinished_only: "{{ rollback_unfinished_only }}"
    signing_key_file: "{{ rollback_signing_key_file | default(omit) }}"
    receipt_dest: "{{ rollback_receipt_dest | default(omit) }}"
  register: rollback_rest
  when: rollback_offline.state == 'done'  # not after an unfinished upgrade was undone
