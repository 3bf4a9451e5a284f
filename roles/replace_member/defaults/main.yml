# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
replace_member_namespace: robustmq
replace_member_name: placement-center
replace_member_profile: auto
replace_member_gather: false
replace_member_discard: ""
