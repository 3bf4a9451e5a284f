# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
rollback_namespace: robustmq
rollback_name: placement-center
rollback_profile: auto
rollback_write_probe: true
rollback_rest_partition: 0
rollback_revision: ""
rollback_unfinished_only: false
rollback_evidence: true
rollback_evidence_dest: ""
