# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a recovery gives the broker a new PVC, and for which volume. Pure."""

from __future__ import annotations

import typing as t

from ...base.aliases import Object
from ...cluster import names
from ...cluster.broker.broker_names import BROKER_LABEL


class Rebind(t.NamedTuple):
    """The replacement of the broker's PVC. An empty name means that there is no such volume."""

    old_volume: str
    new_volume: str

    def describe(self, pvc_name: str) -> list[str]:
        """Return the plan lines."""
        lines = [
            f"PVC {pvc_name} is created again, for volume {self.new_volume}; the members keep running"
            if self.new_volume
            else f"PVC {pvc_name} is Terminating and is removed; it does not have the broker's messages"
        ]
        if self.old_volume not in ("", self.new_volume):
            lines.append(f"volume {self.old_volume} is kept, but the broker loses the messages on it")
        return lines


def choose_rebind(pvc: Object | None, named: str, recorded: str, is_lost: bool) -> Rebind | None:
    """Return the replacement, or None if the PVC stays as it is.

    :param named: the volume in ``pc_volumes``, if any.
    :param recorded: the volume that an unfinished recovery has chosen, if any.
    :param is_lost: the PVC does not have the broker's messages.
    """
    if pvc is None:
        return Rebind("", named or recorded) if named or recorded else None
    current = pvc["spec"].get("volumeName", "")
    old = current if pvc.get("status", {}).get("phase") == "Bound" else ""
    if names.is_terminating(pvc):
        return Rebind(old, named or recorded or ("" if is_lost else old))
    is_done = current == named and BROKER_LABEL in (pvc["metadata"].get("labels") or {})
    return Rebind(old, named) if named and not is_done else None
