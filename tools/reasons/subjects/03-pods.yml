---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Pods
codes:
  pod_missing:
    meaning: |
      A member has no pod.

      *To confirm:* Run ``kubectl get pods``, and read the events in ``kubectl describe statefulset NAME``.
    hint: >-
      Check the StatefulSet's events. During an ordered start, a pod is created only after the previous pod is Ready.
  pod_cannot_be_created:
    meaning: |
      The API server rejects a member's pod, or a helper pod that the operation needs. The message quotes the error. A playbook also reports this code
      before it stops a member, if a dry run shows that the new pod would be rejected.

      *To confirm:* Read the events in ``kubectl describe statefulset NAME``.
    hint: >-
      Fix what prevents the pod from being created. This is often a ResourceQuota or an admission policy.
  pod_unschedulable:
    meaning: |
      A member's pod cannot be scheduled on any node. The message quotes the scheduler and, if there is one, the node autoscaler. While an autoscaler is
      adding a node, the playbooks treat the pod as starting instead of unschedulable. For a running member that could not be scheduled again, see
      ``nowhere_to_go``.

      *To confirm:* Run ``kubectl describe pod POD``.
    hint: >-
      Free up node capacity, add a node, or relax the constraint that the scheduler reports. If the member's volume is in a zone, add the node in that zone,
      or let a node autoscaler add it. Use the ``robustmq.placement_center.replace_member`` playbook only if the volume was a local disk of a node that is
      gone.
  pod_image:
    meaning: |
      The node cannot pull the member's image.

      *To confirm:* Run ``kubectl describe pod POD``.
    hint: >-
      Correct the image name or the image pull secret.
  pod_config:
    meaning: |
      The kubelet cannot create or run the member's container as it is configured. Or the readiness probe gets HTTP 404 from a running server: correct the
      path in ``pc_probes``, and check that the image's tag is the server's real version.

      *To confirm:* Run ``kubectl describe pod POD``.
    hint: >-
      Check the pod's events. Often a ConfigMap or Secret that the pod needs is missing.
  pod_crashing:
    meaning: |
      The member's container keeps exiting (CrashLoopBackOff). The message has the last exit code. It also has the end of the log, if your account may
      read logs.

      *To confirm:* Run ``kubectl logs POD --previous``.
    hint: >-
      Before you change anything, read the crashed container's log to find out why it exits. If the container was OOMKilled, raise the memory limit in
      ``pc_resources``. If the configuration is wrong, correct ``pc_config`` or ``pc_env``. Apply the change with ``robustmq.placement_center.upgrade`` or
      ``robustmq.placement_center.deploy``. Both playbooks update the members that are down first, and work without a quorum. If only this member crashes
      and its data is damaged, give it a new volume with the ``robustmq.placement_center.replace_member`` playbook.
  pod_terminating:
    meaning: |
      The member's pod is being deleted.
    hint: >-
      Wait for the pod to be deleted. If it stays in Terminating, check its node.
  pod_not_ready:
    meaning: |
      The member's pod exists but is not Ready.

      *To confirm:* Run ``kubectl describe pod POD``.
    hint: >-
      To find out why the pod is not Ready, see the other problems that are reported for this member.
  not_started:
    meaning: |
      The server container is not running, so the member's health could not be queried.
    hint: >-
      To find out why the container is not running, see the problem that is reported for the member's pod.
  undersized:
    meaning: |
      A warning: a memory limit or a volume is :doc:`too small <sizing>`, or the members have :doc:`too few timer queues <limits>`.
    hint: >-
      Raise the memory limit in ``pc_resources`` or ``pc_broker_resources``, or the volume size in ``pc_storage_size`` or ``pc_broker_storage_size``. Timer
      queues are set in ``pc_config``. The warning has the line to add.
  restarted:
    meaning: |
      Warning. A member's container exited and was restarted within the last ten minutes.

      *To confirm:* Run ``kubectl logs POD --previous``.
    hint: >-
      Read the previous container's log to find out why it exited.
  duty_failed:
    meaning: |
      Warning. A duty of the agent in a member's or the broker's pod has failed or hangs, or the agent does not answer. The server keeps running without that
      protection. The warning blocks no playbook.

      *To confirm:* Run ``kubectl logs POD``, where each of the agent's lines starts with its duty's name.
    hint: >-
      Correct the cause that the warning or the pod's log names. Most duties then resume by themselves. If the warning stays, restart the members with
      ``robustmq.placement_center.restart``. For the broker, set ``pc_broker_action`` to restart and run ``robustmq.placement_center.broker``, which
      disconnects all MQTT clients.
  foreign_pod:
    meaning: |
      A pod belongs to the StatefulSet, but its ordinal is outside the StatefulSet's current range.
    hint: >-
      An extra pod usually means that the StatefulSet is still scaling down. Wait for that pod to be deleted.
