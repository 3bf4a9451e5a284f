---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Missing or differing records
introduction: |
  *Records* are the metadata that raft replicates, such as topics and users. A member can have the leader's term, the leader's applied index and lag 0,
  and still have the wrong records. The usual cause is a defect in RobustMQ's raft snapshots (see :doc:`limits`).

  The collection therefore compares the members' records, and reports a difference only if a second reading confirms it (see :doc:`status`). To confirm
  a difference yourself, run ``status`` with ``-e pc_content=full`` twice, a few seconds apart.
codes:
  content_missing:
    meaning: |
      A member is missing records that the other members have. The column ``CONTENT`` of ``status`` shows how many, for example ``-2,776``. On RobustMQ
      0.4, the usual cause is a raft snapshot, which contains no data on that version. The leader can be the affected member.

      Do not restart any member. A restart does not bring the records back, and playbooks stop no other member while a member is missing records.

      If the evidence shows that this member is the wrong one, the hint is that of ``filled_by_snapshot``.
    hint: &content_missing >-
      Nothing shows yet which members are wrong, so keep every volume as it is. Check whether the records that differ should exist. The steps are in
      docs/docsite/rst/status.rst.
  content_surplus:
    meaning: |
      A member has records that the leader does not have, or the leader has records that no other member has. The column ``CONTENT`` of ``status`` shows
      how many, for example ``+1,000``.

      - On RobustMQ 0.1, the member caught up from a raft snapshot, which does not remove deleted records on that version.
      - On RobustMQ 0.4, either the member with the extra records missed a deletion, or the members without them have lost them. The collection cannot
        determine which, so it replaces no member until you decide whose records are correct.
    hint: *content_missing
  content_stale:
    meaning: |
      A member has an outdated version of some of the server's own records, such as topics or users. The column ``CONTENT`` of ``status`` shows how
      many, for example ``~1``. The member caught up from an empty raft snapshot and missed a change, possibly a new password.

      These records are compared only on RobustMQ 0.4, and only while all members run the same image.
    hint: *content_missing
  filled_by_snapshot:
    meaning: |
      On RobustMQ 0.4, a member caught up from a raft snapshot, which contains no data. The member is missing what was written while it was down, even
      if a comparison of the members' records finds no difference.

      This code is an error for playbooks that change the cluster. In ``status`` and the ``pc_health`` module it is a warning, unless you set
      ``pc_must_pass=true`` (module option ``must_pass``).

      After 1,000 more entries are written, the member's raft metrics no longer show that it received a snapshot. If an operation notices the snapshot
      before then, the operation records the affected member on the StatefulSet. The code is then reported until the member has a new PVC.
      The member's agent also marks the volume, and keeps the server stopped while the other members have a quorum (see :doc:`architecture`). The code
      is then an error in ``status`` too.

      Until the member has applied 100 entries after the snapshot, it cannot restart: its process exits at startup, and logs an error that mentions
      ``purge_upto`` and ``snapshot_last_log_id``. A server cannot start on a copy of the volume from that time either, so verifying such a copy fails
      with ``copy_does_not_open``.

      *To confirm:* In the member's raft metrics, ``purged`` and ``snapshot`` are less than 1,000 apart.
    hint: >-
      Run the ``replace_member`` playbook with ``pc_ordinal=ORDINAL``, to give that member a copy of a healthy member's volume. On RobustMQ 0.4, MQTT
      messages that are stored only on the affected member are lost, however you repair that member. The playbook lists what would be lost and asks for
      confirmation first.
  content_unknown:
    meaning: |
      A member or a backup might be missing records, because its records were not compared with those of the other members. Either the member could not
      list its records, or ``pc_content=off`` is set. On the server version that the cluster runs, only that comparison reveals missing records; the
      raft indexes do not.

      This code is an error for playbooks that change the cluster. In ``status`` and the ``pc_health`` module it is a warning, unless you set
      ``pc_must_pass=true`` (module option ``must_pass``).

      *To confirm:* Send the member the gRPC call ``Get`` for a key that was written while it was down. Each member answers ``Get`` from its own store.
    hint: >-
      If you turned off the comparison of the members' records with ``pc_content``, unset that variable. Otherwise run the playbook again. If a member still
      cannot list its records, read that member's log.
    details: |
      See also "Write rate limits" in :doc:`upgrade`.
