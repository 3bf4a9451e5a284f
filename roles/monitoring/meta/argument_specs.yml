# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    version_added: 0.2.0
    short_description: Set up Prometheus alerts, scraping and a Grafana dashboard
    description:
      - >-
        Creates objects for the Prometheus Operator, or plain files. No member restarts. The result is in the variable C(monitoring_plan).
    options:
      monitoring_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      monitoring_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      monitoring_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      monitoring_http_clients:
        description: NetworkPolicy peers that may scrape the members. Empty means the Prometheus pods in the namespace C(monitoring).
        type: list
        elements: dict
        default: []
      monitoring_signing_key_file:
        description: File with the key that signed the backups. Needed if the key is not in the Secret C(NAME-backup-key).
        type: path
      monitoring_backup_max_age:
        description: Age of the last successful backup at which an alert fires, in hours. C(0) omits the alert.
        type: raw
      monitoring_proof_max_age:
        description: >-
          Age of the last successful restore test at which an alert fires, in days. C(0) omits the alert. If unset, the limit is
          8 days, and applies once a restore test is scheduled or has passed.
        type: raw
      monitoring_enabled:
        description: Whether the cluster is monitored. C(false) removes the monitoring objects and files.
        type: bool
        default: true
      monitoring_dest:
        description: >-
          Directory for C(rules.yml), C(scrape.yml) and C(dashboard.json). If set, these files replace the Prometheus Operator's
          objects and the dashboard's ConfigMap.
        type: path
      monitoring_runbook_url:
        description: >-
          Address at which you serve the manual's page of alerts. Each alert then links to its section in the annotation C(runbook_url).
        type: str
      monitoring_selector_labels:
        description: >-
          Labels by which Prometheus selects the rule and the PodMonitors. If unset, the role keeps the current labels, and adds
          those that the cluster's Prometheus requires.
        type: dict
        version_added: 0.3.0
