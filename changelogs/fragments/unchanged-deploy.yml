---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - An unchanged ``deploy`` no longer starts its stability wait because a request to the API server timed out while all pods were Ready.
    The health check is repeated instead.
