---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# AWX objects for this collection. Import them with AWX's client: `awx import -f yaml < assets.yml`.
# Every import overwrites changes that were made to these objects in AWX, so make your changes here, under "Your settings".
# An import keeps what this file does not define: the credential, the notification template, and the schedules of schedules.yml.
shared:  # YAML anchors for the rest of the file; the client ignores this key
  # Your settings:
  organization: &organization {name: Default, type: organization}
  image: &image registry.example.com/robustmq/placement-center-ee:build-1
  source: &source https://git.example.com/placement_center.git  # your copy of this repository; AWX must reach it
  revision: &revision main  # the commit or tag from which the image's collection was built; replace main, because a branch moves
  cluster: &cluster |  # the variables of the inventory host localhost, which stands for your first cluster (see automation.rst)
    pc_namespace: robustmq
    pc_name: placement-center
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  variables: &variables |  # variables for all hosts; an empty string means unset
    pc_backup_secret: ""
    pc_backup_service_account: ""
    pc_drill_namespace: ""
    pc_evidence_dest: ""
    pc_report_dest: ""
  # The notification template to use when a status, backup or drill job fails. Create it first (see automation.rst), then swap these two lines.
  notifications: &notifications []
  # notifications: &notifications [{organization: *organization, name: placement-center failures, type: notification_template}]
  # The type of the credential "placement-center cluster". For several Kubernetes clusters, swap these two lines (see automation.rst).
  credential_type: &credential_type {name: OpenShift or Kubernetes API Bearer Token, kind: kubernetes, type: credential_type}
  # credential_type: &credential_type {name: placement-center kubeconfig, kind: cloud, type: credential_type}

  # You do not need to change anything below this line.
  environment: &environment {name: placement-center, type: execution_environment}
  project: &project {organization: *organization, name: placement-center, type: project}
  inventory: &inventory {organization: *organization, name: placement-center, type: inventory}
  workflow: &workflow {organization: *organization, name: placement-center upgrade with canary and drill, type: workflow_job_template}
  credential: &credential {organization: *organization, name: placement-center cluster, credential_type: *credential_type, type: credential}
  jobs:
    backup: &backup {organization: *organization, name: placement-center backup, type: job_template}
    canary: &first_member {organization: *organization, name: placement-center upgrade of the first member, type: job_template}
    deploy: &deploy {organization: *organization, name: placement-center deploy, type: job_template}
    destroy: &destroy {organization: *organization, name: placement-center destroy, type: job_template}
    drain: &drain {organization: *organization, name: placement-center drain, type: job_template}
    drill: &drill {organization: *organization, name: placement-center drill, type: job_template}
    evidence: &evidence {organization: *organization, name: placement-center evidence, type: job_template}
    expand: &expand {organization: *organization, name: placement-center expand, type: job_template}
    history: &history {organization: *organization, name: placement-center history, type: job_template}
    monitoring: &monitoring {organization: *organization, name: placement-center monitoring, type: job_template}
    pause: &pause {organization: *organization, name: placement-center pause, type: job_template}
    replace_member: &replace_member {organization: *organization, name: placement-center replace member, type: job_template}
    report: &report {organization: *organization, name: placement-center report, type: job_template}
    restart: &restart {organization: *organization, name: placement-center restart, type: job_template}
    restore: &restore {organization: *organization, name: placement-center restore, type: job_template}
    rollback: &rollback {organization: *organization, name: placement-center rollback, type: job_template}
    scale: &scale {organization: *organization, name: placement-center scale, type: job_template}
    schedule: &schedule {organization: *organization, name: placement-center schedule, type: job_template}
    broker: &broker {organization: *organization, name: placement-center broker, type: job_template}
    gather: &gather {organization: *organization, name: placement-center gather, type: job_template}
    hibernate: &hibernate {organization: *organization, name: placement-center hibernate, type: job_template}
    wake: &wake {organization: *organization, name: placement-center wake, type: job_template}
    fence: &fence {organization: *organization, name: placement-center fence, type: job_template}
    recover: &recover {organization: *organization, name: placement-center recover, type: job_template}
    status: &status {organization: *organization, name: placement-center status, type: job_template}
    upgrade: &upgrade {organization: *organization, name: placement-center upgrade, type: job_template}
  nodes:
    status: &status_node {workflow_job_template: *workflow, identifier: status, type: workflow_job_template_node}
    backup: &backup_node {workflow_job_template: *workflow, identifier: backup, type: workflow_job_template_node}
    canary: &canary {workflow_job_template: *workflow, identifier: canary, type: workflow_job_template_node}
    approval: &approval {workflow_job_template: *workflow, identifier: approval, type: workflow_job_template_node}
    upgrade: &upgrade_node {workflow_job_template: *workflow, identifier: upgrade, type: workflow_job_template_node}
    drill: &drill_node {workflow_job_template: *workflow, identifier: drill, type: workflow_job_template_node}
    evidence: &evidence_node {workflow_job_template: *workflow, identifier: evidence, type: workflow_job_template_node}
    rollback: &rollback_node {workflow_job_template: *workflow, identifier: rollback, type: workflow_job_template_node}
  # Each question's name ends with its variable, because messages name variables and AWX's form does not show them.
  # No question has a default, not even an empty one. AWX would pass it as an extra variable, which overrides the inventory.
  text: &text {type: text, required: false, min: 0, max: 253, choices: []}
  required_text: &required_text {type: text, required: true, min: 1, max: 253, choices: []}
  number: &number {type: integer, required: false, min: 0, max: 86400, choices: []}  # AWX's form compares an empty answer with min as 0
  choice: &choice {type: multiplechoice, required: false, min: null, max: null}
  flag: &flag {<<: *choice, choices: ["false", "true"]}
  questions:
    - &hosts
      <<: *text
      variable: pc_hosts
      question_name: Hosts (pc_hosts)
      question_description: The inventory hosts or groups whose clusters the job is for. Needed if the inventory describes several clusters.
      max: 4096
    - &scheduled_hosts {<<: *hosts, question_description: The inventory hosts or groups whose clusters the job is for. Empty means localhost.}
    - &namespace
      <<: *text
      variable: pc_namespace
      question_name: Namespace (pc_namespace)
      max: 63
      question_description: Only for a cluster that is not in the inventory.
    - &name {<<: *namespace, variable: pc_name, question_name: StatefulSet name (pc_name), max: 52}
    - &profile
      <<: *choice
      variable: pc_profile
      question_name: Server profile (pc_profile)
      question_description: auto reads the profile from the cluster, or from the image on a first deployment. The default is auto.
      choices: [auto, contract, v0_1, v0_4]
    - &new_image {<<: *text, variable: pc_image, question_name: Image (pc_image), question_description: With a tag or digest. Empty keeps the current image.}
    - &order
      <<: *choice
      variable: pc_order
      question_name: Restart order (pc_order)
      question_description: leader_last restarts the followers first. auto selects the order with the shorter expected write delay. The default is auto.
      choices: [auto, ordinal, leader_last]
    - &max_write_gap
      <<: *number
      variable: pc_max_write_gap_ms
      question_name: Maximum write delay (ms) (pc_max_write_gap_ms)
      question_description: Stop before the next member if a write has waited longer than this. 0 means no limit. The default is 0.
    - &gather_leaders
      <<: *flag
      variable: pc_gather
      question_name: Move all raft leaders to one member (pc_gather)
      question_description: Only if no member could join or leave otherwise. The default is false.
    - &confirm
      <<: *text
      variable: pc_confirm
      question_name: Confirm the cluster's name (pc_confirm)
      question_description: Needed only if the plan asks for it.
    - &update_broker
      <<: *flag
      variable: pc_update_broker
      question_name: Give the broker the members' image too (pc_update_broker)
      question_description: That disconnects all MQTT clients. The default is false.
    - &messages
      <<: *text
      variable: pc_discard_messages
      question_name: Pods whose messages may be lost (pc_discard_messages)
      question_description: Needed only after the error messages_at_risk, which lists the pods.
    - &stable
      <<: *number
      variable: pc_stable_seconds
      question_name: Stable time (seconds) (pc_stable_seconds)
      question_description: How long the cluster must stay healthy before the next step. The default is 10.
    - &timeout
      <<: *number
      variable: pc_step_timeout
      question_name: Step timeout (seconds) (pc_step_timeout)
      question_description: How long one step may run without progress. The default is 900.
    - &backup_max_age
      <<: *number
      variable: pc_backup_max_age
      question_name: Maximum backup age (hours) (pc_backup_max_age)
      question_description: Do not start if the newest backup is older. 0 requires no backup. The default is 0.
    - &repository
      <<: *text
      variable: pc_backup_repository
      question_name: restic repository (pc_backup_repository)
      question_description: A repository URL, or pvc:PVC_NAME/folder. Leave it empty for snapshot backups.
    - &method
      <<: *choice
      variable: pc_backup_method
      question_name: Backup method (pc_backup_method)
      question_description: Empty keeps the automatic choice, which is restic if a repository is set.
      choices: [snapshot, restic]
    - &force
      <<: *flag
      variable: pc_force
      question_name: Take over fields (pc_force)
      question_description: Overwrite fields that another field manager, such as Helm, has set. The default is false.
    - &unknown_version
      <<: *flag
      variable: pc_allow_unknown_version
      question_name: Allow an unknown version (pc_allow_unknown_version)
      question_description: Accept an image without a known version or a passed trial. The default is false.
    - &small_backup
      <<: *flag
      variable: pc_allow_small
      question_name: Allow a small backup (pc_allow_small)
      question_description: Accept a backup that is less than half the size of the newest verified backup. The default is false.
    - &adopt
      <<: *flag
      variable: pc_adopt
      question_name: Adopt (pc_adopt)
      question_description: Take over a StatefulSet that this collection did not create. The default is false.
    - &downgrade {<<: *flag, variable: pc_allow_downgrade, question_name: Allow a downgrade (pc_allow_downgrade), question_description: The default is false.}
    - &status_format
      <<: *choice
      variable: pc_status_format
      question_name: Format (pc_status_format)
      question_description: openmetrics writes to pc_metrics_dest from the inventory. The default is screen.
      choices: [screen, json, openmetrics]
    - &status_probe
      <<: *flag
      variable: pc_status_probe
      question_name: Send MQTT test messages (pc_status_probe)
      question_description: The cluster is unhealthy if the messages do not flow. The default is false.
    - &write_probe
      <<: *flag
      variable: pc_write_probe
      question_name: Send test writes and messages (pc_write_probe)
      question_description: false continues even if MQTT messages do not flow. The default is true.
    - &broker_size
      <<: *text
      variable: pc_broker_storage_size
      question_name: Size of the broker's volume (pc_broker_storage_size)
      question_description: Such as 40Gi. The volume never shrinks.
    - &in_place
      <<: *flag
      variable: pc_in_place
      question_name: Keep the pods where possible (pc_in_place)
      question_description: Applies if only the image changes, or only CPU and memory. The default is true.
    - &bring_image
      <<: *flag
      variable: pc_bring_image
      question_name: Pull the image first (pc_bring_image)
      question_description: false lets each member pull the image when it restarts. The default is true.
  # The schedules name no host. They must keep running when the inventory gets more hosts.
  scheduled_variables: &scheduled_variables "pc_hosts: localhost"
  template: &template
    description: ""
    job_type: run
    inventory: *inventory
    project: *project
    execution_environment: *environment
    extra_vars: ""
    allow_simultaneous: false
    ask_job_type_on_launch: true  # the job type "check" shows the plan and changes nothing
    ask_diff_mode_on_launch: true
    survey_enabled: true
    related: &related {credentials: [*credential]}
  survey: &survey {name: "", description: ""}
  node: &node {extra_data: {}, all_parents_must_converge: false}

execution_environments:
  - {name: placement-center, description: Built from execution-environment.yml., image: *image, organization: *organization, natural_key: *environment}
credential_types:
  - name: placement-center signing key
    description: The key that signs backup manifests, if you do not want to store it in a Kubernetes Secret.
    kind: cloud
    inputs:
      fields: [{id: signing_key, label: Signing key, type: string, secret: true, multiline: true}]
      required: [signing_key]
    injectors:
      file: {template.signing_key: "{{ signing_key }}"}
      extra_vars: {pc_backup_signing_key_file: "{{ tower.filename.signing_key }}"}
    natural_key: {name: placement-center signing key, kind: cloud, type: credential_type}
  - name: placement-center kubeconfig
    description: A kubeconfig with one context for each Kubernetes cluster. Each inventory host selects its context with pc_context.
    kind: cloud
    inputs:
      fields: [{id: kubeconfig, label: Kubeconfig, type: string, secret: true, multiline: true}]
      required: [kubeconfig]
    injectors:
      file: {template.kubeconfig: "{{ kubeconfig }}"}
      env: {K8S_AUTH_KUBECONFIG: "{{ tower.filename.kubeconfig }}"}
    natural_key: {name: placement-center kubeconfig, kind: cloud, type: credential_type}
projects:
  - name: placement-center
    description: The playbooks, with their roles and plugins.
    organization: *organization
    scm_type: git
    scm_url: *source
    scm_branch: *revision
    default_environment: *environment
    natural_key: *project
inventory:
  - name: placement-center
    description: One host for each cluster. Jobs connect only to the Kubernetes API server.
    organization: *organization
    variables: *variables
    related:
      hosts:
        - name: localhost
          enabled: true
          variables: *cluster
          natural_key: {inventory: *inventory, name: localhost, type: host}
    natural_key: *inventory
job_templates:
  - <<: *template
    name: placement-center status
    description: Checks the cluster's health. Changes nothing.
    playbook: playbooks/status.yml
    related:
      <<: *related
      notification_templates_error: *notifications
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - {<<: *flag, variable: pc_must_pass, question_name: Fail unless healthy (pc_must_pass), question_description: The default is false.}
          - <<: *text
            variable: pc_what_if
            question_name: Simulate an outage (pc_what_if)
            question_description: Nodes or zones for which to report the impact of an outage.
          - *status_format
          - *status_probe
    natural_key: *status
  - <<: *template
    name: placement-center fleet
    description: Checks many clusters at once and prints one table. Changes nothing.
    playbook: playbooks/fleet.yml
    extra_vars: "pc_hosts: all"
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - {<<: *hosts, question_description: The inventory hosts or groups to check. Empty checks all hosts.}
          - {<<: *flag, variable: pc_must_pass, question_name: Fail unless all are healthy (pc_must_pass), question_description: The default is false.}
          - *status_format
          - *status_probe
    natural_key: {organization: *organization, name: placement-center fleet, type: job_template}
  - <<: *template
    name: placement-center deploy
    description: Creates the StorageClass, the configuration and the members, then checks the cluster's health.
    playbook: playbooks/deploy.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *text
            variable: pc_image
            question_name: Image (pc_image)
            question_description: With a tag or digest. Empty keeps the current image; a new cluster gets the default image.
          - <<: *number
            variable: pc_replicas
            question_name: Members (pc_replicas)
            question_description: Empty keeps the current number; a new cluster gets 3.
            max: 7
          - {<<: *text, variable: pc_storage_class, question_name: StorageClass (pc_storage_class), question_description: Empty selects it for you.}
          - <<: *flag
            variable: pc_storage_class_managed
            question_name: Create the StorageClass (pc_storage_class_managed)
            question_description: Choose false to use an existing StorageClass. The default is true.
          - <<: *text
            variable: pc_storage_size
            question_name: Size of each volume (pc_storage_size)
            question_description: Empty keeps the size; a new cluster gets 20Gi.
          - <<: *text
            variable: pc_probes
            question_name: Probes (pc_probes)
            question_description: raft, tcp, basic, tuned, update or quick. Empty selects the default.
          - <<: *flag
            variable: pc_guard_claims
            question_name: Protect the PVCs (pc_guard_claims)
            question_description: A deleted PVC stays in Terminating until a playbook releases it. The default is false.
          - *adopt
          - *timeout
          - *messages
          - *force
          - *unknown_version
          - <<: *flag
            variable: pc_log_hold
            question_name: Keep the raft log for an absent member (pc_log_hold)
            question_description: A change restarts the members one at a time. Empty keeps the current setting.
          - <<: *flag
            variable: pc_member_services
            question_name: One Service for each member (pc_member_services)
            question_description: A change restarts the members one at a time. Empty keeps the current setting.
          - <<: *flag
            variable: pc_messages_on_broker
            question_name: Store new topics only on the broker (pc_messages_on_broker)
            question_description: A change restarts the members one at a time. Empty keeps the current setting.
          - <<: *choice
            variable: pc_spread
            question_name: If the members cannot be spread over nodes (pc_spread)
            question_description: auto keeps the current setting. The default is auto.
            choices: [auto, ScheduleAnyway, DoNotSchedule]
          - *stable
          - *downgrade
    natural_key: *deploy
  - <<: *template
    name: placement-center upgrade
    description: Updates one member at a time, with a health check after each. Relaunch it to resume.
    playbook: playbooks/upgrade.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - *new_image
          - {<<: *flag, variable: pc_canary, question_name: Stop after the first member (pc_canary), question_description: The default is false.}
          - *order
          - <<: *choice
            variable: pc_on_failure
            question_name: When a step fails (pc_on_failure)
            question_description: hold stops the update. rollback undoes it. The default is hold.
            choices: [hold, rollback]
          - *max_write_gap
          - *backup_max_age
          - <<: *number
            variable: pc_proof_max_age
            question_name: Maximum restore test age (days) (pc_proof_max_age)
            question_description: Do not start if the newest restore test (drill) is older. 0 requires no test. The default is 0.
          - *downgrade
          - *stable
          - *timeout
          - *unknown_version
          - *force
          - *write_probe
          - *bring_image
          - *in_place
          - *update_broker
          - *confirm
    natural_key: *upgrade
  - <<: *template
    name: placement-center upgrade of the first member
    description: Updates only the first member (the canary). The upgrade job template updates the others.
    playbook: playbooks/upgrade.yml
    extra_vars: "pc_canary: true"
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - *new_image
          - *order
          - *max_write_gap
          - *backup_max_age
          - *stable
          - *timeout
          - *unknown_version
          - *force
          - *downgrade
          - *write_probe
          - *bring_image
    natural_key: *first_member
  - <<: *template
    name: placement-center rollback
    description: Returns the members to the revision that they ran before the last update.
    playbook: playbooks/rollback.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *text
            variable: pc_revision
            question_name: Revision (pc_revision)
            question_description: A name from the history job. Empty means the revision before the last update.
          - <<: *flag
            variable: pc_unfinished_only
            question_name: Only an unfinished update (pc_unfinished_only)
            question_description: Do not roll back an update that has completed. The default is false.
          - *stable
          - *timeout
          - *write_probe
          - *update_broker
          - *confirm
    natural_key: *rollback
  - <<: *template
    name: placement-center restart
    description: Restarts the members unchanged, one at a time, with a health check after each.
    playbook: playbooks/restart.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *number
            variable: pc_ordinal
            question_name: Member (pc_ordinal)
            question_description: The member's ordinal. Empty restarts all members.
            max: 8
          - *stable
          - *timeout
          - *write_probe
    natural_key: *restart
  - <<: *template
    name: placement-center drain
    description: Moves members off nodes before node maintenance.
    playbook: playbooks/drain.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - {<<: *required_text, variable: pc_node, question_name: Node (pc_node), question_description: "One or more node names, separated by commas."}
          - <<: *flag
            variable: pc_cordon
            question_name: Cordon the nodes first (pc_cordon)
            question_description: The nodes stay cordoned afterwards. The default is false.
          - *stable
          - *timeout
          - *write_probe
    natural_key: *drain
  - <<: *template
    name: placement-center scale
    description: Adds or removes members, one at a time.
    playbook: playbooks/scale.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - {<<: *number, variable: pc_replicas, question_name: Members (pc_replicas), question_description: An odd number., required: true, min: 1, max: 7}
          - *gather_leaders
          - *stable
          - *timeout
          - *confirm
          - *messages
          - *force
    natural_key: *scale
  - <<: *template
    name: placement-center gather
    description: Moves the leadership of all raft groups to one member.
    playbook: playbooks/gather.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - *confirm
          - *stable
          - *timeout
          - *messages
    natural_key: *gather
  - <<: *template
    name: placement-center broker
    description: Creates, updates, restarts or removes the MQTT broker. A restart disconnects all clients.
    playbook: playbooks/broker.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - <<: *choice
            variable: pc_broker_action
            question_name: Action (pc_broker_action)
            question_description: >-
              replace_password replaces the server's published MQTT password. move_topics deletes the topics on the members whose messages may be lost.
              add_probes restarts the broker only if it lacks its probes. The default is deploy.
            choices: [deploy, restart, replace_password, remove, move_topics, add_probes]
          - &tls_secret
            <<: *text
            variable: pc_broker_tls_secret
            question_name: TLS Secret (pc_broker_tls_secret)
            question_description: Empty keeps the current certificate.
          - *messages
          - *timeout
          - *profile
          - *broker_size
          - {<<: *adopt, question_description: Take over and restart a broker that this collection did not create. The default is false.}
          - *unknown_version
          - &node_off
            <<: *text
            variable: pc_node_off
            question_name: Powered-off node (pc_node_off)
            question_description: The name of the server's dead node. Enter it only if you are sure that the node is powered off.
    natural_key: *broker
  - <<: *template
    name: placement-center hibernate
    description: Backs up the cluster, then stops all members.
    playbook: playbooks/hibernate.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - {<<: *flag, variable: pc_backup_first, question_name: Back up first (pc_backup_first), question_description: The default is true.}
          - {<<: *flag, variable: pc_move, question_name: Move to another Kubernetes cluster (pc_move), question_description: The default is false.}
          - *method
          - *repository
          - *stable
          - *timeout
          - *small_backup
    natural_key: *hibernate
  - <<: *template
    name: placement-center wake
    description: Starts a hibernated cluster.
    playbook: playbooks/wake.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - *stable
          - *timeout
          - *confirm
    natural_key: *wake
  - <<: *template
    name: placement-center fence
    description: Stops one member and keeps it stopped, or lets it start again.
    playbook: playbooks/fence.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - {<<: *number, variable: pc_ordinal, question_name: Member (pc_ordinal), question_description: The member's ordinal., required: true, max: 8}
          - <<: *flag
            variable: pc_fence
            question_name: Keep the member stopped (pc_fence)
            question_description: false lets the member start again. The default is true.
          - *stable
          - *timeout
          - *messages
    natural_key: *fence
  - <<: *template
    name: placement-center recover
    description: Reports which volumes and backups survive. With the cluster's name as confirmation, recovers the cluster from them.
    playbook: playbooks/recover.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - *confirm
          - <<: *text
            variable: pc_lost
            question_name: Damaged volumes (pc_lost)
            question_description: The ordinals of the members whose volumes are unusable, separated by commas.
          - <<: *text
            variable: pc_volumes
            question_name: Kept volumes to return to (pc_volumes)
            question_description: Their names separated by commas.
            max: 4096
          - <<: *number
            variable: pc_survivor
            question_name: Member to recover from (pc_survivor)
            question_description: The member's ordinal. Empty selects the newest data.
            max: 8
          - <<: *text
            variable: pc_storage_size
            question_name: Size of each volume (pc_storage_size)
            question_description: Needed if the volumes are full or the StatefulSet is gone.
          - <<: *text
            variable: pc_image
            question_name: Image (pc_image)
            question_description: The image that the cluster last ran. Needed if the StatefulSet is gone.
          - *gather_leaders
          - *stable
          - *timeout
          - {<<: *text, variable: pc_storage_class, question_name: StorageClass (pc_storage_class), question_description: Needed if the StatefulSet is gone.}
          - <<: *number
            variable: pc_replicas
            question_name: Members (pc_replicas)
            question_description: Needed only if the number cannot be read from what survives.
            max: 7
          - *messages
          - *force
          - *unknown_version
          - *adopt
          - *downgrade
    natural_key: *recover
  - <<: *template
    name: placement-center pause
    description: Pauses updates after their current step, or lets them continue.
    playbook: playbooks/pause.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - {<<: *flag, variable: pc_paused, question_name: Pause updates (pc_paused), question_description: false lets updates continue. The default is true.}
    natural_key: *pause
  - <<: *template
    name: placement-center schedule
    description: Applies the CronJobs that pc_schedules lists in the inventory.
    playbook: playbooks/schedule.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
    natural_key: *schedule
  - <<: *template
    name: placement-center history
    description: Lists the revisions, and the revision that each member runs.
    playbook: playbooks/history.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *choice
            variable: pc_history_format
            question_name: Format (pc_history_format)
            question_description: The default is screen.
            choices: [screen, json]
    natural_key: *history
  - <<: *template
    name: placement-center report
    description: Draws past operations as an HTML page and a picture. Changes nothing in the cluster.
    playbook: playbooks/report.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *text
            variable: pc_receipts
            question_name: Operations (pc_receipts)
            question_description: Names such as update-1a2b3c, separated by commas. Empty draws all operations.
            max: 4096
    natural_key: *report
  - <<: *template
    name: placement-center monitoring
    description: Sets up Prometheus alerts, scraping and a Grafana dashboard.
    playbook: playbooks/monitoring.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *flag
            variable: pc_monitoring
            question_name: Monitor the cluster (pc_monitoring)
            question_description: false removes the monitoring objects. The default is true.
          - <<: *text
            variable: pc_monitoring_labels
            question_name: Labels that Prometheus selects (pc_monitoring_labels)
            question_description: "A dictionary, such as {release: prometheus}. Empty keeps the labels, and adds those that Prometheus requires."
            max: 4096
    natural_key: *monitoring
  - <<: *template
    name: placement-center expand
    description: Expands the PVCs while the members keep serving.
    playbook: playbooks/expand.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *text
            variable: pc_storage_size
            question_name: New size of each member's volume (pc_storage_size)
            question_description: Such as 40Gi. Leave it empty to expand only the broker's volume.
          - <<: *flag
            variable: pc_measure
            question_name: Verify the new size (pc_measure)
            question_description: Wait until the kubelet reports the new size. Applies only if the account may read node statistics. The default is true.
          - *timeout
          - <<: *flag
            variable: pc_expand_restart
            question_name: Restart if needed (pc_expand_restart)
            question_description: Restart a member whose file system cannot grow while it is mounted. The default is true.
          - *broker_size
          - *stable
    natural_key: *expand
  - <<: *template
    name: placement-center backup
    description: Copies the members' volumes and verifies the copies.
    playbook: playbooks/backup.yml
    extra_vars: *scheduled_variables
    related:
      <<: *related
      notification_templates_error: *notifications
      survey_spec:
        <<: *survey
        spec:
          - *scheduled_hosts
          - *namespace
          - *name
          - *profile
          - *method
          - <<: *choice
            variable: pc_backup_source
            question_name: Source for restic (pc_backup_source)
            question_description: snapshot copies from a VolumeSnapshot. cold stops one member during the copy. live needs grade C. The default is auto.
            choices: [auto, snapshot, cold, live]
          - *repository
          - <<: *number
            variable: pc_keep_last
            question_name: Keep last (pc_keep_last)
            question_description: How many of the newest backups to keep. If all three numbers are empty or 0, every backup is kept.
            max: 1000
          - {<<: *number, variable: pc_keep_daily, question_name: Keep daily (pc_keep_daily), question_description: A number of days., max: 1000}
          - {<<: *number, variable: pc_keep_weekly, question_name: Keep weekly (pc_keep_weekly), question_description: A number of weeks., max: 1000}
          - *timeout
          - *small_backup
          - <<: *number
            variable: pc_ordinal
            question_name: Member to copy (pc_ordinal)
            question_description: The member's ordinal. Empty selects a follower that has caught up.
            max: 8
          - <<: *flag
            variable: pc_backup_verify
            question_name: Verify the backup (pc_backup_verify)
            question_description: An unverified backup does not count as usable. The default is true.
          - <<: *flag
            variable: pc_grade_c
            question_name: Allow grade C (pc_grade_c)
            question_description: Let restic copy a running member's files, which can change during the copy. The default is false.
          - <<: *flag
            variable: pc_rotate_password
            question_name: Change the repository's password (pc_rotate_password)
            question_description: Switch to RESTIC_NEW_PASSWORD in the backup Secret, and take no backup. The default is false.
    natural_key: *backup
  - <<: *template
    name: placement-center kept backups and volumes
    description: Lists the backups and the kept volumes. Deletes those that you name and confirm.
    playbook: playbooks/backup.yml
    extra_vars: "pc_list_kept: true"
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *repository
          - <<: *text
            variable: pc_delete_kept
            question_name: Delete with their data (pc_delete_kept)
            question_description: Backup IDs and volume names, separated by commas.
            max: 4096
          - {<<: *confirm, question_description: Required to delete. Empty only shows the plan.}
    natural_key: {organization: *organization, name: placement-center kept backups and volumes, type: job_template}
  - <<: *template
    name: placement-center drill
    description: Tests a backup. Restores it in another namespace, verifies the copy, then deletes the copy.
    playbook: playbooks/drill.yml
    extra_vars: *scheduled_variables
    related:
      <<: *related
      notification_templates_error: *notifications
      survey_spec:
        <<: *survey
        spec:
          - *scheduled_hosts
          - *namespace
          - *name
          - *profile
          - {<<: *text, variable: pc_backup_id, question_name: Backup (pc_backup_id), question_description: "A backup ID, or latest. The default is latest."}
          - *repository
          - *stable
          - *timeout
          - <<: *text
            variable: pc_drill_next_image
            question_name: Next image (pc_drill_next_image)
            question_description: Also tests an upgrade to this image. Empty tests only the restore.
    natural_key: *drill
  - <<: *template
    name: placement-center restore
    description: Shows what a restore would lose. Restores only if you confirm the cluster's name and the backup ID.
    playbook: playbooks/restore.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *required_text
            variable: pc_backup_id
            question_name: Backup (pc_backup_id)
            question_description: A backup ID. Enter latest to see the plan for the newest backup.
          - <<: *text
            variable: pc_confirm
            question_name: Confirm the cluster's name (pc_confirm)
            question_description: Required to restore. Empty only shows the plan.
          - <<: *text
            variable: pc_confirm_backup
            question_name: Confirm the backup ID (pc_confirm_backup)
            question_description: Required to restore. Empty only shows the plan.
          - <<: *choice
            variable: pc_on_failure
            question_name: When a step fails (pc_on_failure)
            question_description: hold stops the restore. rollback undoes it. The default is hold.
            choices: [hold, rollback]
          - <<: *flag
            variable: pc_restore_rollback
            question_name: Undo the restore (pc_restore_rollback)
            question_description: Possible until the restore lets clients connect again. The default is false.
          - *repository
          - *stable
          - *timeout
          - <<: *text
            variable: pc_restore_storage_class
            question_name: Other StorageClass (pc_restore_storage_class)
            question_description: Empty keeps the class.
          - {<<: *tls_secret, question_description: Needed only to restore an unsigned backup's certificate under its own name.}
          - <<: *flag
            variable: pc_accept_unsigned
            question_name: Accept an unverified signature (pc_accept_unsigned)
            question_description: Only if the signing key is lost. The default is false.
          - <<: *flag
            variable: pc_restore_again
            question_name: Repeat the last restore (pc_restore_again)
            question_description: Allow the backup that the last restore used. The default is false.
          - <<: *flag
            variable: pc_restore_clone
            question_name: Restore into another Kubernetes cluster (pc_restore_clone)
            question_description: Accept a backup from another Kubernetes cluster that uses the same names. The default is false.
          - {<<: *small_backup, question_description: For the backup that pc_backup_after creates. The default is false.}
    natural_key: *restore
  - <<: *template
    name: placement-center replace member
    description: Gives a member a new volume after its volume was lost.
    playbook: playbooks/replace_member.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - {<<: *number, variable: pc_ordinal, question_name: Member (pc_ordinal), question_description: The member's ordinal., required: true, max: 8}
          - *node_off
          - <<: *text
            variable: pc_discard
            question_name: Pod whose volume to discard (pc_discard)
            question_description: The member's pod name. Required to replace a volume that does not appear to be lost.
          - *timeout
          - *gather_leaders
          - *confirm
          - *messages
          - <<: *choice
            variable: pc_fill
            question_name: How the new volume gets its data (pc_fill)
            question_description: join uses raft. seed copies a snapshot. files copies a running member's files. The default is auto.
            choices: [auto, join, seed, files]
          - <<: *number
            variable: pc_seed_from
            question_name: Member to copy (pc_seed_from)
            question_description: The member's ordinal. Empty selects a member whose data is complete.
            max: 8
          - *stable
    natural_key: *replace_member
  - <<: *template
    name: placement-center evidence
    description: Collects a support bundle with secrets redacted.
    playbook: playbooks/evidence.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - *profile
          - <<: *number
            variable: pc_evidence_tail
            question_name: Lines of each log (pc_evidence_tail)
            question_description: The default is 5000.
            max: 1000000
    natural_key: *evidence
  - <<: *template
    name: placement-center destroy
    description: Deletes the cluster. Keeps the PVCs unless you choose to delete them.
    playbook: playbooks/destroy.yml
    related:
      <<: *related
      survey_spec:
        <<: *survey
        spec:
          - *hosts
          - *namespace
          - *name
          - <<: *required_text
            variable: pc_confirm
            question_name: Confirm the cluster's name (pc_confirm)
            question_description: Required to delete the cluster.
          - {<<: *flag, variable: pc_destroy_claims, question_name: Also delete the PVCs (pc_destroy_claims), question_description: The default is false.}
          - {<<: *flag, variable: pc_purge, question_name: Also delete the volumes and Secrets (pc_purge), question_description: The default is false.}
    natural_key: *destroy
workflow_job_templates:
  - name: placement-center upgrade with canary and drill
    description: Checks health, backs up, updates one member, waits for approval, updates the rest and tests the backup. Rolls back an unfinished update.
    organization: *organization
    inventory: *inventory
    extra_vars: "pc_must_pass: true\npc_unfinished_only: true\n"  # for every job of the workflow; playbooks that do not use them ignore them
    allow_simultaneous: false
    survey_enabled: true
    related:
      survey_spec:
        <<: *survey
        spec: [*hosts, *namespace, *name, *profile,
               {<<: *required_text, variable: pc_image, question_name: Image (pc_image), question_description: With a tag or digest.},
               *order, *max_write_gap, *method, *repository, *stable, *timeout, *small_backup, *unknown_version, *force,
               *downgrade, *write_probe, *bring_image]
      workflow_nodes:
        - {<<: *node, identifier: status, unified_job_template: *status, related: {success_nodes: [*backup_node]}, natural_key: *status_node}
        - {<<: *node, identifier: backup, unified_job_template: *backup, related: {success_nodes: [*canary]}, natural_key: *backup_node}
        - <<: *node
          identifier: canary
          unified_job_template: *first_member
          related: {success_nodes: [*approval], failure_nodes: [*evidence_node]}
          natural_key: *canary
        - <<: *node
          identifier: approval
          related:
            create_approval_template: {name: "The first member is updated. Continue?", description: The others still run the old version., timeout: 86400}
            success_nodes: [*upgrade_node]
            failure_nodes: [*evidence_node]
          natural_key: *approval
        - <<: *node
          identifier: upgrade
          unified_job_template: *upgrade
          related: {success_nodes: [*drill_node], failure_nodes: [*evidence_node]}
          natural_key: *upgrade_node
        - {<<: *node, identifier: drill, unified_job_template: *drill, natural_key: *drill_node}
        - {<<: *node, identifier: evidence, unified_job_template: *evidence, related: {always_nodes: [*rollback_node]}, natural_key: *evidence_node}
        - {<<: *node, identifier: rollback, unified_job_template: *rollback, natural_key: *rollback_node}
    natural_key: *workflow
