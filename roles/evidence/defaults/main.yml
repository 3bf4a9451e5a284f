# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
evidence_namespace: robustmq
evidence_name: placement-center
evidence_profile: auto
evidence_dest: ""
evidence_client: ""
