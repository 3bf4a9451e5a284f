---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: The revisions of a cluster, and which members run which
    description:
      - Reads everything, changes nothing. The facts are in the variable history_found, how it ended in the job's statistics
        (an artifact in AWX) as placement_center_history.
    options:
      history_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      history_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      history_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      history_format:
        description: C(screen) for people, or C(json).
        type: str
        choices: [screen, json]
        default: screen
