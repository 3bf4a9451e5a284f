# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - >-
    Every playbook and module now logs in through the collection ``kubernetes.core`` and the Python package ``kubernetes``. Before, only ``monitoring`` and
    credential plugins needed them. If you installed this collection with ``--no-deps``, or run a clone with only ``ansible-core``, run
    ``ansible-galaxy collection install kubernetes.core`` and ``pip install kubernetes``. Otherwise the first task fails with ``missing_library``.
security_fixes:
  - >-
    Certificates and keys that the Kubernetes client writes to temporary files for a credential plugin are deleted right after the login. Before, they
    remained until the task ended, and for good if the task was killed.
