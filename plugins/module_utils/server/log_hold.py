# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log hold's limits, and its place in a container's command. This module does no I/O.

The log hold keeps the raft log while a member is absent or lagging (see ``log_hold_script``).
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from . import versions
from .log_hold_script import SCRIPT
from .profiles import LOG_HOLD_NAME, Profile, get_log_hold_words

SHELL = "/bin/bash"
# Exits with 0 in an image that can run the script. EPOCHSECONDS needs Bash 5.
IMAGE_TEST_COMMAND = (SHELL, "-c", "hash curl dd grep ln mkdir mkfifo mv rm stat && ((EPOCHSECONDS))")
REQUEST_KEY = "placement-center-log-hold"  # the value "until=UNIX_SECONDS" holds the log until that time
REQUEST_SECONDS = 3600


class HoldLimits(t.NamedTuple):
    """The limits at which a hold ends by itself."""

    max_entries: int = 200_000  # in each raft group; a long log slows the other groups
    max_seconds: int = 24 * 3600
    min_free_percent: int = 10


LIMITS = HoldLimits()


def supports_image(profile: Profile, image: str) -> bool:
    """Return whether the image's tag names a release whose source was checked against the script."""
    return versions.parse_image_version(image) in profile.log_hold_versions


def build_command_prefix(data_dir: str, grpc_port: int, limits: HoldLimits = LIMITS) -> list[str]:
    """Return the words that precede the server's command. The script loses its comments and indentation."""
    lines = (line.strip() for line in SCRIPT.splitlines())
    script = "\n".join(line for line in lines if line and not line.startswith("#"))
    return [SHELL, "-c", script, LOG_HOLD_NAME, data_dir, *map(str, (grpc_port, *limits))]


def remove_from_container(container: Object) -> None:
    """Change a container so that it starts the server directly."""
    container["command"] = container["command"][len(get_log_hold_words(container)) :]
