---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - gather - try up to 24 rounds instead of 9. About 3% of runs ended with ``not_gathered`` only because of the random election results.
