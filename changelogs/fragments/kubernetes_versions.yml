---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - deploy - warns if Kubernetes is older than 1.29, the oldest tested version.
bugfixes:
  - deploy - ``pc_protect`` on a server without ValidatingAdmissionPolicy (before Kubernetes 1.30) now fails with ``kubernetes_too_old`` before the
    first write. It used to fail after the members were deployed.
  - upgrade, rollback, scale, wake - an upgrade of the control plane from Kubernetes 1.33 to 1.34 is no longer taken for a change of the pod template
    (``foreign_change``).
