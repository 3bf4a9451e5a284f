# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads how long restarts and elections take, from the cluster's configuration and receipts."""

from __future__ import annotations

from dataclasses import replace

from ..aliases import Object
from ..cluster.model import Observation
from ..errors import PcError
from ..k8s.client import Kube
from ..server import config_keys, toml
from ..server.profiles import Profile
from . import downtime_estimates, receipts_and_events
from .downtime_estimates import DowntimeLimits, RestartCosts


def read_restart_costs(
    kube: Kube,
    namespace: str,
    observation: Observation,
    profile: Profile,
    config_map_name: str,
    keeps_volumes: bool = False,
) -> RestartCosts:
    """Return how long a member restart and a raft election take in this cluster.

    The values come from the server configuration and from receipts (records of earlier operations). If those
    cannot be read, return estimates from the server profile and the pods. The values are used only for a
    forecast, so a failed read must not fail the operation.

    :param keeps_volumes: the volumes stay mounted, so a new pod does not wait for its volume.
    """
    initial_estimate_ms = _estimate_downtime_ms(profile, observation, keeps_volumes)
    receipts = _read_receipts(kube, namespace, observation)
    return RestartCosts(
        downtime_estimates.estimate_downtime_ms_from_receipts(
            receipts, profile.kv_raft_group, initial_estimate_ms
        ),
        _read_election_timeouts_ms(kube, namespace, profile, config_map_name),
        profile.election_settle_ms,
        profile.elections_per_restart,
        profile.reconnect_seconds,
        downtime_estimates.compute_downtime_limits(initial_estimate_ms, receipts).max_seconds,
    )


def read_downtime_limits(
    kube: Kube, namespace: str, observation: Observation, profile: Profile, keeps_volumes: bool = False
) -> DowntimeLimits:
    """Return how long a restarted member of this cluster may be down."""
    return downtime_estimates.compute_downtime_limits(
        _estimate_downtime_ms(profile, observation, keeps_volumes),
        _read_receipts(kube, namespace, observation),
    )


def _estimate_downtime_ms(profile: Profile, observation: Observation, keeps_volumes: bool) -> int:
    pods = [member.pod for member in observation.members if member.pod]
    if keeps_volumes:
        pods = [
            replace(pod, sandbox_setup_seconds=downtime_estimates.BASELINE_POD_SETUP_SECONDS) for pod in pods
        ]
    return downtime_estimates.estimate_restart_downtime_ms(profile.restart_downtime_ms, pods)


def _read_receipts(kube: Kube, namespace: str, observation: Observation) -> list[Object]:
    if observation.sts is None:
        return []
    try:
        return receipts_and_events.list_stored_receipts(kube, namespace, observation.sts.name)
    except PcError:
        return []


def _read_election_timeouts_ms(
    kube: Kube, namespace: str, profile: Profile, config_map_name: str
) -> tuple[int, int]:
    try:
        config_map = kube.get("ConfigMap", config_map_name, namespace) if config_map_name else None
        text = (config_map or {}).get("data", {}).get(profile.config_file, "")
        return config_keys.read_election_timeouts_ms(profile, toml.parse(text))
    except (PcError, ValueError, TypeError):
        return profile.election_timeout_range_ms
