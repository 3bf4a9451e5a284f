# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts records into the memory of the server in this pod."""

from __future__ import annotations

from collections.abc import Iterable

from ..server.cache_updates import CacheUpdate, build_requests
from .duty import Duty
from .grpc import LIST_TIMEOUT_SECONDS


def update_cache(duty: Duty, updates: Iterable[CacheUpdate], port: int = 0) -> None:
    """Send updates as they are produced, or raise CallFailed. Earlier batches then stay applied.

    The broker acknowledges a record that it cannot decode, and only logs the error.

    :param port: 0 for the broker's usual gRPC port.
    """
    broker = duty.pod.connect(port or duty.pod.settings.grpc_port)
    try:
        for request in build_requests(updates):
            broker.call(request, LIST_TIMEOUT_SECONDS)
            duty.report_progress()
    finally:
        broker.close()
