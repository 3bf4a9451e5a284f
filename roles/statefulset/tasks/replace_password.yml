---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Replace the publicly known password of the MQTT user admin
  robustmq.placement_center.pc_broker:
    namespace: "{{ statefulset_namespace }}"
    name: "{{ statefulset_name }}"
    action: replace_password
  register: statefulset_password
