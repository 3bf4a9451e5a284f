---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - scale - unregister a removed member as a storage node also if it had no shards, if its messages were discarded, or if an earlier run was killed.
    The server went on placing shards on that member.
