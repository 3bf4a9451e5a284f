# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# An admission policy that limits the listed accounts' writes to the listed namespaces.
# Without it, the cluster-wide permissions in the other files cover every team's volumes and snapshots.
# Edit two lists in your copy: "accounts" has your accounts, and "allowed" has the cluster's namespace and the
# drill's namespace. Then apply the copy as a cluster administrator.
# The playbook schedule creates such a policy for its own accounts. `make reference` generates this file.
---
apiVersion: v1
kind: List
items:
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata:
      name: placement-center-fence
    spec:
      failurePolicy: Fail
      matchConstraints:
        resourceRules:
          - apiGroups:
              - "*"
            apiVersions:
              - "*"
            operations:
              - "*"
            resources:
              - "*/*"
      matchConditions:
        - name: accounts
          expression: request.userInfo.username in ['system:serviceaccount:robustmq:operator']
      variables:
        - name: allowed
          expression: "['robustmq', 'robustmq-drill']"
        - name: versions
          expression: "[oldObject, object].filter(each, each != null)"
        - name: affected
          expression: >-
            request.resource.resource == 'persistentvolumes' ? variables.versions.map(each, each.?spec.?claimRef.?namespace.orValue('(none)'))
            : request.resource.resource == 'volumesnapshotcontents' ? variables.versions.map(each, each.?spec.?volumeSnapshotRef.?namespace.orValue('(none)'))
            : request.resource.resource == 'namespaces' ? [request.name] : has(request.namespace) && request.namespace != '' ?
            [request.namespace] : []
      validations:
        - expression: variables.affected.all(each, each in variables.allowed || each.matches('-b-[0-9]{8}-[0-9]{6}-[0-9a-f]{4}-drill$'))
          messageExpression: "'this account may write only to its own namespaces, and this write affects ' + variables.affected.join(', ')"
        - expression: >-
            request.resource.resource != 'nodes' || !has(request.subResource) || request.subResource != 'proxy' || object.path
            in ['/stats/summary', '/configz']
          message: this account may ask a kubelet only for its statistics and its configuration
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata:
      name: placement-center-fence
    spec:
      policyName: placement-center-fence
      validationActions: [Deny]
