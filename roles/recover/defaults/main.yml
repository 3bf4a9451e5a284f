# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
recover_namespace: robustmq
recover_name: placement-center
recover_profile: auto
recover_gather: false
