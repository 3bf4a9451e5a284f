# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
upgrade_namespace: robustmq
upgrade_name: placement-center
upgrade_image: ""
upgrade_profile: auto
upgrade_config: {}
upgrade_probes: ""
upgrade_on_failure: hold
upgrade_resources: {}
upgrade_log_level: ""
upgrade_env: {}
upgrade_force: false
upgrade_min_free_percent: 0
upgrade_canary: false
upgrade_order: auto
upgrade_in_place: true
upgrade_bring_image: true
upgrade_allow_downgrade: false
upgrade_allow_unknown_version: false
upgrade_write_probe: true
upgrade_rest_partition: 0
upgrade_evidence: true
upgrade_evidence_dest: ""
