---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The options for pc_apply. The deploy playbook also passes them to the preflight role.
statefulset_options:
  # make reference writes the remaining options of pc_apply.statefulset.
  image: "{{ statefulset_image | default(omit) }}"
  storage_class: "{{ statefulset_storage_class }}"
  storage_size: "{{ statefulset_storage_size | default(omit) }}"
  probes: "{{ statefulset_probes | default(omit) }}"
  reclaim_policy: "{{ statefulset_reclaim_policy | default(omit) }}"
  resources: "{{ statefulset_resources | default(_statefulset_resources) }}"
  env: "{{ statefulset_env }}"
  admin_secret: "{{ statefulset_admin_secret }}"
  config_versioned: "{{ statefulset_config_versioned }}"
  user: "{{ statefulset_user | default(_statefulset_user) }}"
  grace_period: "{{ statefulset_grace_period | default(omit) }}"
  pre_stop: "{{ statefulset_pre_stop | default(_statefulset_pre_stop) }}"
  spread: "{{ statefulset_spread | default(omit) }}"
  node_selector: "{{ statefulset_node_selector }}"
  tolerations: "{{ statefulset_tolerations }}"
  priority_class: "{{ statefulset_priority_class }}"
  pull_secrets: "{{ statefulset_pull_secrets }}"
  member_services: "{{ statefulset_member_services | default(_statefulset_member_services) }}"
  network_policy: "{{ statefulset_network_policy }}"
  clients: "{{ statefulset_clients | default(_statefulset_clients) }}"
  http_clients: "{{ statefulset_http_clients }}"
  api_server_cidrs: "{{ statefulset_api_server_cidrs | default(omit) }}"
  log_hold: "{{ statefulset_log_hold | default(_statefulset_log_hold) }}"
  messages_on_broker: "{{ statefulset_messages_on_broker | default(_statefulset_messages_on_broker) }}"
  guard_claims: "{{ statefulset_guard_claims }}"
  discard_messages: "{{ statefulset_discard_messages | default(omit) }}"
  disruption_budget: "{{ statefulset_disruption_budget }}"
  annotations: "{{ statefulset_annotations }}"
