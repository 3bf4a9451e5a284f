# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
config_namespace: robustmq
config_name: placement-center
config_profile: auto
config_values: {}
config_log_level: ""
config_admin_secret: ""
config_versioned: true
config_cluster_domain: cluster.local
config_force: false
