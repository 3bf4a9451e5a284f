---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
title: Member replacement
introduction: |
  For the procedure, see :doc:`replace_member`. The *source* is the healthy member whose volume is copied for the replaced member.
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
  member_held:
    meaning: |
      A member replacement has stopped a healthy member, the *source*, to copy its volume. The cluster accepts no writes until the source starts again.
      A helper pod keeps the source's pod from being scheduled until the allowed write pause (``pc_pause_writes``) ends. A ``Pending``
      source pod then starts by itself. If the source has no pod, writes can stay blocked until you act.

      *To confirm:* Run ``kubectl get pods``. Either the source has no pod, or the source's pod is ``Pending`` and the helper pod ``NAME-seed-hold``
      exists.
    hint: >-
      If no member replacement is running, finish the interrupted one now: run the ``replace_member`` playbook with ``pc_ordinal=ORDINAL``, the member that
      is being replaced.
  pause_required:
    meaning: |
      ``pc_fill=files`` asks for a file-by-file copy of a healthy member's volume. That member must stop for the copy, which pauses all writes. The
      playbook has not stopped a member for the copy, for one of two reasons:

      - ``pc_pause_writes`` does not allow a long enough pause. The message gives the required length.
      - No healthy member can be stopped. The message gives the cause.
    hint: >-
      A file-by-file copy of a member's volume pauses all writes. To allow that, set ``pc_pause_writes`` to the number of seconds that the error gives. To
      copy the volume from a snapshot instead, while the member keeps running, unset ``pc_fill``.
  pause_exceeded:
    meaning: |
      A healthy member was stopped so that its volume could be copied, and the copy did not finish within the time that ``pc_pause_writes`` allows. The
      copy was aborted, and the stopped member starts again.

      *To confirm:* The playbook's progress lines show which step it was waiting for.
    hint: >-
      Increase ``pc_pause_writes`` (in seconds) and run the playbook again.
  pause_impossible:
    meaning: |
      The playbook must stop a member to pause writes or to move the raft leaders, but cannot do so safely. The message gives one of these causes:

      - The helper pod that keeps the member stopped cannot run on the member's node.
      - The member could not start again with the same PVC and the same pod template.
    hint: >-
      Fix the cause that the message names and run the playbook again. Or reduce the write rate and unset ``pc_pause_writes``, so that writes are not
      paused.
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
