---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Restart the managed broker with the probes that let it recover by itself
  robustmq.placement_center.pc_broker:
    namespace: "{{ statefulset_namespace }}"
    name: "{{ statefulset_name }}"
    action: add_probes
  register: statefulset_broker
