---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
security_fixes:
  - Kubeconfigs - a kubeconfig in base64 in ``pc_kubeconfig`` or ``KUBECONFIG`` was printed as a file name. If a log shows one, replace its credentials.
  - Kubeconfigs - a server address without a scheme no longer gets credentials over plain HTTP. A certificate authority together with
    ``insecure-skip-tls-verify`` is rejected, as in kubectl.
  - schedule - the accounts for backups and drills get only the permissions that their work needs, and ``fence.yml`` lists both accounts. Run ``schedule`` again
    to reduce the existing Roles.
bugfixes:
  - schedule - the Jobs opt out of a service mesh's sidecar, which kept them running until their deadline.
  - schedule - a failed Job expires after the next run, so ``KubeJobFailed`` stops firing.
minor_changes:
  - schedule - supports ``--diff``. The default Pushgateway is v1.11.3.
