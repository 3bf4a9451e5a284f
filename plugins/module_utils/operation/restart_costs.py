# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restart and an election cost in this cluster: by its configuration and its receipts."""

from __future__ import annotations

from dataclasses import replace

from ..cluster.model import Observation
from ..errors import PcError
from ..k8s.client import Kube
from ..server import config_keys, toml
from ..server.profiles import Profile
from . import downtime_estimates, receipts_and_events
from .downtime_estimates import RestartCosts


def read_restart_costs(
    kube: Kube, namespace: str, seen: Observation, profile: Profile, config_map: str
) -> RestartCosts:
    """What cannot be read is assumed: a forecast is worth no refusal."""
    first = downtime_estimates.estimate_restart_downtime_ms(
        profile.restart_downtime_ms, [m.pod for m in seen.members]
    )
    known = RestartCosts(
        first,
        profile.election_timeout_range_ms,
        profile.election_settle_ms,
        profile.elections_per_restart,
        profile.reconnect_seconds,
    )

    try:
        live = kube.get("ConfigMap", config_map, namespace) if config_map else None
        data = (live or {}).get("data", {})
        config = toml.parse(data.get(profile.config_file, ""))
        elections = config_keys.read_election_timeouts_ms(profile, config)
        receipts = (
            receipts_and_events.list_stored_receipts(kube, namespace, seen.sts.name) if seen.sts else []
        )
        measured = downtime_estimates.estimate_downtime_ms_from_receipts(
            receipts, profile.kv_raft_group, first
        )
        return replace(known, downtime_ms=measured, election_timeout_range_ms=elections)
    except (PcError, ValueError, TypeError):
        return known
