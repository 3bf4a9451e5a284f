# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
history_namespace: robustmq
history_name: placement-center
history_profile: auto
history_format: screen
