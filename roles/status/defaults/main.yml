# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
status_namespace: robustmq
status_name: placement-center
status_profile: auto
status_measure_timeout: 90
status_checks: []
status_format: screen
status_must_pass: false
status_what_if: []
status_metrics_dest: ""
