# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    ``make demo`` and ``make test`` list all problems of the machine before they build anything, and download Go and Rust if the machine's are
    missing or too old. ``make down`` restores the kernel settings.
bugfixes:
  - The test cluster starts on stock Debian 12, with systemd, cgroup v2, ``sudo`` and Docker.
