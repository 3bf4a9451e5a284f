# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Collect a redacted support bundle
    description:
      - >-
        The bundle has the cluster's objects and events, the logs of the members and the managed broker, a health check, the revisions
        and the operation records. Its C(manifest.json) lists the items that could not be collected.
      - >-
        The role never reads Secrets, and replaces values that look secret. A secret under a harmless name is not detected, so
        read a bundle before you share it.
      - >-
        The role needs C(oc) or C(kubectl), and the Python package C(openshift-client). It changes nothing in the cluster. The
        result is in the variable C(evidence_archive).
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
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      evidence_dest:
        description: >-
          Directory for the archive. It is created if it does not exist. Empty means C(~/.local/state/robustmq-placement-center/evidence)
          (follows C($XDG_STATE_HOME)).
        type: path
        default: ""
      evidence_client:
        description: >-
          The command that collects the support bundle, C(oc) or C(kubectl), by name or path. If empty, the first of the two that
          is found in C(PATH) is used.
        type: str
        default: ""
      evidence_tail:
        description: Number of lines to collect from the end of each log.
        type: int
