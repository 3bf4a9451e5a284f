# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that select a placement-center cluster."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``CLUSTER_SPEC``."""

    DOCUMENTATION = r"""
options:
  namespace:
    description: Namespace of the placement-center cluster.
    type: str
    default: robustmq
  name:
    description: Name of the placement-center cluster, which is also the name of its StatefulSet.
    type: str
    default: placement-center
  profile:
    description:
      - The kind of RobustMQ server that the cluster runs. The task fails if the value differs from the
        profile of an existing cluster.
      - V(auto) detects the profile from an annotation on the StatefulSet, from the members' command, or from
        the backup manifest. A first deployment detects it from the image name, and fails if that name is
        ambiguous.
      - V(contract) is the service that this collection's documentation specifies, with C(/health/ready) and
        C(/health/alive) on port 1227.
      - V(v0_1) is the placement-center of RobustMQ v0.1.x.
      - V(v0_4) is the C(meta) role of RobustMQ v0.4.x.
    type: str
    choices: [auto, contract, v0_1, v0_4]
    default: auto
  request_timeout:
    description: Timeout for each API request, in seconds.
    type: int
    default: 5
"""
