---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# This scenario deploys a cluster with the profile v0_4. The other settings are in .config/molecule/config.yml.
scenario:
  test_sequence: [cleanup, converge, idempotence, verify, cleanup]
