---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    ``upgrade``, ``deploy`` and ``broker`` test a RobustMQ 0.4 image that the collection does not know on temporary pods. An image that
    passes keeps the log hold, message placement and subscription loading. Bind the new Role in ``image-trial.yml``; without it, the
    playbooks warn and skip the trial.
  - >-
    ``drill`` starts a broker on the restored copy and reads its messages. With ``pc_drill_next_image``, it also rehearses an upgrade.
    Apply ``drill.yml`` or ``drill-anywhere.yml`` again, and then run ``schedule`` again.
bugfixes:
  - >-
    Corrected result: an upgrade to an unknown image reported success even if it lost stored messages or the cluster's protections. It now
    fails before the first restart. It also fails if the trial cannot finish, unless ``pc_allow_unknown_version`` is true, and needs a
    recent backup if the image cannot be rolled back.
  - >-
    ``broker`` no longer gives the broker the image of an unfinished update of the members.
