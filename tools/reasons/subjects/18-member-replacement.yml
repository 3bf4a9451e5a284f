---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Member replacement
introduction: |
  For the procedure, see :doc:`repair`. The *source* is the healthy member whose volume is copied for the replaced member.
codes:
  replacement_unfinished:
    meaning: |
      The replacement of a member's volume is still running, was killed or has stopped on an error. Updates and volume expansions are blocked until it
      finishes. The code is also reported if the annotation that records the replacement is damaged or names the wrong volume.

      *To confirm:* The StatefulSet has the annotation ``placement-center.robustmq.io/replacing``.
    hint: >-
      Run the ``replace_member`` playbook again with ``pc_ordinal=ORDINAL``, the member that was being replaced. It resumes the replacement.
  nothing_to_replace:
    meaning: |
      The member responds, is a voter in every raft group and follows the leader, so its volume is not lost. If it is lagging, it may still catch up.

      *To confirm:* See the member's line in ``status``.
    hint: >-
      To replace the member's volume although it still has its data, set ``pc_discard`` to the name of the member's pod, which confirms that the volume may
      be discarded. A member that still runs needs this confirmation even if its PVC is Lost or terminating.
  leave_refused:
    meaning: |
      The raft leader did not remove the member from the raft groups. The message quotes the leader's error. The member's pod is stopped, and the
      playbook keeps its PVC in Terminating so that no pod can start on it.
    hint: >-
      Read the raft leader's error in the message and in its log. Then run the playbook again to retry removing the member.
  pause_impossible:
    meaning: |
      The playbook must stop a member to move the raft leaders, but the member could not start again with the same PVC and the same pod template. The
      message gives the cause.
    hint: >-
      Fix the cause that the message names and run the playbook again.
  begun_anew:
    meaning: |
      The replacement has failed twice: the member got a new volume each time, but did not join the raft groups or catch up. The message gives the last
      cause. The playbook does not start a third attempt. It has kept up to two PersistentVolumes that the member no longer uses, and the message names
      them.

      *To confirm:* Read the member's log, and see ``groups`` in the result.
    hint: >-
      Read the member's log to find out why it does not join the raft groups. Then run the playbook again; it waits for the member to join.
    details: |
      To try again with another new volume, first run ``kubectl annotate statefulset NAME placement-center.robustmq.io/replacing-``. Then run
      ``replace_member`` again.
