# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that say how long an operation waits, and where it tells how it went."""

from __future__ import annotations


class ModuleDocFragment:
    """``WAIT_SPEC`` of ``operation/stepper`` is its specification."""

    DOCUMENTATION = r"""
options:
  stable_seconds:
    description: How long in seconds everything must be healthy without a break before it is done.
    type: int
    default: 10
  step_timeout:
    description:
      - How long in seconds nothing may be gained before it holds.
      - With the profile C(v0_1) at least 140 and the stable window, since a member that is new or back may be
        cut off for so long.
    type: int
    default: 900
  wait_patience:
    description: How long in seconds to bear a state that seldom mends by itself, and how long a join may
      stand still before it is finished.
    type: int
    default: 15
  receipt_dest:
    description:
      - Folder for the receipt as a file, on the host where the task runs, in NAMESPACE/NAME below it; the
        last ten are kept. An empty string means no file.
      - When unset, C(robustmq-placement-center/receipts) in the user's state directory (C($XDG_STATE_HOME),
        else C(~/.local/state)).
    type: path
  progress_file:
    description: Set by the action plugin. A file on the host that runs the module, to which progress is
      appended.
    type: path
"""
