# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Show the health of a cluster on one screen
    description:
      - >-
        The role changes nothing. Colours follow Ansible's settings, such as C(ANSIBLE_NOCOLOR). The result is in the variable
        C(status_health).
    options:
      status_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      status_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      status_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      status_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader.
        type: int
      status_min_free_percent:
        description: >-
          Minimum free space on every volume, in percent. The default is 10 if the account may read node statistics. 0 turns the
          check off.
        type: raw
      status_measure_timeout:
        description: >-
          Seconds to keep polling if the only problem is a volume that the kubelet has not measured since its pod started. 0 checks
          once.
        type: raw
        default: 90
      status_content:
        description: >-
          When to compare the members' stored data. V(auto) compares it if equal raft indexes could hide missing data, V(full)
          always, and V(off) never.
        type: str
      status_checks:
        description: Your own health checks. Each has a JMESPath condition in C(that) and a message in C(says).
        type: list
        elements: dict
        default: []
      status_mqtt_secret:
        description: Secret with the keys C(username) and C(password) for the test messages. If empty, the broker's own credentials are used.
        type: str
        version_added: 0.3.0
      status_signing_key_file:
        description: File with the key that signed the backups. Needed if the key is not in the Secret C(NAME-backup-key).
        type: path
        version_added: 0.2.0
      status_backup_max_age:
        description: Warn if the newest usable backup is older than this many hours. 0 turns the warning off.
        type: raw
        version_added: 0.2.0
      status_proof_max_age:
        description: Warn if no restore test (C(drill)) passed within this many days. 0 turns the warning off.
        type: raw
        version_added: 0.2.0
      status_repository:
        description: >-
          The restic repository that backups should use. If it is set and all backups are VolumeSnapshots, the result has a warning.
          The repository is not contacted.
        type: str
        version_added: 0.3.0
      status_probe:
        description: >-
          Send MQTT test messages through a broker, and count the cluster as unhealthy if they do not flow. This creates a few
          topics.
        type: bool
        version_added: 0.3.0
      status_format:
        description: >-
          The output format. C(screen) prints a table, C(json) prints the result as JSON, and C(openmetrics) writes metrics to
          a file.
        type: str
        default: screen
      status_must_pass:
        description: Fail unless the cluster is healthy.
        type: bool
        default: false
      status_what_if:
        description: Nodes and zones for which to report the impact of an outage.
        type: list
        elements: str
        default: []
      status_metrics_dest:
        description: >-
          File, folder or Pushgateway URL that receives the metrics. If it is unset, the format C(openmetrics) writes a file below
          C($XDG_STATE_HOME), or else below C(~/.local/state).
        type: str
        default: ""
        version_added: 0.2.0
