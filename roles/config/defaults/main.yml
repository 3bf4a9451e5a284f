---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
config_namespace: robustmq
config_name: placement-center
config_profile: auto
config_cluster_domain: cluster.local
config_values: {}
config_log_level: ""
config_versioned: true
config_admin_secret: ""
config_force: false
