---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Timeouts, locks and interrupted runs
introduction: |
  An operation that changes the cluster first takes a lock, the Lease ``NAME-operation``. :doc:`troubleshooting` shows how to continue a killed run.
codes:
  operation_running:
    meaning: |
      Another operation owns the cluster's Lease. The message names the operation, its user and its start time.

      *To confirm:* See ``holderIdentity`` in ``kubectl get lease NAME-operation -o yaml``.
    hint: >-
      Wait until the other operation has ended. To stop a rolling update before it restarts the next member, use ``robustmq.placement_center.pause``. If the
      other process was killed, its Lease expires within 15 seconds.
  lease_lost:
    meaning: |
      Another operation took the cluster's Lease, or this run could not renew the Lease in time. Since then, this run has only cleaned up.

      *To confirm:* See ``holderIdentity`` in ``kubectl get lease NAME-operation -o yaml``.
    hint: >-
      Wait until any other operation on this cluster has ended. Then run the playbook again; it resumes where it stopped.
  abandoned:
    meaning: |
      The ``ansible-playbook`` process ended while its operation was still running, for example because the job was cancelled or its host ran out of
      memory. The operation stopped at that point, and has only cleaned up since. A member that was restarting comes back by itself, and no further member
      is stopped.
    hint: >-
      Run the playbook again; it resumes from the cluster's current state.
  timeout:
    meaning: |
      A wait timed out. The message names what the playbook was waiting for, and the result contains the last observed state.
    hint: >-
      Check the object that the message names. To keep waiting, run the playbook again.
  step_timeout:
    meaning: |
      The operation made no progress for the time in ``pc_step_timeout``. It stopped at the step that it had reached.

      Progress means that the cluster reaches a state that this run has not seen before. A write to the Kubernetes API is not progress, and neither is a
      member that keeps restarting.
    hint: >-
      Run the ``status`` playbook, and fix what the operation was waiting for. Then repeat the operation; it resumes where it stopped. If the step is only
      slow, increase ``pc_step_timeout``.
  no_progress:
    meaning: |
      The operation kept writing to the Kubernetes API without making progress, because another controller or the server reverts its changes. The
      operation stopped at the step that it had reached.

      *To confirm:* Read the events of the StatefulSet and of the object that the progress lines keep naming.
      ``kubectl get statefulset NAME -o yaml --show-managed-fields`` shows which clients write to the StatefulSet.
    hint: >-
      Find out what reverts this operation's changes, such as a GitOps tool or an autoscaler. Then run the playbook again.
  changed_meanwhile:
    meaning: |
      An object or a member changed after the playbook had read it, so the planned step was no longer valid. Nothing was overwritten.

      *To confirm:* ``kubectl get KIND OBJECT -o yaml --show-managed-fields`` shows which client changed the object.
    hint: >-
      Run the playbook again, so that it starts from the cluster's current state.
  foreign_change:
    meaning: |
      Another user or tool changed the StatefulSet in one of these ways:

      - It changed the pod template during an update, scaling or hibernation.
      - It started a rollout of its own.
      - It lowered the StatefulSet's ``partition`` by more than one member.

      If that change happens during an update, the playbook keeps the StatefulSet controller from restarting the remaining members.

      *To confirm:* Run ``kubectl get statefulset NAME -o yaml --show-managed-fields`` and the ``history`` playbook.
    hint: >-
      Find out which user or tool changed the StatefulSet, and stop further changes. Then revert the change, or run the playbook again with the settings
      that you want. To undo an unfinished update, use ``robustmq.placement_center.rollback``.
  scaled_back:
    meaning: |
      Another user or controller changed the StatefulSet's replica count during a restore or while the cluster was being scaled.

      *To confirm:* Run ``kubectl get statefulset NAME -o yaml --show-managed-fields``.
    hint: >-
      Stop whatever scales the StatefulSet, such as an autoscaler or a GitOps tool. Then run the playbook again.
  format_newer:
    meaning: |
      A newer release of this collection wrote the restore journal or an annotation of the StatefulSet, in a format that this release cannot read.
      The code is also reported if a newer release has converted the cluster, or the cluster in a backup, to a layout that this release does not know.
    hint: >-
      Use the release of this collection that started the operation, or a newer release. Do not edit the saved state that the message names.
  note_damaged:
    meaning: |
      An operation saves its progress in an annotation, and that annotation no longer has the format that the collection wrote. The message names the
      annotation. The code is also reported for a damaged Secret ``NAME-mqtt-ledger``.
    hint: >-
      Put the annotation's original value back. Or remove the annotation and check the cluster with the ``status`` playbook.
