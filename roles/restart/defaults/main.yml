# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
restart_namespace: robustmq
restart_name: placement-center
restart_profile: auto
restart_write_probe: true
