# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
drill_namespace: robustmq
drill_name: placement-center
drill_profile: auto
drill_repository: ""
drill_secret: ""
drill_mover_resources: {}
drill_scratch: ""
