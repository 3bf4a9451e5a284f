---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - >-
    Every broker gets a startup probe when a playbook next starts the broker. Its liveness probe
    could kill a server that was still replaying its write-ahead files.
