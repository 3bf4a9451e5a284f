# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Kubernetes versions that the collection is tested on, and the warning for an older server."""

from __future__ import annotations

import re

OLDEST_TESTED, NEWEST_TESTED = (1, 29), (1, 37)


def parse_kubernetes_version(git_version: str) -> tuple[int, int] | None:
    """Return the major and minor number of the API server's version; None if it cannot be parsed."""
    match = re.match(r"v?(\d+)\.(\d+)", git_version)
    return (int(match[1]), int(match[2])) if match else None


def warn_if_kubernetes_too_old(git_version: str) -> list[str]:
    """Return a warning if Kubernetes is older than every version that the collection is tested on.

    The list is empty if the version is new enough or cannot be parsed.

    :param git_version: the version that the API server reports, for example ``v1.28.15-eks-d96d92f``.
    """
    version = parse_kubernetes_version(git_version)
    if version is None or version >= OLDEST_TESTED:
        return []
    oldest, newest = (f"{major}.{minor}" for major, minor in (OLDEST_TESTED, NEWEST_TESTED))
    warning = (
        f"The cluster runs Kubernetes {git_version}, but this collection is tested only on {oldest} to"
        f" {newest}. Operations may fail. Upgrade Kubernetes to {oldest} or later."
    )
    return [warning]
