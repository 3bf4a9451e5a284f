---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - >-
    If only the image changes, ``upgrade``, ``deploy``, ``rollback`` and ``broker`` restart each server inside its pod. Set ``pc_in_place=false`` to replace
    the pods as before. ``restart`` still replaces them.
bugfixes:
  - >-
    While the raft leader restarted, new connections failed, and MQTT 3.1.1 clients lost acknowledged first messages of new topics. The broker's calls now wait
    for the leader.
  - A busy broker no longer drops the first message of a new topic because it uses the topic too early.
  - The broker no longer replaces sessions because it has read from a lagging first member, and no longer delays clients while that member is absent.
