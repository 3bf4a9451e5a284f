# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
expand_namespace: robustmq
expand_name: placement-center
expand_profile: auto
expand_restart: true
expand_measure: true
