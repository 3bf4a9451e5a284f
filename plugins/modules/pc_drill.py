#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_drill
short_description: Restores a backup into a namespace of its own, proves it, and removes it again
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - The copy is brought to new volumes and every file compared; then as many members as the cluster has run on
    it in a namespace of their own, until they are healthy, hold all that the manifest says, and give
    the canary back that was written before the fence. The backup gets a signed proof, and is of level 3 from
    then on. All that was made is removed.
  - Production is not touched. Raft knows the members by production's names; the copies know no DNS, and their
    hosts files lead those names to the copies. A network policy lets them speak to each other alone.
  - A run that was killed leaves nothing that the next one does not remove.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.lag
  - robustmq.placement_center.mover
  - robustmq.placement_center.rclone
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  backup_id:
    description: The backup's exact id, or V(latest) for the newest that is finished, verified and signed; the
      result names it.
    type: str
    default: latest
  stable_seconds:
    description: How long in seconds the copies must be proven without a break.
    type: int
    default: 10
  scratch:
    description:
      - A namespace that is there, for the copies to run in. It stays, with whatever else is in it. So a drill
        needs no right to make namespaces, nor any in all of them. It must not be the cluster's own.
      - Without it a namespace is made for each drill, and removed.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Does the newest backup restore?
  robustmq.placement_center.pc_drill:
    namespace: robustmq

- name: The same, by an account that has rights in two namespaces alone
  robustmq.placement_center.pc_drill:
    namespace: robustmq
    scratch: robustmq-drill
"""

RETURN = r"""
state:
  description: V(done), or V(planned) in check mode.
  type: str
  returned: success
id:
  description: The backup.
  type: str
  returned: success
scratch:
  description: The namespace of the copies.
  type: str
  returned: success
proven:
  description: When it was proven; empty in check mode.
  type: str
  returned: success
seconds:
  description: From the first write until all was removed again.
  type: float
  returned: success and not check mode
summary:
  description: What is proven, in one line.
  type: str
  returned: success
cleaned:
  description: What a run that was killed had left, and was removed (in check mode would be).
  type: list
  elements: str
  returned: success
concerns:
  description: Warnings about message data that a restore of this backup would lack.
  type: list
  elements: dict
  returned: success
reason:
  description: Stable code of the refusal or failure.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import DRESS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.options import MOVER_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.drill_run import run_drill
from ansible_collections.robustmq.placement_center.plugins.module_utils.timing import STABLE_SPEC

SPEC: dict[str, t.Any] = {
    "backup_id": {"type": "str", "default": "latest"},
    **STABLE_SPEC,
    "scratch": {"type": "str", "default": ""},
    **MOVER_SPEC,
    **DRESS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(run_drill, SPEC, read_only=True)


if __name__ == "__main__":
    main()
