---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Sends invalid requests to each role and checks that nothing changes. The other settings are in .config/molecule/config.yml.
scenario:
  test_sequence: [cleanup, prepare, converge, verify, cleanup]
provisioner:
  playbooks: {prepare: prepare.yml}
