---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
security_fixes:
  - monitoring - a Kubernetes token that ended in a line break was printed in an error, and its start was stored in the job artifact. If a ``monitoring`` run
    has failed with ``Invalid header value``, replace that token.
  - monitoring - the objects are now written as the same user that planned them. Before, the writes ignored a kubeconfig's impersonation, and could prefer
    the kubeconfig's token to ``K8S_AUTH_API_KEY``.
bugfixes:
  - monitoring - accepts the same kubeconfig files and annotations as the other playbooks, and reports a failed write with a documented reason code.
minor_changes:
  - pc_monitoring - the new option ``apply`` also writes the planned objects.
