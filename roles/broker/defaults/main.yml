# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
broker_namespace: robustmq
broker_name: placement-center
broker_profile: auto
broker_allow_unknown_version: false
broker_action: deploy
broker_users: []
