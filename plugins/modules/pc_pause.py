#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_pause
short_description: Pause or resume updates of a placement-center cluster
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Marks updates as paused in an annotation on the StatefulSet, with a single conditional patch. An update
    that is running elsewhere finishes its current step and then stops. No pod is changed.
  - Updates stay paused until you run the module with O(paused=false). An update that is started in the
    meantime stops immediately.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
options:
  paused:
    description: V(true) pauses updates, and V(false) allows them again. To continue a paused update
      afterwards, run the C(upgrade) playbook.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Pause the running update after its current step
  robustmq.placement_center.pc_pause:
    namespace: robustmq

- name: Allow updates again
  robustmq.placement_center.pc_pause:
    namespace: robustmq
    paused: false
"""

RETURN = r"""
paused:
  description: Whether updates are paused. In check mode, whether they would be.
  type: bool
  returned: success
state:
  description: State of the last operation, as recorded on the StatefulSet. V(paused) while updates are
    paused.
  type: str
  returned: success
summary:
  description: One-line summary of whether updates are paused.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.pause.run import (
    pause_or_resume_updates,
)

SPEC: dict[str, t.Any] = {"paused": {"type": "bool", "default": True}}


def main() -> None:
    """Entry point."""
    run(pause_or_resume_updates, SPEC, needs=needs.for_pause)


if __name__ == "__main__":
    main()
