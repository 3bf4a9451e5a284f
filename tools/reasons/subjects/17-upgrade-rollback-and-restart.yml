---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Upgrade, rollback and restart
introduction: |
  For the procedures, see :doc:`upgrade`.
codes:
  would_break_quorum:
    meaning: |
      If this member stopped, a raft group would be left without a majority of caught-up voters. The code is also reported if another member became
      unhealthy just as this member was about to restart. The message names the group or the other member.

      *To confirm:* See ``restart_safe`` in the result of the ``pc_health`` module.
    hint: >-
      Make the other members healthy first, so that a majority remains while this member is down.
  log_window:
    meaning: |
      The write rate is too high to stop a member. The member would miss more entries than the raft log keeps, and this server's raft snapshots would
      not bring them back (see :doc:`limits`, and "Write rate limits" in :doc:`upgrade`).

      If three copies of a volume are too old to catch up from, the replaced member stays stopped and the other members keep serving. A cold backup that has
      started is aborted while the stopped member can still catch up.
    hint: >-
      Reduce the write rate, for example by stopping the publishers, and run the playbook again. On RobustMQ 0.4, two features help a restarted member
      catch up at a higher write rate. Member Services give each member a fixed address. The log hold keeps the raft log while a member is down. See
      docs/docsite/rst/architecture.rst.
  version_unknown:
    meaning: |
      An image tag contains no version, so the playbook cannot check whether the version change is safe. The message names the image.
    hint: >-
      Use an image tag that contains a version. If you know that the versions are compatible, set ``pc_allow_unknown_version=true``.
  version_skew:
    meaning: |
      The upgrade would skip a minor release, or change the major version.

      *To confirm:* See the column ``VERSION`` of ``status``.
    hint: >-
      Upgrade to each intermediate minor release first.
  downgrade:
    meaning: |
      The requested version is older than a version that a member runs.

      *To confirm:* See the column ``VERSION`` of ``status``.
    hint: >-
      To undo an upgrade, run ``robustmq.placement_center.rollback``. To downgrade anyway, set ``pc_allow_downgrade=true``.
  offline_upgrade_needed:
    meaning: |
      A trial has shown that the requested image reads the cluster's data, but cannot run beside the current image. All servers must stop for the
      change. Only ``upgrade`` and ``rollback`` do that, and only after a confirmation. See :doc:`upgrade`.
    hint: >-
      Run the ``upgrade`` playbook with ``pc_image=IMAGE`` and ``pc_canary=false``. That run shows the outage, and changes nothing until you confirm.
  upgrade_unfinished:
    meaning: |
      An offline upgrade has stopped the broker, or is about to, and has not ended. Only ``upgrade``, ``rollback``, ``restore`` and ``destroy`` can
      change the cluster meanwhile.
    hint: >-
      Unless that run is still going, run the ``upgrade`` playbook with the same backup variables, which finishes it. To undo the upgrade instead, run
      ``robustmq.placement_center.rollback``.
  storage_format_moved:
    meaning: |
      The location or format of the server's data changed between the two versions, so the requested version would miss or misread records. The message
      names the releases that changed the format. The rollback of an unfinished upgrade is allowed, and reports this code as a warning.
    hint: >-
      Keep the current version, or deploy a new cluster and move the clients there.
    details: |
      For an unfinished upgrade or a restore, see :doc:`limits`.
  backup_too_old:
    meaning: |
      No usable backup is newer than ``pc_backup_max_age`` hours. This is an error in ``upgrade`` and a warning in ``status``.

      *To confirm:* See ``newest`` in the result of the ``pc_backup_info`` module.
    hint: >-
      Run the ``backup`` playbook first, then run this playbook again.
  proof_too_old:
    meaning: |
      No successful restore test (:doc:`backup`) is newer than ``pc_proof_max_age`` days. This is an error in ``upgrade`` and a warning in ``status``.

      *To confirm:* See ``proven`` in the result of the ``pc_backup_info`` module.
    hint: >-
      Run the ``drill`` playbook first to test a restore, then run this playbook again.
  image_unavailable:
    meaning: |
      Before it restarts a member, the playbook pulls the new image on the members' nodes, and one node cannot pull it. The message names the node and
      quotes the kubelet. Nothing was changed.

      *To confirm:* In ``kubectl get events``, find the pod that has ``-pull-`` in its name.
    hint: >-
      Check the image name, the registry and the image pull secret.
  image_not_brought:
    meaning: |
      The new image was not pulled on every node in time, or the pod that pulls it was rejected or did not run. Nothing was changed.

      *To confirm:* In ``kubectl get events``, find the pod that has ``-pull-`` in its name.
    hint: >-
      Increase ``pc_image_timeout``, or fix the node, ResourceQuota or admission policy that the message names. To skip pre-pulling the image, so that each
      member pulls it when it restarts, set ``pc_bring_image=false``.
  paused:
    meaning: |
      Updates of this cluster are paused (see :doc:`upgrade`). If a member was restarting when the pause was requested, the playbook first waited for that
      member to become healthy.

      *To confirm:* The StatefulSet has the annotation ``placement-center.robustmq.io/paused``.
    hint: >-
      Run the ``pause`` playbook with ``pc_paused=false``. Then run the interrupted playbook again.
  write_gap:
    meaning: |
      Writes were blocked for longer than ``pc_max_write_gap_ms`` while a member restarted. The update stopped before the next member.

      *To confirm:* See ``write_gap_ms`` in the steps of the receipt (the operation record).
    hint: >-
      Read the members' logs to find out why writes were blocked for so long, or increase ``pc_max_write_gap_ms``. Then run the playbook again; it continues
      with the next member.
  clients_stalled:
    meaning: |
      MQTT messages flowed before the first restart, and did not flow again within ``pc_step_timeout`` seconds (see :doc:`status`). No further member
      was restarted. After a rollback, this code is only a warning. The code also means that the broker did not start (see :doc:`broker`).

      *To confirm:* Publish a message through the broker, and check whether a subscriber receives it.
    hint: >-
      Check the broker's pod and its log, then run the operation again. To continue although MQTT messages do not flow, set ``pc_write_probe`` to false. A
      rollback does not need a working broker.
  clients_not_measured:
    meaning: |
      A warning: the operation could not send MQTT test messages, or not to every member (see :doc:`status`). The operation continued.
      ``status`` with ``pc_status_probe=true`` fails if it can send none.

      *To confirm:* The message names the cause.
    hint: >-
      To send MQTT test messages, the run needs a running broker, the Python package paho-mqtt, and the Role in ``docs/permissions/operator.yml``
      in the broker's namespace. To use other MQTT credentials, set ``pc_mqtt_secret``.
  write_lost:
    meaning: |
      The cluster acknowledged one of the operation's test writes and then lost it. Your clients' writes may have been lost too.

      *To confirm:* Read the key that the message names from the leader. The playbook does not delete that key.
    hint: >-
      Stop all writes, keep every volume, and do not restart any member. Run the ``status`` playbook, and look for two leaders or a member that has lost
      data. Save the members' logs with the ``evidence`` playbook.
  write_unverified:
    meaning: |
      The operation's test writes could not be read back in time, because no member acknowledged a final write. This does not show that any write was
      lost.
    hint: >-
      Run the ``status`` playbook, and fix the problems that keep the cluster from accepting writes.
  not_resized:
    meaning: |
      The kubelet has not applied new CPU or memory settings to a running pod. The message quotes the kubelet: the resize is deferred because the node
      has no capacity now, or it is infeasible. When the playbook stops waiting, it cancels the pod's resize. The StatefulSet keeps the new pod
      template.
    hint: >-
      Free up capacity on the member's node and run the playbook again. Or set ``pc_in_place=false`` to restart the members on any node that has capacity.
  revision_missing:
    meaning: |
      The StatefulSet has no revision with the name in ``pc_revision``, has no earlier revision to roll back to, or has lost the revision
      that a member's new pod needs.

      *To confirm:* Run ``kubectl get controllerrevisions``.
    hint: >-
      Set ``pc_revision`` to a revision that the ``history`` playbook lists.
  nothing_unfinished:
    meaning: |
      ``rollback`` ran with ``pc_unfinished_only``, but the last update has finished, or there was no update. Nothing was changed, and the playbook
      succeeds.

      *To confirm:* The ``history`` playbook shows the current revision.
    hint: >-
      No action is needed. To roll back an upgrade that has finished, unset ``pc_unfinished_only``.
