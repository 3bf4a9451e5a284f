---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: StatefulSet and Services
codes:
  set_missing:
    meaning: |
      The StatefulSet does not exist or is being deleted. If its pods are still running, the message names them.

      *To confirm:* Run ``kubectl get statefulset``.
    hint: >-
      Check ``pc_name`` and ``pc_namespace``. If both are correct, run the ``deploy`` playbook to create the StatefulSet.
  no_members:
    meaning: |
      The StatefulSet is scaled to zero, and the cluster is not hibernating.
    hint: >-
      Run the ``deploy`` playbook to scale the StatefulSet back to its previous number of members.
  set_not_observed:
    meaning: |
      The StatefulSet controller has not yet processed the latest change to the StatefulSet.

      *To confirm:* Compare the StatefulSet's ``metadata.generation`` with its ``status.observedGeneration``.
    hint: >-
      Wait for the StatefulSet controller. If this persists, check that kube-controller-manager is running.
  revisions_differ:
    meaning: |
      Not all members run the StatefulSet's newest pod template. This is a warning in ``status``, but operations such as ``scale`` and ``expand`` do
      not start. A :doc:`backup <backup>` usually does, once a member runs the newest template. There are three cases:

      - The members run different revisions, because a rolling update is unfinished.
      - No member runs the newest template, because the StatefulSet's ``partition`` or its ``OnDelete`` strategy blocks the rollout. The next update
        rolls that template out to all members, regardless of who wrote it.
      - The image of a pod was changed directly, with ``kubectl set image pod``. When the pod is recreated, it gets the template's image, which may be
        older than the version that wrote its data. In this case, upgrade to the image that the pod runs.

      *To confirm:* Run ``kubectl get pods -L controller-revision-hash``.
    hint: >-
      If the rolling update is still running, wait for it. Otherwise finish it with the ``robustmq.placement_center.upgrade`` playbook, or undo it with the
      ``robustmq.placement_center.rollback`` playbook.
  named_missing:
    meaning: |
      A ConfigMap, Secret or ServiceAccount that a pod needs does not exist, so the pod cannot start. Members that are already running are not affected
      until they restart.

      *To confirm:* Run ``kubectl get`` with the kind and name from the message.
    hint: >-
      Recreate the missing ConfigMap or Secret. The ``deploy`` playbook recreates the members' ConfigMap. It also recreates the members' copy of the
      administrator's Secret, but only if the values in the original Secret have not changed.
  service_name_taken:
    meaning: |
      An unrelated Service has the name of one of the :doc:`member Services <architecture>`.
    hint: >-
      Rename or delete the existing Service that has the name of a member's Service. To deploy without a Service for each member instead, set
      ``pc_member_services`` to false.
  service_missing:
    meaning: |
      One of the cluster's Services does not exist. Existing connections keep working, so the members can look healthy. After a member restarts, it can
      no longer be found by its DNS name. The same applies if a member's DNS name does not resolve to its :doc:`own Service <architecture>`.

      *To confirm:* Run ``kubectl get services``.
    hint: >-
      Run the ``deploy`` playbook to recreate the Service.
  not_in_service:
    meaning: |
      A Service does not route to the right pods. There are three cases:

      - A member is Ready, but is not among the Service's endpoints.
      - The client Service or the headless Service routes to no member, for example after its selector was changed. Existing connections keep working,
        but new connections fail.
      - The client Service also routes to pods that are not members, such as pods from a copied manifest with the same labels. This case is only a
        warning.

      *To confirm:* Run ``kubectl get endpointslices``.
    hint: >-
      A pod is briefly missing from the Service's endpoints after it starts. If this persists, compare the Service's selector with the pod's labels.
  ip_family_unsupported:
    meaning: |
      The Kubernetes cluster gives its Services IPv6 addresses, but RobustMQ 0.4 listens only on IPv4. Nothing was written.
    hint: >-
      Use an IPv4 cluster, or a dual-stack cluster whose first address family is IPv4.
  policies_unenforced:
    meaning: |
      A test pod that is not a client has connected to a port without authentication, or the members' NetworkPolicy is missing. The network plugin
      enforces no NetworkPolicies, or another policy admits that pod. An ``ipBlock`` that includes the addresses of pods fails too (see :doc:`security`).

      ``deploy`` and ``broker`` fail. They only warn if they have started stopped members or a stopped broker.
    hint: >-
      Turn on the enforcement of NetworkPolicies, and make sure that no other policy admits all pods to the members or the broker.
  policy_untested:
    meaning: |
      It is not known whether the NetworkPolicy protects the ports without authentication (see :doc:`security`). For ``deploy`` and ``broker``, the test
      could not run, and the message says why. From ``status``, this is a warning that the current policies have not passed a test.
    hint: >-
      Run the ``deploy`` playbook, which tests the NetworkPolicy.
