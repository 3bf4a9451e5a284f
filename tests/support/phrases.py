# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the collection's messages that cluster tests wait for or look for.

After you reword one of these messages, change it here. `tests/unit/test_phrases.py` fails until you do, so a
cluster test neither waits for a line that never comes nor passes because a line was reworded.
"""

import enum


class Phrase(enum.StrEnum):
    # Progress of a backup or a restore. Tests kill a run when it prints one of these.
    COMMIT_INDEX_READ = "commit index at backup start: "
    SNAPSHOT_READY = "term has changed"
    SNAPSHOT_DISCARDED = "discarding VolumeSnapshot "
    FILES_HASHED = "computed the SHA-256 of"
    COPY_OPENED = "opened the copy; last log index"
    RESTIC_STORED = "stored restic snapshot "
    RESTIC_READ_BACK = "read every file back from the repository"
    RESTIC_KEY_ADDED = "added a key for the new password"
    RESTIC_KEY_REMOVED = "removed a key of the old password"
    COLD_COPY_STOPS_MEMBER = "for a cold copy; the other members"
    COLD_COPY_STARTS_MEMBER = "replicas after the cold copy"
    RESTORE_STOPS_MEMBERS = "to zero to stop all members"
    VOLUME_FILLED = "restored the data for PVC"
    DRILL_STARTS_MEMBERS = "test members in namespace"

    STILL_WAITING = "still waiting after "  # the reminder of any playbook
    STABILITY_WAIT = "waiting until the cluster has stayed healthy for "

    # Progress of one member in an upgrade.
    POD_TERMINATING = "pod is terminating"
    POD_GONE = "pod is deleted and not yet recreated"
    NO_ANSWER_YET = "server is running but does not answer yet"
    WAITS_FOR_LEADER = "member is waiting for a raft leader"
    JOINS = "member is joining the raft groups"
    CATCHES_UP = "member has joined and is "
    NOT_READY_YET = "member has caught up, but its pod is not Ready"
    READY = "member is Ready and caught up"

    # Progress of a replacement, of scaling or of gathering the leaders.
    POD_STOPPED = "deleting the pod to stop the member"
    PVC_SET_ASIDE = "starting to replace the member's PVC"
    GETS_COPY = "copying the volume of member "
    RETRIES_FOR_RECORDS = "its records differ from those of the other members"
    JOIN_RESUMED = "completing the member's stalled join"
    NODE_TAINTED = "adding the out-of-service taint to node "
    NEW_MEMBER_STARTS = "the new member starts"
    GATHER_USES_COPY = "so it restarts on a copy"

    # Results and warnings that have no reason code of their own.
    BROKER_SETTINGS = "for brokers: "
    WOULD_RESTART = "The members would restart"
    ROLLED_BACK = "The members were rolled back"
    NO_EVIDENCE = "support bundle could not be collected"
    EVICTIONS_NOT_BLOCKED = "Members can be evicted during this operation"
    START_WITHOUT_VOLUMES = " To start without the volumes, "
    UNTESTED_KUBERNETES = "is tested only on"
    NOT_MOUNTED = "No running pod mounts"
    NO_RECEIPTS = "No receipts (operation records) were found"
    REPORT_NOT_WRITTEN = "nothing was written"
    REPORT_UNCHANGED = "nothing has changed"
    REPORT_INCOMPLETE = "could not be read"
    WRITES_CONTINUE = "writes continue"
    WRITES_STOP = "stops all writes"
    NEEDS_ANOTHER_NODE = "needs another node "
    CAN_MOVE_TO = "can move to "
    WAITING_FOR_LEASE = "to see whether Lease "
    NEEDS_ELECTION = "for a new leader"
