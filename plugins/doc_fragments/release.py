# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options with which an update reaches beyond one member at a time."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the broker's update, and of the referral to an offline upgrade."""

    DOCUMENTATION = r"""
options:
  update_broker:
    description: Whether to give the managed broker the members' image once all members have it. That
      disconnects all MQTT clients. Check mode shows for how long.
    type: bool
    default: false
    version_added: 0.8.0
  signing_key_file:
    description: File with the key that signed the backups. O(update_broker) needs a recent backup if the
      broker could not return to its earlier image.
    type: path
    version_added: 0.8.0
"""

    OFFLINE = r"""
options:
  defer_offline:
    description: Whether to succeed with RV(offline) instead of failing if the change needs
      M(robustmq.placement_center.pc_offline_upgrade), or if that module has not finished.
    type: bool
    default: false
    version_added: 0.8.0
"""
