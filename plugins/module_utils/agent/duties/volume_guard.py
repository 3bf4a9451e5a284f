# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the server from starting on an empty volume, unless a playbook has permitted that.

Kubernetes replaces a deleted PVC with an empty one. A broker on that volume would acknowledge messages that
subscribers then skip. A member would vote without its data, or bootstrap a second cluster.
"""

from __future__ import annotations

import contextlib
import itertools
import pathlib
import time

from ...server.duties import VOLUME_GUARD
from ..duty import Duty, Pod, Refusal
from ..grpc import TIMEOUT_SECONDS
from ..rules.volume_guard import EMPTY_VOLUME_EXIT_CODE, MEMBER_PERMIT_FILE, parse_peers
from ..sockets import open_socket

PERMIT_SECONDS = 15.0  # a member's permit is empty until a playbook has seen the new pod
POLL_SECONDS = 0.2


class VolumeGuard(Duty):
    """The permit is a file with any content. The guard must precede every duty that writes to the volume."""

    name = VOLUME_GUARD
    is_required = True  # a server on an empty volume loses messages or raft writes

    def __init__(self, pod: Pod, permit_file: str = MEMBER_PERMIT_FILE) -> None:
        super().__init__(pod)
        self._permit_file = pathlib.Path(permit_file)

    def prepare(self) -> None:
        deadline, attempts = time.monotonic() + PERMIT_SECONDS, itertools.count()
        while not self._has_data():
            permit = self._read_permit()
            if permit is None or (not permit and time.monotonic() > deadline):
                text = "the server does not start, because its volume is empty. Run the status playbook."
                raise Refusal(text, EMPTY_VOLUME_EXIT_CODE)
            if not permit:
                self.wait("the volume is empty, and no playbook has permitted the start", POLL_SECONDS)
                continue
            # A network plugin may admit a new pod only after some seconds, and a server that reaches no peer
            # at its first attempt bootstraps a second cluster.
            peers = parse_peers(permit)
            if not peers or any(itertools.starmap(_is_reachable, peers)):
                return
            self.wait(f"waiting until one of these peers is reachable: {permit}", POLL_SECONDS)
            if next(attempts) % 50 == 0:
                self.log(self.waiting_for)

    def _has_data(self) -> bool:
        """Return whether the volume has a file that the storage itself would not have created."""
        files = pathlib.Path(self.pod.settings.data_dir).glob("[!.]*")
        return any(file.name != "lost+found" and file.exists() for file in files)

    def _read_permit(self) -> str | None:
        """Return the permit; None if the pod has no such file."""
        try:
            return self._permit_file.read_text("utf-8", "replace")
        except FileNotFoundError:
            return None


def _is_reachable(host: str, port: int) -> bool:
    with contextlib.suppress(OSError), open_socket(host, port, TIMEOUT_SECONDS):
        return True
    return False
