---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Raft leaders and quorum
introduction: |
  The members run one or more raft groups. A group accepts writes only while it has a leader and a majority of its voters (a quorum). The
  ``status`` playbook shows the leaders and each member's role, term and lag. If the cluster accepts no writes, start with :doc:`disaster`.

  A member's *raft metrics* are its answer to the gRPC call ``ClusterStatus``. The collection reads them for you, and the message usually quotes the
  values that matter.
codes:
  no_leader:
    meaning: |
      None of the members that responded is the leader of the raft group, so the group accepts no writes. Followers may still report a leader that is
      dead.

      *To confirm:* ``status`` shows the role and term of each member.
    hint: >-
      Do not restart any member. If a majority of the members is running, they will elect a leader. If members crash, follow the advice for their pods. If a
      majority cannot be started, run the ``recover`` playbook, which reports what data is left.
  quorum_stale:
    meaning: |
      A raft group has a leader, but no majority has acknowledged that leader recently. With more than three voters, the server can stop updating that time
      while a voter is down. The code is then reported only if no majority follows the leader.

      *To confirm:* Check ``millis_since_quorum_ack`` in the leader's raft metrics.
    hint: >-
      Check that the followers are running and can reach the leader over the network.
  split_brain:
    meaning: |
      A raft group has two leaders, or one member leads a separate set of voters. Acknowledged writes are being lost. See "Two leaders" in :doc:`disaster`.

      *To confirm:* Compare the voters that each member reports.
    hint: >-
      Do not restart any member, and stop all writes. Run the ``recover`` playbook. It stops the member that has formed a separate raft cluster, and keeps
      that member's volume.
  founded_apart:
    meaning: |
      The members did not find each other at their first start, so each member bootstrapped a separate cluster. No member stores any data yet, so
      deleting the volumes loses nothing. If a member had data, the code would be ``split_brain``.

      *To confirm:* Compare the voters that each member reports. Compare ``pc_cluster_domain`` with the ``search`` line in ``/etc/resolv.conf`` of any
      pod.
    hint: >-
      The members started as separate clusters because they could not reach each other. Fix the cause: a wrong ``pc_cluster_domain`` or a NetworkPolicy.
      Then start over: run the ``destroy`` playbook with ``pc_destroy_claims=true``, which deletes the PVCs, and then the ``deploy`` playbook.
  leader_deposed:
    meaning: |
      A member still acts as the leader of an old raft term, although another member is now the leader. No majority follows the former leader, so it
      cannot acknowledge writes.

      *To confirm:* Check ``millis_since_quorum_ack`` in the former leader's raft metrics.
    hint: >-
      Wait: the former leader was frozen or cut off, and becomes a follower once it reaches the other members. If that does not happen, check the network
      between its pod and theirs.
  leaders_differ:
    meaning: |
      A member reports no leader, or a different leader than the actual one.
    hint: >-
      Members can briefly disagree about the leader after an election. If this persists, the member is cut off from the others, so check its network.
  leaders_apart:
    meaning: |
      Warning. All members are serving, but the raft groups have different leaders. This happens after a leader was down or unreachable for longer than
      an election takes. ``status`` does not warn if all topics are :doc:`on the broker <broker>`.

      RobustMQ adds or removes a member only while one member leads all groups. If a member lost its volume now, it could be replaced only with a copy
      of another member's volume (see ``join_blocked``).

      See :doc:`scale`.

      *To confirm:* The first line of ``status`` lists the leaders.
    hint: >-
      Run the ``gather`` playbook soon, which moves all raft leaders to one member. Until then, topics that members store can fail to deliver messages, and
      a backup can omit those messages.
  raft_stopped:
    meaning: |
      Raft has stopped on a member because of a fatal error.

      *To confirm:* Read the member's log, and check ``running_state`` in its raft metrics.
    hint: >-
      Save the member's log. Unless its liveness probe restarts the member, restart it once the other members can keep a majority without it.
  two_of_one_id:
    meaning: |
      Two members report the same raft ID. To stop a member by hand, follow the manual steps under "Two leaders" in :doc:`disaster`.

      *To confirm:* Compare ``id`` in their raft metrics.
    hint: >-
      Two members have the same raft ID. Stop the one whose pod started last, before both of them vote. Then check which volumes their PVCs are bound to.
  wrong_id:
    meaning: |
      A member reports a raft ID that does not match its ordinal. Two pods may share one identity, or volumes were swapped. To stop a member by hand,
      follow the manual steps under "Two leaders" in :doc:`disaster`.

      *To confirm:* Check ``id`` in the member's raft metrics.
    hint: >-
      Stop the member before it votes with another member's raft ID. Then check which volume its PVC is bound to.
