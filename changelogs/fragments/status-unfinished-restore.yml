# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - status - reports ``restore_unfinished`` first when a killed restore has left the cluster unhealthy. It used to advise ``deploy``,
    which then failed.
  - deploy - the final health check now uses ``pc_max_lag``.
  - restore, recover - an image that is older than the data no longer comes with advice that only works for ``upgrade``.
