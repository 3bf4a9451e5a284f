# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of a recovery. Pure."""

from __future__ import annotations

import typing as t

from ...base.options import ModuleOptions
from ...cluster.names import AUTO_PROFILE
from ...render.settings import require_odd_replicas


class RecoverOptions(t.NamedTuple):
    """What the user has stated about the cluster to recover. None means that an option is not set."""

    volumes: list[str]  # the PersistentVolumes to return to
    lost_ordinals: list[int]
    survivor_ordinal: int | None
    replicas: int | None
    image: str | None
    size: str | None
    is_profile_set: bool
    snapshot_class: str
    signing_key_file: str | None


def parse_options(params: ModuleOptions) -> RecoverOptions:
    """Return the module parameters as recovery options.

    :raises BadInput: the number of replicas is invalid.
    """
    if params.replicas is not None:
        require_odd_replicas(params.replicas)
    return RecoverOptions(
        volumes=[name.strip() for name in params.volumes],
        lost_ordinals=list(params.lost),
        survivor_ordinal=params.survivor,
        replicas=params.replicas,
        image=params.image,
        size=params.size,
        is_profile_set=params.profile != AUTO_PROFILE,
        snapshot_class=params.snapshot_class,
        signing_key_file=params.signing_key_file,
    )
