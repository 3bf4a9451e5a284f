---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The example in roles/statefulset/README.md, unchanged.
- name: Deploy placement-center with three roles
  hosts: localhost
  gather_facts: false
  vars:
    statefulset_image: ghcr.io/robustmq/robustmq:v0.4.11
  roles:
    - role: robustmq.placement_center.storage
    - role: robustmq.placement_center.config
    - role: robustmq.placement_center.statefulset
