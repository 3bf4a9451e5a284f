---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Restore tests
introduction: |
  The ``drill`` playbook tests a backup by restoring it into a temporary cluster.
codes:
  drill_failed:
    meaning: |
      The backup was restored, but the test cluster did not become healthy or does not match the backup manifest. The message gives the first problem.

      *To confirm:* Run ``drill`` again, and inspect the test members while it runs. Its progress lines name their namespace.
    hint: >-
      Rely on a different backup until you know why this restore test failed. Take a new backup and test that one.
  drill_impossible:
    meaning: |
      The raft membership in the backup lists a member by IP address, or with a different port than the profile uses. The restore test does not
      start, because its members might connect to the real member at that address.

      *To confirm:* See ``nodes`` of each raft group in the backup manifest.
    hint: >-
      Configure the members to address each other by DNS name. A restore test works only with a backup that was taken with that configuration. Until then,
      test a backup by restoring it in another Kubernetes cluster that has no network route to the production members.
  namespace_in_use:
    meaning: |
      The namespace of a restore test contains unrelated objects. There are two cases:

      - A temporary namespace from an earlier test contains an unrelated StatefulSet, so the playbook does not delete the namespace. The label
        ``placement-center.robustmq.io/drill`` marks a namespace as temporary.
      - The namespace in ``pc_drill_namespace`` already contains an object with a name that the test needs.

      *To confirm:* Run ``kubectl get statefulset,configmap,service`` in that namespace.
    hint: >-
      If the restore test's temporary namespace contains unrelated workloads, move them out, because the test deletes that namespace. To keep the namespace
      instead, remove the restore test's labels from it. If another cluster's restore test is using the namespace, wait for that test to end. If an
      unrelated object has a name that the test needs, set ``pc_drill_namespace`` to another namespace. Then run the playbook again.
