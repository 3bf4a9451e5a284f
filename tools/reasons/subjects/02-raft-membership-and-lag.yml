---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Raft membership and lag
codes:
  lagging:
    meaning: |
      A member is more than ``pc_max_lag`` log entries behind its leader. During a restore, a member counts as lagging until it has applied every entry
      that the leader had when the check started.

      *To confirm:* See the column ``LAG`` of ``status``.
    hint: >-
      Wait for the member to catch up. If its lag grows, check its disk and network.
  lag_unknown:
    meaning: |
      A member's lag cannot be calculated, because a raft log index is missing from the metrics.
    hint: >-
      Check again shortly. The member's lag cannot be measured until the member has applied a raft log entry and reports its log position.
  term_behind:
    meaning: |
      A member is in an older raft term than its leader.
    hint: >-
      Wait: the member's raft term catches up when the member hears from the leader. If the term stays behind, check whether the member is cut off from the
      others, or did not finish joining the cluster.
  not_caught_up:
    meaning: |
      A member has started or joined, but has not yet applied all entries that the leader had when the member started or joined. A pod can be Ready
      before its member has caught up.

      *To confirm:* See the column ``LAG`` of ``status``.
    hint: >-
      Wait for the member to catch up. If its lag does not shrink, check its disk and network.
  snapshot_unfinished:
    meaning: |
      On RobustMQ 0.1, a lagging member is waiting for a raft snapshot from its leader. For a small snapshot, this code disappears within moments. The
      transfer of a snapshot of about 5 MB or more may never finish, because the leader times out after 200 ms and starts again.

      Restarting the member does not help, but a change of leader does. Until the member has caught up, playbooks stop no other member.

      *To confirm:* In the member's raft metrics, ``applied`` stays at the index of ``snapshot``, while the leader's ``applied`` grows.
    hint: >-
      If the member does not catch up, run the ``replace_member`` playbook with ``pc_ordinal=ORDINAL``, to give it a copy of a healthy member's volume.
  member_empty:
    meaning: |
      A member has no raft data, although other members do. It has applied no entries, and either its log is empty or it knows no voters.

      On RobustMQ v0.1.28, an empty member can look healthy. The member still reports the voters that its configuration lists, and the leader treats the
      member as up to date until the next write.

      *To confirm:* Check the voters, the last log index and the applied index in the member's raft metrics.
    hint: >-
      Before you restart any member, check whether this member's PVC was recreated or is bound to a different volume. The member has no raft data: either it
      is still joining, or its volume is empty.
  not_voter:
    meaning: |
      A member is a raft learner, is still joining, or reports an unknown raft state.
    hint: >-
      Wait for the member to catch up. If it still does not become a raft voter, its join was interrupted. In that case, run the playbook that was adding or
      replacing the member again.
  voter_missing:
    meaning: |
      A member of the StatefulSet is not among the voters of a raft group. The message lists the voters.
    hint: >-
      Wait for the member to join. If its volume was lost, give it a new one with the ``robustmq.placement_center.replace_member`` playbook.
  voter_unexpected:
    meaning: |
      A raft group has a voter whose raft ID belongs to no member of the StatefulSet.
    hint: >-
      A member was removed from the StatefulSet but not from raft, so raft still counts it towards a majority. Run ``robustmq.placement_center.scale`` with
      ``pc_replicas`` set to the number of members that you want.
  membership_differs:
    meaning: |
      The members, or the raft groups, report different sets of voters. During a restore, this code means that the voters differ from those in the
      backup manifest.
    hint: >-
      A member is a voter in only some raft groups, because its join or removal was interrupted. To finish that change, run the ``replace_member`` playbook
      for that member, with ``pc_ordinal=ORDINAL``.
  membership_changing:
    meaning: |
      A raft group is in the middle of adding or removing a voter. The old and the new set of voters are both in effect.
    hint: >-
      Wait: a raft membership change normally ends within moments. The change needs a majority of the old voters and a majority of the new voters. If it
      does not end, get the voters that are down running again.
  group_missing:
    meaning: |
      A member does not run a raft group that the other members run.
    hint: >-
      Check whether the member runs a different server version than the others, or whether its join was interrupted.
  join_blocked:
    meaning: |
      A member must join or leave, but the raft groups have different leaders. RobustMQ changes the membership only while one member leads all groups.
      See :doc:`scale`.

      *To confirm:* The first line of ``status`` lists the leaders.
    hint: >-
      Set ``pc_gather=true`` to move all raft leaders to one member first. This is not needed if the member is replaced with a copy of a healthy member's
      volume.
    details: |
      During a first deployment, the code means that a crash left the raft groups with different leaders, or interrupted a member's join so that the
      join cannot finish. In that case, do not set ``pc_gather``; follow :doc:`deploy`.
  member_leads:
    meaning: |
      The member that you want to remove or replace is a raft leader. If it stopped, the raft groups would probably elect different leaders. RobustMQ
      changes the membership only while one member leads all groups, so the stopped member could then neither leave nor join again.

      *To confirm:* The first line of ``status`` lists the leaders.
    hint: >-
      Check that you chose the right member: this one is a raft leader, so it has not lost its data. To remove or replace it anyway, set ``pc_gather=true``,
      which first moves leadership to another member.
  too_few_voters:
    meaning: |
      A member cannot be removed from a raft group that has fewer than three voters. The server rejects the removal, and the remaining group could not
      tolerate another failure.

      The ``gather`` playbook, which moves all raft leaders to one member, also reports this code if it has no member to move them to, because
      every member is either unhealthy or excluded from becoming the leader.
    hint: >-
      Bring the missing raft voters back into the cluster first.
