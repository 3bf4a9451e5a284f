---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Recovery of lost volumes
introduction: |
  These codes come from the ``recover`` playbook. A *survivor* is a member whose volume still exists.
codes:
  nothing_to_recover:
    meaning: |
      The cluster is unhealthy, but no volume appears to be lost. The playbook cannot distinguish a damaged volume from other causes of a crash.

      *To confirm:* Read the logs of the members that crash.
    hint: >-
      Run the ``status`` playbook and follow its advice. If you are sure that volumes are damaged, list their members' ordinals in ``pc_lost``.
  no_survivor:
    meaning: |
      Every member has lost its volume.

      *To confirm:* Run ``kubectl get pvc,pv``.
    hint: >-
      Run the ``restore`` playbook with ``pc_backup_id=latest`` to rebuild the cluster from its newest backup. If the namespace was deleted, follow
      "Only the backups are left" in the disaster runbook instead, which first puts the Secrets back.
  quorum_lives:
    meaning: |
      Most members have lost their volumes, but the cluster accepts writes: it never lost its quorum, or regained the quorum during the recovery.
      ``recover`` stops, because it would rebuild the cluster from a copy of one volume. Every write made after that copy was taken would be lost.

      If no member has a usable PVC, keep the pods running: they may have the only copy of the data.

      *To confirm:* ``status`` shows a leader for every raft group.
    hint: >-
      The cluster still has a quorum, so replace only the lost volumes. Run the ``replace_member`` playbook with ``pc_ordinal=ORDINAL``, and then once for
      each other member that lost its volume. To rebuild the whole cluster from one member's volume anyway, scale the StatefulSet to zero and run the
      ``robustmq.placement_center.recover`` playbook again.
  survivor_foreign:
    meaning: |
      A surviving volume does not belong to this cluster. It has no raft log, or its voters differ from the members in the configuration. The message
      names the difference.
    hint: >-
      Add the member's ordinal to ``pc_lost`` so that its volume is not used, or restore a backup instead.
  two_histories:
    meaning: |
      Several volumes survive, but none contains all the data of the others. The playbook never merges volumes. The message lists the term, the indexes
      and the number of records of each volume.
    hint: >-
      Set ``pc_survivor`` to the ordinal of the member whose data the cluster should continue from.
  survivor_lacks:
    meaning: |
      The best surviving volume is known to be incomplete. It is older than the newest backup, it is missing records of that backup, or its member
      caught up from an empty raft snapshot. The message has the details.
    hint: >-
      Run the ``restore`` playbook with ``pc_backup_id=latest`` to use the newest backup. Alternatively, accept that data is missing and rebuild the cluster
      from a surviving member's volume: set ``pc_survivor`` to that member's ordinal.
  volumes_left:
    meaning: |
      The PVCs of an earlier cluster with this name were deleted, for example with their namespace, but the PersistentVolumes still exist as
      ``Released``. ``deploy`` stops without changing anything, because the new members would start on empty volumes.
      The plan of a ``restore`` warns about such volumes.

      ``recover`` reports this code in two cases:

      - The playbook cannot determine which of the released volumes contain the members' current data.
      - ``destroy`` deleted the PVCs on purpose, and marked their volumes as *given up* (no longer wanted).

      *To confirm:* See the column ``CLAIM`` of ``kubectl get pv``.
    hint: >-
      To reuse the earlier cluster's volumes, run ``robustmq.placement_center.recover`` with the deployment's variables and the image that wrote the data.
      To start with empty volumes instead, run ``robustmq.placement_center.destroy`` with ``pc_destroy_claims`` set to true, and then deploy again. That
      option marks the old volumes as no longer wanted, so they do not block the deployment.
