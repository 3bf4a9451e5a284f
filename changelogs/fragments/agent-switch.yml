# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - >-
    deploy, broker - on the profile ``v0_4``, the agent replaces the Bash scripts in the pods of the members and the broker. The members change over in the
    conversion's one restart, and the next run of ``broker`` restarts the broker. ``--check`` shows both. The nodes must be able to pull the official Python
    image. If they cannot reach Docker Hub, copy that image to your registry and set ``pc_agent_image`` first.
minor_changes:
  - >-
    deploy, upgrade, broker - an image without Bash, curl or coreutils gets all protections, and no helper pod tests an image for these programs. Only the test
    of the NetworkPolicy still needs Bash.
  - deploy, upgrade - members get the collection's current agent whenever their pod template changes in more than its resources.
