# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Infers the server settings of volumes that have no record of them. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ..base.aliases import Object
from ..server import defaults, versions
from ..server.defaults import NODE_TIMEOUT_KEY, TOPIC_REPLICAS_KEY, Settings
from ..server.profiles import Profile


def infer_settings(profile: Profile, pvcs: Sequence[Object], image: str) -> Settings:
    """Return the topic replica count and the node timeout of a cluster that an earlier release destroyed.

    They are the defaults of ``image``, which wrote the volumes, for a configuration with a ``[runtime]``
    table. If only PersistentVolumes are left, the timeout is unknown. It is then omitted, so that the cluster
    gets a new cluster's timeout, with which a stopped broker keeps its messages.
    """
    implied = defaults.resolve_effective_settings(
        profile, {"runtime": {}}, versions.parse_image_version(image)
    )
    are_placeholders = pvcs and not any("uid" in pvc["metadata"] for pvc in pvcs)
    paths = (TOPIC_REPLICAS_KEY,) if are_placeholders else (TOPIC_REPLICAS_KEY, NODE_TIMEOUT_KEY)
    return {path: implied[path] for path in paths if implied}
