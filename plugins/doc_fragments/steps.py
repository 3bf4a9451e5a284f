# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that restart members one at a time."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the options that ``pc_partition_step``, ``pc_rollback`` and ``pc_restart`` share."""

    DOCUMENTATION = r"""
options:
  write_probe:
    description: Whether to send test writes through the raft leader while members restart, and read them back
      at the end. The writes use a single key, C(placement-center-canary). If a RobustMQ 0.4 broker is
      registered, the module also sends MQTT messages through the broker. If those messages flowed before the
      first restart, they must flow again after each member, except in a rollback.
    type: bool
    default: true
  mqtt_secret:
    version_added: "0.3.0"
    description:
      - Name of a Secret in the broker's namespace, with the MQTT credentials for O(write_probe) in the keys
        C(username) and C(password). If empty, the module uses the credentials that the broker's pod
        references.
      - The credentials are sent only to a pod that has the labels in the Secret's optional key C(labels), by
        default C(app=robustmq,component=broker).
    type: str
    default: ""
  max_write_gap_ms:
    description: Longest acceptable interruption of writes, in milliseconds. After a longer interruption, the
      operation stops before it restarts the next member. V(0) means no limit.
    type: int
    default: 0
  rest_partition:
    description:
      - Value of the StatefulSet's C(partition) after the operation. It must be V(0), or at least the number
        of members.
      - A value other than V(0) keeps Kubernetes from restarting members when another tool changes the pod
        template.
    type: int
    default: 0
notes:
  - O(stable_seconds) must be less than O(step_timeout).
"""
