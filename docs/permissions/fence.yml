# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# An admission policy that limits the listed accounts' writes to the listed namespaces. A cluster administrator applies it.
# Some permissions in the other files are cluster-wide, so without this policy they cover every team's volumes and snapshots.
# Edit the two lists that are marked EDIT.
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
          - {apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"]}
      matchConditions:
        - name: who
          expression: >- # EDIT: your account, and the accounts that the schedule playbook creates
            request.userInfo.username in ['system:serviceaccount:robustmq:operator',
            'system:serviceaccount:robustmq:placement-center-schedule-backup',
            'system:serviceaccount:robustmq:placement-center-schedule-drill']
      variables:
        - name: allowed
          expression: "['robustmq', 'robustmq-drill']" # EDIT: the cluster's namespace and the drill's namespace
        - name: versions # the object before and after the write
          expression: "[oldObject, object].filter(each, each != null)"
        - name: touched # the affected namespaces; a volume belongs to its PVC's, a snapshot content to its VolumeSnapshot's
          expression: >-
            request.resource.resource == 'persistentvolumes'
            ? variables.versions.map(each, each.?spec.?claimRef.?namespace.orValue('nobody'))
            : request.resource.resource == 'volumesnapshotcontents'
            ? variables.versions.map(each, each.?spec.?volumeSnapshotRef.?namespace.orValue('nobody'))
            : request.resource.resource == 'namespaces' ? [request.name]
            : has(request.namespace) && request.namespace != '' ? [request.namespace] : []
      validations:
        - expression: >-
            variables.touched.all(each, each in variables.allowed
            || each.matches('-b-[0-9]{8}-[0-9]{6}-[0-9a-f]{4}-drill$'))
          messageExpression: "'this account writes to its own namespaces alone, and this is of ' + variables.touched.join(', ')"
        - expression: >-
            request.resource.resource != 'nodes' || !has(request.subResource) || request.subResource != 'proxy'
            || object.path in ['/stats/summary', '/configz']
          message: this account asks a kubelet for its statistics and its configuration alone
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata:
      name: placement-center-fence
    spec:
      policyName: placement-center-fence
      validationActions: [Deny]
