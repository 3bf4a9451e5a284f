---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the StorageClass
  hosts: localhost
  gather_facts: false
  roles:
    - role: robustmq.placement_center.storage
      vars:
        storage_class: fast
