---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
security_fixes:
  - Backups - a comment in a key file no longer signs new backups. Backups that were signed with a comment still verify, with the warning
    ``signing_key_legacy``. Take a new backup, and remove the comment once you no longer need the older ones.
minor_changes:
  - pc_stage - ``min_free_percent`` defaults to 0, which skips the check. The first release used 10.
  - Playbooks, roles and modules accept durations such as ``90s`` and ``5m``, sizes such as ``20 Gi`` and ``20GiB``, ``10%``, and choices in any case, such
    as ``v0.4``, ``Tuned`` and ``INFO``. An ambiguous size such as ``20GB`` is rejected with both meanings. The new filter ``canonical`` converts such values.
  - The collection needs a kubernetes.core that is older than 7.0.0.
bugfixes:
  - Playbooks - ``PC_REPLICAS``, ``pc-image`` and a name with an invisible character are rejected with ``variable_unknown``. They were ignored.
  - Playbooks - a number with a leading zero that YAML reads as octal, such as ``01000``, is rejected with both meanings.
  - Playbooks and modules - a value that is nested more than 100 levels deep is rejected by name.
  - deploy - a ``v0_4`` cluster of the first release can be deployed again by an account that may not read Secrets.
  - Backups - a byte order mark, UTF-16 or an umlaut in a comment no longer changes the signing key. Backups that an earlier release signed with such a
    file, or with a short key in the Secret, verify with a warning.
  - report - a receipt file with a byte order mark is read, and a page with many receipts is no longer rendered once for each receipt that does not fit.
  - upgrade, rollback - an account that may not read the PodDisruptionBudget is no longer told that evictions stay blocked.
  - The documented ``pip install`` command includes jmespath, openshift-client and drawsvg.
