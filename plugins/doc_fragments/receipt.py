# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option of the modules that leave a receipt (operation record)."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``receipt_dest``."""

    DOCUMENTATION = r"""
options:
  receipt_dest:
    description:
      - Directory for receipts (operation records), on the host where the task runs. The module writes each
        receipt to the subdirectory C(NAMESPACE/NAME) and keeps the last ten. An empty string means that no
        file is written.
      - If unset, the directory is C(robustmq-placement-center/receipts) in the user's state directory
        (C($XDG_STATE_HOME), or else C(~/.local/state)).
      - If the file cannot be written, the task does not fail. The module adds a warning to C(concerns), in
        the result or in the returned receipt.
    type: path
notes:
  - A run that fails after its first write also leaves a receipt (operation record). C(receipt_path) gives
    the path of the file.
"""
