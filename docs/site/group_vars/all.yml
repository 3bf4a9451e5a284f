# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
pc_namespace: mqtt
pc_image: ghcr.io/robustmq/robustmq:v0.4.11

# An existing StorageClass. Without the second line, the role storage creates the StorageClass.
pc_storage_class: standard
pc_storage_class_managed: false

pc_broker_tls_secret: device-tls  # a Secret of the type kubernetes.io/tls in pc_namespace
pc_broker_users:
  - name: door
    password: "{{ vault_door_password }}"
