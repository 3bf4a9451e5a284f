# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
scale_namespace: robustmq
scale_name: placement-center
scale_profile: auto
scale_force: false
scale_gather: false
