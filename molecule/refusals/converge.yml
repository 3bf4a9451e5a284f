---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Each request is a separate host, so that its variables do not affect the other requests.
- name: Define the invalid requests
  hosts: localhost
  gather_facts: false
  vars:
    requests:  # each has a name, the role to run, the expected reason code and the role's variables
      - {name: An even number of members, asked: statefulset, refused: replicas_even, statefulset_replicas: 4}
      - {name: Another number of members than there are, asked: statefulset, refused: replicas_changed, statefulset_replicas: 5}
      - {name: A name that is no label, asked: statefulset, refused: name_invalid, statefulset_name: Placement_Center}
      - {name: An image without a tag, asked: statefulset, refused: image_unpinned, statefulset_image: robustmq/placement-center}
      - {name: Probes that are none, asked: statefulset, refused: probes_invalid, statefulset_probes: fast}
      - {name: A size that is none, asked: statefulset, refused: size_invalid, statefulset_storage_size: much}
      - {name: "A larger volume than the claims have, in a deployment", asked: statefulset, refused: claim_template_changed, statefulset_storage_size: 2Gi}
      - {name: Members without their configuration, asked: statefulset, refused: config_missing, statefulset_name: other}
      - {name: A class of a driver that is not there, asked: storage, refused: driver_missing, storage_class: gone, storage_provisioner: csi.example.com}
      - {name: A parameter that the driver does not know, asked: storage, refused: class_parameter, storage_parameters: {type: gp3, iopz: '1'}}
      - {name: "A class that is there, with other values", asked: storage, refused: class_differs, storage_binding_mode: Immediate}
      - {name: A key that the server would ignore, asked: config, refused: config_unknown_key, config_values: {raft: {hartbeat_interval_ms: 1}}}
      - {name: A value of the wrong type, asked: config, refused: config_invalid, config_values: {raft: {heartbeat_interval_ms: soon}}}
      - {name: An update of a missing cluster, asked: upgrade, refused: set_missing, upgrade_name: nobody, upgrade_image: robustmq/placement-center:0.4.0}
      - {name: A version that skips others, asked: upgrade, refused: version_skew, upgrade_image: robustmq/placement-center:9.9.9}
      - {name: An older version, asked: upgrade, refused: downgrade, upgrade_image: robustmq/placement-center:0.1.0}
      - {name: An image that does not exist, asked: upgrade, refused: image_unavailable, upgrade_image: robustmq/placement-center:0.4.9}
      - {name: An update that demands a backup, asked: upgrade, refused: backup_too_old,
         upgrade_image: robustmq/placement-center:0.4.0, upgrade_backup_max_age: 24}
      - {name: An update that demands a proof, asked: upgrade, refused: proof_too_old, upgrade_image: robustmq/placement-center:0.4.0, upgrade_proof_max_age: 7}
      - {name: A revision that does not exist, asked: rollback, refused: revision_missing, rollback_revision: nobody-123}
      - {name: A smaller volume, asked: expand, refused: claim_shrink, expand_size: 512Mi}
      - {name: Files copied under a running member, asked: backup, refused: live_copy_refused,
         backup_method: restic, backup_source: live, backup_repository: /nowhere, backup_secret: nobody}
      - {name: A repository whose Secret is not there, asked: backup, refused: mover_stuck,
         backup_method: restic, backup_repository: s3:http://127.0.0.1/x, backup_secret: nobody}
      - {name: A restore of a missing backup, asked: restore, refused: backup_missing, restore_backup_id: nobody}
      - {name: A restore test of a missing backup, asked: drill, refused: backup_missing, drill_backup_id: nobody}
      - {name: A member that is not one, asked: replace_member, refused: ordinal_unknown, replace_member_ordinal: 7, replace_member_discard: placement-center-7}
      - {name: A member whose name was not typed, asked: replace_member, refused: not_confirmed,
         replace_member_ordinal: 2, replace_member_discard: placement-center-1}
      - {name: A restart of a member that is not one, asked: restart, refused: ordinal_unknown, restart_ordinal: 7}
      - {name: A node that does not exist, asked: drain, refused: node_missing, drain_nodes: [nobody]}
      - {name: A removal whose name was not typed, asked: destroy, refused: not_confirmed, destroy_confirm: placement}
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
      ansible.builtin.include_tasks: tasks/refused.yml
