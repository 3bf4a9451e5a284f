# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
drain_namespace: robustmq
drain_name: placement-center
drain_profile: auto
drain_write_probe: true
drain_cordon: false
