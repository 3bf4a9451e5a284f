# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values that the parts of the client probe exchange. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field


class ProbeFailure(Exception):
    """Messages cannot be sent through the broker now. The text is a sentence that says why."""


class NoBrokerRegistered(ProbeFailure):
    """The members list no node with the role ``broker``."""


class ProbeDisconnected(ProbeFailure):
    """The path through the API server has failed, which says nothing about the broker's other clients."""


class ProbeUnusable(ProbeFailure):
    """The probe is missing credentials, a permission or a library, so waiting does not help."""


@dataclass(frozen=True)
class BrokerLogin:
    """A broker's pod and MQTT port, with credentials that may be sent only to that pod."""

    namespace: str
    pod: str
    uid: str
    port: int
    username: str = field(repr=False)
    password: str = field(repr=False)


class ProbeStatus(t.NamedTuple):
    """What the probe observes at one moment."""

    problem: str  # a sentence that says why messages do not flow; empty if they flow
    failure: ProbeFailure | None = None  # why the probe is not connected
    seconds_since_progress: float = 0.0  # since the probe started or created a topic
