# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real server under test, which ``make real`` passes to pytest in one environment variable."""

from __future__ import annotations

import json
import os
import typing as t
from dataclasses import asdict, dataclass

import pytest

from tools.support.stages import NOT_APPLICABLE

SERVER_VARIABLE = "PC_REAL"


@dataclass(frozen=True)
class Server:
    """The images of a real server, and the profile to deploy them with."""

    profile: str
    image: str
    next: str  # the image of the next release, or else the same image under another tag
    binary: str = ""  # the path of the server binary; empty if only an image is available

    @property
    def tag(self) -> str:
        """The tag of the image, which names the release."""
        return self.image.rpartition(":")[2]

    def skip_unless_profile(self, profile: str, reason: str) -> None:
        """Report the test as not applicable unless the server has this profile."""
        if self.profile != profile:
            pytest.skip(f"{NOT_APPLICABLE} to {self.profile}: {reason}")


# The testbed's stand-in for RobustMQ 0.4, for helpers that run on either server.
REFERENCE_SERVER = Server("v0_4", "ghcr.io/robustmq/robustmq:v0.4.11", "ghcr.io/robustmq/robustmq:v0.4.12")


def build_server_environment(server: Server) -> dict[str, str]:
    """Return the environment variable that passes this server to the tests."""
    return {SERVER_VARIABLE: json.dumps(asdict(server))}


def read_server_from_environment() -> Server | None:
    """Return the server that ``PC_REAL`` describes, or None if the variable is not set."""
    text = os.environ.get(SERVER_VARIABLE, "")
    return Server(**t.cast(dict[str, str], json.loads(text))) if text else None
