---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Each request is a separate host, so that its variables do not affect the other requests.
- name: Define the invalid requests
  hosts: localhost
  gather_facts: false
  vars:
    requests:  # each has a name, the role to run, the expected reason code and the role's variables
      - {name: An even number of members, runs: statefulset, reason: replicas_even, statefulset_replicas: 4}
      - {name: A changed number of members, runs: statefulset, reason: replicas_changed, statefulset_replicas: 5}
      - {name: A name that is not a DNS label, runs: statefulset, reason: name_invalid, statefulset_name: Placement_Center}
      - {name: An image without a tag, runs: statefulset, reason: image_unpinned, statefulset_image: robustmq/placement-center}
      - {name: An unknown probe preset, runs: statefulset, reason: probes_invalid, statefulset_probes: fast}
      - {name: An invalid volume size, runs: statefulset, reason: size_invalid, statefulset_storage_size: much}
      - {name: A deployment with a size above that of the PVCs, runs: statefulset, reason: claim_template_changed, statefulset_storage_size: 2Gi}
      - {name: Members without their configuration, runs: statefulset, reason: config_missing, statefulset_name: other}
      - {name: A StorageClass with a missing driver, runs: storage, reason: driver_missing, storage_class: gone, storage_provisioner: csi.example.com}
      - {name: A parameter that the driver does not know, runs: storage, reason: class_parameter, storage_parameters: {type: gp3, iopz: '1'}}
      - {name: An existing StorageClass with other settings, runs: storage, reason: class_differs, storage_binding_mode: Immediate}
      - {name: A key that the server would ignore, runs: config, reason: config_unknown_key, config_values: {raft: {hartbeat_interval_ms: 1}}}
      - {name: A value of the wrong type, runs: config, reason: config_invalid, config_values: {raft: {heartbeat_interval_ms: soon}}}
      - {name: An update of a missing cluster, runs: upgrade, reason: set_missing, upgrade_name: absent, upgrade_image: robustmq/placement-center:0.4.0}
      - {name: A version that skips others, runs: upgrade, reason: version_skew, upgrade_image: robustmq/placement-center:9.9.9}
      - {name: An older version, runs: upgrade, reason: downgrade, upgrade_image: robustmq/placement-center:0.1.0}
      - {name: An image that does not exist, runs: upgrade, reason: image_unavailable, upgrade_image: robustmq/placement-center:0.4.9}
      - {name: An update that requires a recent backup, runs: upgrade, reason: backup_too_old,
         upgrade_image: robustmq/placement-center:0.4.0, upgrade_backup_max_age: 24}
      - {name: An update that requires a recent restore test, runs: upgrade, reason: proof_too_old,
         upgrade_image: robustmq/placement-center:0.4.0, upgrade_proof_max_age: 7}
      - {name: A revision that does not exist, runs: rollback, reason: revision_missing, rollback_revision: absent-123}
      - {name: A smaller volume, runs: expand, reason: claim_shrink, expand_size: 512Mi}
      - {name: A copy of a running member's files, runs: backup, reason: live_copy_refused,
         backup_method: restic, backup_source: live, backup_repository: /nowhere, backup_secret: absent}
      - {name: A repository whose Secret is missing, runs: backup, reason: mover_stuck,
         backup_method: restic, backup_repository: s3:http://127.0.0.1/x, backup_secret: absent}
      - {name: A restore of a missing backup, runs: restore, reason: backup_missing, restore_backup_id: absent}
      - {name: A restore test of a missing backup, runs: drill, reason: backup_missing, drill_backup_id: absent}
      - {name: A replacement of an unknown member, runs: replace_member, reason: ordinal_unknown,
         replace_member_ordinal: 7, replace_member_discard: placement-center-7}
      - {name: A replacement confirmed with another member's name, runs: replace_member, reason: not_confirmed,
         replace_member_ordinal: 2, replace_member_discard: placement-center-1}
      - {name: A restart of an unknown member, runs: restart, reason: ordinal_unknown, restart_ordinal: 7}
      - {name: A node that does not exist, runs: drain, reason: node_missing, drain_nodes: [absent]}
      - {name: A deletion confirmed with the wrong name, runs: destroy, reason: not_confirmed, destroy_confirm: placement}
    every_request:
      groups: requests
      ansible_connection: local
      ansible_python_interpreter: "{{ ansible_playbook_python }}"
      scenario_namespace: "{{ scenario_namespace }}"
      # Use the deployed StorageClass and size, so that each request differs from the cluster in one setting only.
      storage_class: ssd-xfs
      storage_parameters: {type: gp3, csi.storage.k8s.io/fstype: xfs}
      statefulset_storage_class: ssd-xfs
      statefulset_storage_size: 1Gi
      upgrade_evidence: false
  tasks:
    - name: Add one host for each request
      ansible.builtin.add_host: "{{ every_request | combine(item) }}"
      loop: "{{ requests }}"
      loop_control: {label: "{{ item.name }}"}

- name: Send each invalid request to its role
  hosts: requests
  serial: 1
  gather_facts: false
  vars:
    statefulset_namespace: "{{ scenario_namespace }}"
    config_namespace: "{{ scenario_namespace }}"
    upgrade_namespace: "{{ scenario_namespace }}"
    rollback_namespace: "{{ scenario_namespace }}"
    expand_namespace: "{{ scenario_namespace }}"
    backup_namespace: "{{ scenario_namespace }}"
    restore_namespace: "{{ scenario_namespace }}"
    drill_namespace: "{{ scenario_namespace }}"
    replace_member_namespace: "{{ scenario_namespace }}"
    restart_namespace: "{{ scenario_namespace }}"
    drain_namespace: "{{ scenario_namespace }}"
    destroy_namespace: "{{ scenario_namespace }}"
  tasks:
    - name: Run the request and check its reason code
      ansible.builtin.include_tasks: tasks/expect_failure.yml
