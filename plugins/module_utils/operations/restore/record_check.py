# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the records of running members with those of a backup."""

from __future__ import annotations

from collections.abc import Mapping

from ...cluster.model import Reason
from ...k8s.client import Kube
from ...records.manifest import Manifest
from ...server.calls import read_member_records
from ...server.profiles import Profile
from . import verify


def find_missing_records(
    kube: Kube,
    namespace: str,
    profile: Profile,
    pod_names: Mapping[int, str],
    manifest: Manifest,
    no_writes_since: bool = False,
) -> tuple[Reason, ...]:
    """Return a failure for each member that is missing records of the backup.

    :param pod_names: by ordinal.
    :param no_writes_since: nothing has written to the members, so further records are a failure too.
    """
    if not (digest := manifest.record_digest):
        return ()
    records = {
        ordinal: read_member_records(kube, namespace, pod_name, profile, digest, manifest.session_cutoff)
        for ordinal, pod_name in pod_names.items()
    }
    return verify.check_for_missing_records(manifest, records, no_writes_since=no_writes_since)
