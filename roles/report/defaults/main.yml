# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
report_namespace: robustmq
report_name: placement-center
report_profile: auto
report_receipts: []
report_files: []
report_backups: true
report_dest: ""
