---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Scaling, hibernation, fencing and leader moves
introduction: |
  For the procedures, see :doc:`scale`. For ``fence``, see :doc:`repair`.
codes:
  scale_unfinished:
    meaning: |
      A change of the number of members is still running, was killed or has stopped on an error.

      *To confirm:* The StatefulSet has the annotation ``placement-center.robustmq.io/scaling``.
    hint: >-
      Run the ``scale`` playbook again with ``pc_replicas`` set to the number of members that you want; it finishes or reverses the change. If the cluster
      has permanently lost its leader, restore a backup.
  replicas_too_few:
    meaning: |
      The cluster cannot be scaled down to one member, because the server cannot remove a member from a raft group of two voters.
    hint: >-
      Keep three members: set ``pc_replicas=3``.
  peers_unknown:
    meaning: |
      The members' ConfigMap, or the raft membership, does not list the members by their pod names. The playbook therefore cannot derive a member's
      address. This happens with a StatefulSet that another tool created.

      *To confirm:* Read the ConfigMap that the members mount.
    hint: >-
      Run the ``deploy`` playbook first, so that the members get a configuration that lists them by pod name.
  volume_left:
    meaning: |
      A new member would start on a PVC that already exists and may contain data, for example from a member that was removed earlier. The new member
      could vote with that old raft state.

      *To confirm:* Run ``kubectl get pvc``.
    hint: >-
      A leftover PVC has the name that the new member needs. If scaling has already started, first scale back to the previous value of ``pc_replicas``. To
      keep the PVC's data, make sure that its PersistentVolume has the reclaim policy Retain. Then delete the PVC and scale up again.
  asleep:
    meaning: |
      The cluster is hibernating, or has not finished waking up. Other operations do not change it in this state. If members run although ``wake`` was
      not started, another tool, such as a GitOps controller, has scaled the StatefulSet up.

      *To confirm:* The StatefulSet has the annotation ``placement-center.robustmq.io/asleep``.
    hint: >-
      Run the ``wake`` playbook. If a member does not wake, use the ``robustmq.placement_center.recover`` playbook with that member's ordinal in
      ``pc_lost``.
  broker_moved:
    meaning: |
      ``hibernate`` with ``pc_move=true`` has stopped the broker, and no playbook starts it until you cancel the move. See :doc:`move`.

      *To confirm:* The broker's PVC has the annotation ``placement-center.robustmq.io/broker-moved``.
    hint: >-
      To work on the moved cluster, select its kubeconfig context. If the move was interrupted, repeat its command. To cancel the move, make sure that no
      broker runs in the other Kubernetes cluster, and run the ``wake`` playbook with the cluster's name in ``pc_confirm``.
  volume_changed:
    meaning: |
      A member's PVC is missing, or is not bound to the PersistentVolume that the member used before hibernation.

      *To confirm:* Compare ``kubectl get pvc`` with the volume that the message names.
    hint: >-
      Run the ``recover`` playbook, because the member's volume is not the one that it had when the cluster was hibernated.
  woke_behind:
    meaning: |
      After ``wake``, a member has an older raft term or fewer applied entries than before hibernation. This means that its volume was reverted to an
      earlier state. The message has the old and new values. ``wake`` blocks clients with the NetworkPolicy while it starts the members, and does not
      lift that block after this error.
    hint: >-
      Run the ``restore`` playbook with ``pc_backup_id`` set to the backup that was taken before the cluster hibernated.
  member_fenced:
    meaning: |
      A member is fenced: it is kept from starting so that you can inspect its volume. The cluster is one member short until the fence is lifted, and
      you cannot fence another member. A confirmed restore lifts the fence.

      *To confirm:* The pod ``NAME-fence`` exists.
    hint: >-
      To let the member start again, run the ``fence`` playbook with ``pc_fence=false`` and ``pc_ordinal=ORDINAL``. To discard its volume instead, use the
      ``robustmq.placement_center.replace_member`` playbook.
  writes_would_stop:
    meaning: |
      To move all raft leaders to one member, the playbook forces elections by stopping one member at a time (:doc:`scale`). Too many members are
      already down: with one more stopped, the rest are not a majority. So all writes would stop during each election.

      *To confirm:* ``status`` shows which members are down.
    hint: >-
      To continue and accept that all writes stop during each leader election, set ``pc_confirm`` to the cluster's name. If a member is down because it lost
      its volume, you can avoid that outage: the ``robustmq.placement_center.replace_member`` playbook gives that member a copy of a healthy member's
      volume, and does not stop writes.
  not_gathered:
    meaning: |
      After 24 election rounds, the raft leaders are still not all on one eligible member. RobustMQ offers no way to choose the winner of an election.
      All members are serving.

      *To confirm:* The first line of ``status`` lists the leaders.
    hint: >-
      Run the playbook again. Raft elections are random, so another attempt may succeed.
