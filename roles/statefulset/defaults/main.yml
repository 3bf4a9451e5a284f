# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
statefulset_namespace: robustmq
statefulset_name: placement-center
statefulset_profile: auto
statefulset_storage_class: ssd
statefulset_env: {}
statefulset_admin_secret: ""
statefulset_config_versioned: true
statefulset_node_selector: {}
statefulset_tolerations: []
statefulset_priority_class: ""
statefulset_pull_secrets: []
statefulset_network_policy: true
statefulset_http_clients: []
statefulset_cluster_domain: cluster.local
statefulset_adopt: false
statefulset_force: false
statefulset_protect: false
statefulset_protect_users: []
statefulset_guard_claims: false
statefulset_stable_seconds: 10
statefulset_wait_timeout: 900
statefulset_min_free_percent: 0
statefulset_evidence: true
statefulset_evidence_dest: ""
statefulset_disruption_budget: true
statefulset_annotations: {}
