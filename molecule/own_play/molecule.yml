---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Check mode comes first, while the namespace and the StorageClass do not exist.
scenario:
  test_sequence: [cleanup, check, converge, idempotence, verify, cleanup]
  converge_sequence: [converge]  # without the shared preparation, which deploys a cluster
provisioner:
  playbooks: {cleanup: cleanup.yml}
  options:  # a StorageClass of its own, because scenarios share the test cluster
    extra-vars: pc_storage_class=molecule-own-play
