# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    Roles read the ``pc_`` variables, including ``pc_kubeconfig`` and ``pc_context``, where the role's own variable or your ``module_defaults`` set no value.
    If a play runs a role on another cluster or with other settings than its ``pc_`` variables describe, set the role's own variables there.
minor_changes:
  - The manual has a complete ``site.yml``, on the page "Use the roles in your own play".
bugfixes:
  - storage, config - the summary no longer advises connecting brokers before any member exists.
