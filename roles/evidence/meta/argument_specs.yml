---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: One redacted archive of all that explains a failure
    description:
      - Changes nothing in the cluster. What could not be had is listed and hinders nothing else. The result is in the variable
        evidence_archive, how it ended in the job's statistics (an artifact in AWX) as placement_center_evidence.
    options:
      evidence_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      evidence_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      evidence_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      evidence_dest:
        description: >-
          Folder for the archive, made where it is missing; empty is C(~/.local/state/robustmq-placement-center/evidence)
          (C($XDG_STATE_HOME)).
        type: path
        default: ""
      evidence_client:
        description: Path or name of C(oc) or C(kubectl); when empty, the first of these on the path.
        type: str
        default: ""
      evidence_tail:
        description: How many lines of each log are taken, counted from its end.
        type: int
