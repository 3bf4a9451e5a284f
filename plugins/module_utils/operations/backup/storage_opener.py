# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a backup's storage once, at the moment when the first volume needs it."""

from __future__ import annotations

import threading
from collections.abc import Callable


class StorageOpener:
    """Runs the Jobs that test, unlock and initialize a repository. The volumes' threads share one."""

    def __init__(self, open_storage: Callable[[], None] = lambda: None) -> None:
        self._open_storage = open_storage
        self._lock = threading.Lock()
        self.is_open = False

    def open(self) -> None:
        """Open the storage, unless that is done already.

        :raises Refused: the storage is not usable.
        """
        with self._lock:
            if not self.is_open:
                self._open_storage()
                self.is_open = True
