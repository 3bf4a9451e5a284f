---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# These tasks read neither the users nor the broker's settings, so a repair works without the vault file.
- name: Mark the result of the MQTT users as skipped
  ansible.builtin.set_fact:
    broker_users_result: {changed: false, skipped: true}

- name: Manage the broker
  robustmq.placement_center.pc_broker:
    namespace: "{{ broker_namespace }}"
    name: "{{ broker_name }}"
    profile: "{{ broker_profile }}"
    adopt: "{{ broker_adopt | default(_broker_adopt) }}"
    step_timeout: "{{ broker_step_timeout | default(omit) }}"
    action: "{{ broker_action }}"
    allow_unknown_version: "{{ broker_allow_unknown_version }}"
    agent_image: "{{ broker_agent_image | default(omit) }}"
    discard_messages: "{{ broker_discard_messages | default(omit) }}"
    receipt_dest: "{{ broker_receipt_dest | default(omit) }}"
    node_off: "{{ broker_node_off | default(omit) }}"
  register: broker_result
