# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
fence_namespace: robustmq
fence_name: placement-center
fence_profile: auto
fence_fenced: true
