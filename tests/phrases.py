# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the collection's messages that cluster tests wait for or look for.

After you reword one of these messages, change it here. `tests/unit/test_phrases.py` fails until you do, so a
cluster test neither waits for a line that never comes nor passes because a line has other words.
"""

import enum


class Phrase(enum.StrEnum):
    # Progress of a backup or a restore. Tests kill a run when it prints one of these.
    COMMIT_INDEX_READ = "fence: "
    SNAPSHOT_READY = "term has changed"
    FILES_HASHED = "each hashed"
    COPY_OPENED = "the server opens the copy"
    RESTIC_STORED = "restic snapshot "
    RESTIC_READ_BACK = "gives back every file"
    COLD_COPY_STOPS_MEMBER = "stops for a cold copy"
    COLD_COPY_STARTS_MEMBER = "members again"
    VOLUME_FILLED = "the copy is on"
    DRILL_STARTS_MEMBERS = "members on the copy"

    # Progress of one member in an upgrade.
    STOPS = " stops"
    POD_GONE = "its pod is gone"
    NO_ANSWER_YET = "runs, does not answer yet"
    WAITS_FOR_LEADER = "waits for a leader"
    JOINS = "joins"
    CATCHES_UP = "joined, "
    NOT_READY_YET = "caught up, not Ready"
    READY = "Ready and caught up"

    # Progress of a replacement or of gathering the leaders.
    POD_STOPPED = "its pod is stopped"
    PVC_SET_ASIDE = "is set aside"
    GETS_COPY = "gets a copy"
    JOIN_RESUMED = "its join has stopped"
    NODE_TAINTED = "is taken out"
    GATHER_USES_COPY = "comes back on a copy"

    # Results and warnings that have no reason code of their own.
    ROLLED_BACK = "The members were rolled back"
    NO_EVIDENCE = "support bundle could not be collected"
    EVICTIONS_NOT_BLOCKED = "others may evict"
    START_WITHOUT_VOLUMES = "; to begin without them: "
    UNTESTED_KUBERNETES = "is tested only on"
    NO_RECEIPTS = "No operation has left a receipt"
    REPORT_NOT_WRITTEN = "nothing was written"
    REPORT_UNCHANGED = "nothing has changed"
    REPORT_INCOMPLETE = "could not be read"
    WRITES_CONTINUE = "writes go on"
    WRITES_STOP = "stops all writes"
    NEEDS_NEW_VOLUME = "needs a new volume"
    CAN_MOVE_TO = "can go to "
    NEEDS_ELECTION = "for a new leader"
