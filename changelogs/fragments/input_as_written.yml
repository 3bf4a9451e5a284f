---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
security_fixes:
  - Backups - a comment in a key file no longer signs new backups. Backups that were signed with a comment still verify, with the warning
    ``signing_key_legacy``. Take a new backup, and remove the comment once you no longer need the older ones.
minor_changes:
  - The collection needs a kubernetes.core that is older than 7.0.0.
bugfixes:
  - Backups - a byte order mark, UTF-16 or an umlaut in a comment no longer changes the signing key. Backups that an earlier release signed with such a
    file, or with a short key in the Secret, verify with a warning.
  - report - a receipt file with a byte order mark is read, and a page with many receipts is no longer rendered once for each receipt that does not fit.
  - upgrade, rollback - an account that may not read the PodDisruptionBudget is no longer told that evictions stay blocked.
  - The documented ``pip install`` command includes jmespath, openshift-client and drawsvg.
