---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Deployment
introduction: |
  ``deploy`` checks most of these conditions before it changes anything. See :doc:`deploy`.
codes:
  namespace_terminating:
    meaning: |
      The cluster's namespace is being deleted.

      *To confirm:* Run ``kubectl get namespace NAMESPACE``.
    hint: >-
      If the namespace contained a cluster that you want back, run the ``recover`` playbook. Otherwise wait until the namespace is deleted, or set
      ``pc_namespace`` to another namespace. If the cluster was deployed with ``pc_guard_claims``, waiting does not help: a finalizer on the PVCs keeps the
      namespace in Terminating until you run ``recover``.
  domain_differs:
    meaning: |
      The members' DNS names would end in a different domain than this Kubernetes cluster uses. The members would not find each other, and each would
      bootstrap a separate cluster.

      *To confirm:* See the ``search`` line in ``/etc/resolv.conf`` of any pod.
    hint: >-
      Set ``pc_cluster_domain`` to the domain that the message names. If that domain is ``cluster.local``, you can unset the variable.
  kubernetes_too_old:
    meaning: |
      Deletion protection (``pc_protect``), scheduled backups and scheduled restore tests need ValidatingAdmissionPolicy in
      ``admissionregistration.k8s.io/v1``, and the API server does not offer it.

      *To confirm:* Run ``kubectl api-resources --api-group=admissionregistration.k8s.io``.
    hint: >-
      Upgrade Kubernetes to 1.30 or later, or deploy without deletion protection: ``pc_protect=false``. Instead of CronJobs, use AWX or cron.
  driver_missing:
    meaning: |
      The StorageClass needs a CSI driver that is not installed, so its volumes would never be provisioned.

      *To confirm:* Run ``kubectl get csidrivers``.
    hint: >-
      Install the CSI driver, or set another ``pc_storage_provisioner``. If that provisioner is not a CSI driver, also set ``pc_storage_require_driver`` to
      false. To use an existing StorageClass instead, name it in ``pc_storage_class`` and set ``pc_storage_class_managed`` to false.
  class_differs:
    meaning: |
      A StorageClass with this name exists, and its immutable fields differ from the requested settings.

      *To confirm:* Run ``kubectl get storageclass CLASS -o yaml``.
    hint: >-
      Choose another name with ``pc_storage_class``. Or set ``pc_storage_class_managed=false`` to use the existing StorageClass as it is.
  class_missing:
    meaning: |
      The StorageClass does not exist, and this run does not create it. Without it, PVCs cannot be provisioned or expanded.

      *To confirm:* Run ``kubectl get storageclass``.
    hint: >-
      Set ``pc_storage_class`` to an existing StorageClass, or set ``pc_storage_class_managed`` to true so that a deployment creates the missing one. If the
      cluster's PVCs already use the StorageClass, recreate it with its original settings.
  config_missing:
    meaning: |
      The members' ConfigMap does not exist or was created for a different server profile. This run does not write the ConfigMap, for example because it
      runs the ``statefulset`` role without the ``config`` role.

      *To confirm:* Run ``kubectl get configmap``.
    hint: >-
      Run the config role, which creates the members' ConfigMap, before the statefulset role. Set ``statefulset_image`` in the play's variables, where both
      roles can read it.
  quota_exceeded:
    meaning: |
      The new pods, PVCs or other objects would exceed a ResourceQuota of the namespace. ``expand``, ``scale`` and ``restore`` check this too.

      *To confirm:* Run ``kubectl describe resourcequota``.
    hint: >-
      Raise the ResourceQuota, or request fewer resources.
  node_too_small:
    meaning: |
      A member requests more resources than the largest schedulable node can allocate. The collection found no autoscaler, such as Karpenter, that
      creates nodes to fit a pod.

      *To confirm:* See ``allocatable`` in ``kubectl get nodes -o yaml``.
    hint: >-
      Lower the requests in ``pc_resources``, or add a larger node.
  image_unnamed:
    meaning: |
      ``pc_image`` is not set, and the default image may be the wrong one. There are two cases:

      - PVCs exist without a StatefulSet, as after ``destroy``. Their data was written by a different image than the default, or the PVCs' annotations
        do not show which image wrote it. An older server may be unable to read data from a newer one.
      - An image update has reached only some members, for example after a canary (the upgrade of only the first member). This run would change other
        settings in the pod template, and rolling those out would also finish the image update.

      *To confirm:* See the annotation ``placement-center.robustmq.io/data`` in ``kubectl get pvc -o yaml``.
    hint: >-
      Set ``pc_image`` to the image that wrote the PVCs' data. If an image update is unfinished, set it to the image that all members should run. To start
      again without the data, first run ``robustmq.placement_center.destroy`` with ``pc_destroy_claims`` set to true.
  members_orphaned:
    meaning: |
      The cluster's pods are running without a StatefulSet, as after ``kubectl delete statefulset --cascade=orphan``. ``deploy`` takes over such pods
      only if the new StatefulSet has the same pod template. Here the template differs, so Kubernetes would restart all members with no check other than
      pod readiness. The message lists what the pods run and which fields differ.

      *To confirm:* Run ``kubectl get statefulset,pods -o wide``.
    hint: >-
      Deploy with the image and settings that the running pods have, so that the new StatefulSet adopts the pods. Make your changes in a later run.
      Alternatively, remove the pods with ``robustmq.placement_center.destroy``, which keeps the PVCs, and deploy again.
  claim_taken:
    meaning: |
      A PVC with a member's name already exists with a different size or StorageClass. If the existing PVCs have different sizes, the requested size is
      compared with the smallest of them.

      *To confirm:* Run ``kubectl get pvc``.
    hint: >-
      To keep the data, set ``pc_storage_size`` and ``pc_storage_class`` to the values that the message recommends. If you no longer need the data, delete
      the PVC.
  replicas_changed:
    meaning: |
      ``pc_replicas``, or the replica count of a StatefulSet that was scaled by hand, differs from the cluster's number of members. If the StatefulSet
      is gone, that number comes from the remaining PVCs or pods. Members must join and leave raft one at a time, which only ``scale`` does.
      ``rollback`` reports this code if the StatefulSet revision that it would return to was written for a different number of members.

      *To confirm:* Run ``kubectl get statefulset,pvc``.
    hint: >-
      Set ``pc_replicas`` to the cluster's number of members. If the StatefulSet was scaled by hand, scale it back to that number. To add or remove members,
      use ``robustmq.placement_center.scale``.
  claim_template_changed:
    meaning: |
      The requested volume size or StorageClass differs from the StatefulSet's volumeClaimTemplate, which is immutable. The code is also reported if the
      StatefulSet does not have exactly one volumeClaimTemplate with the expected name. ``deploy`` does not support such a StatefulSet. ``scale`` and
      ``replace_member`` do not support several volumeClaimTemplates either.

      *To confirm:* See ``spec.volumeClaimTemplates`` in ``kubectl get statefulset NAME -o yaml``.
    hint: >-
      Set ``pc_storage_size`` and ``pc_storage_class`` to the current values. To enlarge the volumes, run the ``expand`` playbook. Volumes cannot shrink.
  set_foreign:
    meaning: |
      The StatefulSet was not created by this collection. The message lists what adopting it would add and change. See :doc:`deploy`.

      *To confirm:* Run ``kubectl get statefulset NAME -o yaml --show-managed-fields``.
    hint: >-
      To let this collection manage the existing StatefulSet, run the ``deploy`` playbook with ``pc_adopt=true``. That restarts no pod. The other playbooks
      also work on a StatefulSet that has not been adopted.
  set_controlled:
    meaning: |
      The StatefulSet is managed by a controller, such as a Kubernetes operator: it has an ownerReference with ``controller: true``. That controller
      would undo the playbook's changes, so nothing was changed. Helm and Argo CD labels do not cause this code.

      *To confirm:* See ``metadata.ownerReferences`` in ``kubectl get statefulset NAME -o yaml``.
    hint: >-
      Make your change in the resource that owns the StatefulSet. To manage the StatefulSet with this collection instead, stop that resource's controller
      and remove the StatefulSet's ownerReference.
  set_immutable:
    meaning: |
      The deployment would change an immutable field of the StatefulSet, or would change the members' raft IDs. The message names the difference.
    hint: >-
      Keep the current value, or deploy a new cluster under another name. To take over a StatefulSet that another tool created and keep its pod template,
      set ``pc_adopt`` to true.
  agent_outdated:
    meaning: |
      Warning. A member or the broker runs the :doc:`agent <architecture>` of an earlier release of this collection, and lacks the later fixes. A rollback or
      a restore can also bring an earlier agent back.

      *To confirm:* In the pod's init container ``agent``, the variable ``AGENT_RELEASE`` is missing or names an earlier release.
    hint: >-
      Run the ``deploy`` playbook with the variables that the cluster has now. It restarts the members one at a time, if all are Ready and updates are not
      paused. Check mode shows the plan.
  layout_outdated:
    meaning: |
      An earlier release of this collection deployed the cluster, or created the backup from which it was restored, and ``deploy`` has not
      :doc:`converted <labels>` the cluster yet. ``upgrade`` fails if it would change the pod template. From other playbooks, this is a warning.

      *To confirm:* The StatefulSet has no annotation ``placement-center.robustmq.io/layout``.
    hint: >-
      Run the ``deploy`` playbook with the variables that the cluster has now, which converts the cluster. On RobustMQ 0.4, that restarts the members one
      at a time. Check mode shows the plan.
  template_changed:
    meaning: |
      The pod template would change, and this run cannot restart the members safely. There are three cases:

      - The StatefulSet is scaled down. Scale it back up first, with the command in the message.
      - An admission policy or webhook changes the template on every write, so Kubernetes would restart all members. Run ``deploy``, which applies the
        change to one member at a time.
      - Your own task calls the module ``pc_apply`` without the option ``stage``. Set ``stage: true`` to defer the change of the pod template. Then
        roll the template out with ``pc_stage`` and ``pc_partition_step``, as the playbooks do.

      *To confirm:* Run the playbook with ``--check --diff``.
    hint: >-
      If the StatefulSet is scaled down, scale it back up first. Then run the ``deploy`` playbook with all of the cluster's variables, which restarts the
      members one at a time.
  bootstrap_unfinished:
    meaning: |
      A first deployment starts the members one at a time, and has not started all of them. It is still running, or it failed or was killed.

      *To confirm:* The StatefulSet has the annotation ``placement-center.robustmq.io/bootstrap``, whose value is the final number of members.
    hint: >-
      Run the ``deploy`` playbook again to start the remaining members.
  profile_differs:
    meaning: |
      ``pc_profile``, the StatefulSet's profile annotation and the container's command do not indicate the same server profile. The message lists each
      value. Profiles differ in ports, raft IDs and files (see :doc:`layouts`), so no member was queried and nothing was changed.

      ``deploy`` also reports this code if the data on the existing PVCs was written by an image of a different server profile. In that case, set
      ``pc_image`` to the image that wrote the data. The message names that image.

      *To confirm:* In ``kubectl get statefulset NAME -o yaml``, see the annotation ``placement-center.robustmq.io/profile`` and the container's
      command.
    hint: >-
      Unset ``pc_profile``, so that the profile (the RobustMQ release series) is detected from the StatefulSet. If the StatefulSet's annotation
      placement-center.robustmq.io/profile is wrong, remove the annotation.
    details: |
      To remove the annotation, run ``kubectl annotate statefulset NAME placement-center.robustmq.io/profile-``. The next ``deploy`` writes the
      annotation again without restarting a member.
  profile_unknown:
    meaning: |
      The StatefulSet's annotation ``placement-center.robustmq.io/profile`` names a profile that this release of the collection does not have.

      A first deployment also fails with this code if the server profile cannot be derived from the image name. In that case, set ``pc_profile``.
    hint: >-
      Use the release of this collection that wrote the StatefulSet's annotation placement-center.robustmq.io/profile, or remove the annotation.
    details: |
      To remove the annotation, run ``kubectl annotate statefulset NAME placement-center.robustmq.io/profile-``.
