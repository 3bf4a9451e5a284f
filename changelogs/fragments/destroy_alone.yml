# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
security_fixes:
  - destroy - the network policy goes after the last pod, and no longer before it.
bugfixes:
  - >-
    destroy - refuses while another operation is at work on the cluster or a restore is not finished. To see another operation, its account needs
    ``get``, ``create`` and ``patch`` on leases; without them ``destroy`` warns and continues.
