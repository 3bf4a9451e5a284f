# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that select a placement-center cluster."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``CLUSTER_SPEC``."""

    DOCUMENTATION = r"""
notes:
  - An option that is a time also accepts a unit, such as V(90s) or V(5m). A size can be written as V(20 Gi)
    or V(20GiB), and the case of a choice does not matter. An ambiguous value such as V(20GB) is rejected.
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
      - The generation of the RobustMQ server that the cluster runs. A profile defines how the server is
        started, configured and queried. The task fails if the value differs from the profile of an existing
        cluster.
      - V(auto) detects the profile of an existing cluster from an annotation on the StatefulSet, from the
        members' command, or from the backup manifest. For a first deployment, it uses the image name, and the
        task fails if that name is ambiguous.
      - V(contract) is for C(placement-center) images except v0.1.x. This
        server has the health endpoints C(/health/ready) and C(/health/alive) on port 1227. The name refers to
        the interface (the contract) that this collection's documentation specifies, not to a RobustMQ
        release.
      - V(v0_1) is for the placement-center server of RobustMQ v0.1.x.
      - V(v0_4) is for a RobustMQ v0.4.x server in the C(meta) role.
    type: str
    choices: [auto, contract, v0_1, v0_4]
    default: auto
  request_timeout:
    description: Timeout for each API request, in seconds.
    type: int
    default: 5
"""
