---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The users come first, so that an invalid user stops the run before the broker restarts.
- name: Store the declared MQTT users
  robustmq.placement_center.pc_mqtt_users:
    # make reference writes the remaining options of pc_mqtt_users.
    namespace: "{{ broker_namespace }}"
    name: "{{ broker_name }}"
    profile: "{{ broker_profile }}"
    step_timeout: "{{ broker_step_timeout | default(omit) }}"
    users: "{{ broker_users }}"
  register: broker_users_result
  when: broker_users not in [[], none]

- name: Manage the broker
  robustmq.placement_center.pc_broker:
    # make reference writes the remaining options of pc_broker.
    namespace: "{{ broker_namespace }}"
    name: "{{ broker_name }}"
    profile: "{{ broker_profile }}"
    adopt: "{{ broker_adopt | default(_broker_adopt) }}"
    agent_image: "{{ broker_agent_image | default(omit) }}"
    step_timeout: "{{ broker_step_timeout | default(omit) }}"
    in_place: "{{ broker_in_place }}"
    allow_unknown_version: "{{ broker_allow_unknown_version }}"
    action: "{{ broker_action }}"
    tls_secret: "{{ broker_tls_secret | default(omit) }}"
    service_type: "{{ broker_service_type | default(omit) }}"
    expose: "{{ broker_expose | default(_broker_expose) }}"
    resources: "{{ broker_resources | default(_broker_resources) }}"
    storage_size: "{{ broker_storage_size | default(omit) }}"
    message_retention: "{{ broker_message_retention | default(omit) }}"
    config: "{{ broker_config | default(_broker_config) }}"
    include_secrets: "{{ broker_include_secrets | default(_broker_include_secrets) }}"
    signing_key_file: "{{ broker_signing_key_file | default(omit) }}"
    discard_messages: "{{ broker_discard_messages | default(omit) }}"
    node_off: "{{ broker_node_off | default(omit) }}"
    receipt_dest: "{{ broker_receipt_dest | default(omit) }}"
  register: broker_result
