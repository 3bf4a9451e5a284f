---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - The default restic and rclone images now start with ``docker.io/``, because CRI-O 1.34 (OpenShift 4.21) rejects ambiguous short names.
    The images are the same. An admission policy that matches image names must allow the full names.
