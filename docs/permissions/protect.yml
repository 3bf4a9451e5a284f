# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Beside deploy.yml: deploy with pc_protect, and destroy after it. The name is NAME.NAMESPACE.placement-center.robustmq.io: put yours in.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: placement-center-protect
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [placement-center.robustmq.placement-center.robustmq.io]
    verbs: [get, create, patch, delete]
