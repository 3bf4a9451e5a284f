# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
hibernate_namespace: robustmq
hibernate_name: placement-center
hibernate_profile: auto
hibernate_backup: true
