---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
security_fixes:
  - >-
    Backups - a signing key file that is encrypted by ansible-vault is refused, and a PEM file is one key. The public first line of either was a key.
