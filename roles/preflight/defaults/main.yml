# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
preflight_namespace: robustmq
preflight_name: placement-center
preflight_profile: auto
preflight_cluster_domain: cluster.local
preflight_adopt: false
preflight_force: false
