# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads how long restarts and elections take, from the cluster's configuration and receipts."""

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
    kube: Kube, namespace: str, observation: Observation, profile: Profile, config_map_name: str
) -> RestartCosts:
    """Return how long a member restart and a raft election take in this cluster.

    The values come from the server configuration and from receipts (records of earlier operations). If those
    cannot be read, return estimates from the server profile and the pods. The values are used only for a
    forecast, so a failed read must not fail the operation.
    """
    initial_estimate_ms = downtime_estimates.estimate_restart_downtime_ms(
        profile.restart_downtime_ms, [member.pod for member in observation.members]
    )
    default_costs = RestartCosts(
        initial_estimate_ms,
        profile.election_timeout_range_ms,
        profile.election_settle_ms,
        profile.elections_per_restart,
        profile.reconnect_seconds,
        downtime_estimates.compute_downtime_limits(initial_estimate_ms).max_seconds,
    )

    try:
        config_map = kube.get("ConfigMap", config_map_name, namespace) if config_map_name else None
        data = (config_map or {}).get("data", {})
        config = toml.parse(data.get(profile.config_file, ""))
        election_timeouts_ms = config_keys.read_election_timeouts_ms(profile, config)
        receipts = (
            receipts_and_events.list_stored_receipts(kube, namespace, observation.sts.name)
            if observation.sts
            else []
        )
        downtime_ms = downtime_estimates.estimate_downtime_ms_from_receipts(
            receipts, profile.kv_raft_group, initial_estimate_ms
        )
        limits = downtime_estimates.compute_downtime_limits(initial_estimate_ms, receipts)
        return replace(
            default_costs,
            downtime_ms=downtime_ms,
            election_timeout_range_ms=election_timeouts_ms,
            max_downtime_seconds=limits.max_seconds,
        )
    except (PcError, ValueError, TypeError):
        return default_costs
