# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An HTTP request to a pod, and the ways in which a port-forward can fail to deliver it. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Mapping

from ...base.errors import Unreachable


class PodRequest(t.NamedTuple):
    """One HTTP request to a port of a pod. ``Kube.proxy`` describes the fields."""

    namespace: str
    pod: str
    port: int
    path: str
    body: bytes | None
    headers: Mapping[str, str]
    max_bytes: int
    retry: bool
    timeout_seconds: float
    sink: Callable[[bytes], None] | None

    @property
    def method(self) -> str:
        """POST if the request has a body, otherwise GET."""
        return "GET" if self.body is None else "POST"

    @property
    def action(self) -> str:
        """What the request tries to do. It follows "Cannot" in an error message."""
        return f"reach pod {self.pod}:{self.port}{self.path}"


class PortForwardUnavailable(Exception):
    """No port-forward could be opened, so the pod has not received the request.

    The message is a clause that says why. ``is_permanent`` means that another attempt in this run, to any pod
    of the namespace, would fail too.
    """

    def __init__(self, message: str, is_permanent: bool = False) -> None:
        super().__init__(message)
        self.is_permanent = is_permanent


class PortClosed(Unreachable):
    """A port-forward was opened, but nothing listens on the port of the pod's loopback address."""
