# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
monitoring_namespace: robustmq
monitoring_name: placement-center
monitoring_profile: auto
monitoring_http_clients: []
monitoring_enabled: true
