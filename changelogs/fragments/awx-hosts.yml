---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - AWX - an unanswered survey question no longer overrides the inventory. Before, a job for one host could change another cluster. Import
    ``assets.yml`` again to get this fix.
  - AWX - the ``fleet`` template checks the configured cluster and all other hosts.
  - AWX - ``docs/awx/awx_cli.py`` runs the import on Python versions on which the ``awx`` command crashes.
  - Operations block evictions through ``minAvailable`` if the PodDisruptionBudget uses that field, so that a manifest in Git stays valid.
  - deploy - ``pc_network_policy=false`` also deletes a NetworkPolicy ``NAME-monitoring`` that an earlier run left behind.
minor_changes:
  - AWX - every survey asks for ``pc_hosts``. Surveys also ask for ``pc_force``, ``pc_allow_unknown_version``, ``pc_allow_small``, ``pc_accept_unsigned`` and
    ``pc_monitoring_labels`` where they apply.
  - AWX - there is a credential type for a kubeconfig, and a job template that lists and deletes backups and kept volumes.
