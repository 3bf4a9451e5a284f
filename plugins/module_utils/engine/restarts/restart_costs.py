# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads how long restarts and elections take, from the cluster's configuration and receipts."""

from __future__ import annotations

from dataclasses import replace

from ...base.errors import PcError
from ...cluster import views
from ...cluster.model import Observation
from ...cluster.related_objects import read_node_statistics
from ...k8s.client import Kube
from ...records.receipts import StoredReceipt
from ...server import config_keys, toml
from ...server.profiles import Profile
from ...server.shards import has_message_storage
from ..receipts import receipts_and_events
from . import downtime_estimates
from .downtime_estimates import RestartCosts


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
    replay_ms = read_replay_ms(kube, namespace, observation, profile)
    initial_estimate_ms = _estimate_downtime_ms(profile, observation, keeps_volumes, replay_ms)
    receipts = _read_receipts(kube, namespace, observation)
    downtime_ms = downtime_estimates.estimate_downtime_ms_from_receipts(
        receipts, profile.kv_raft_group, initial_estimate_ms
    )
    if replay_ms:  # the restarts in the receipts may have had less to read
        downtime_ms = max(downtime_ms, initial_estimate_ms)
    return RestartCosts(
        downtime_ms,
        _read_election_timeouts_ms(kube, namespace, profile, config_map_name),
        profile.election_settle_ms,
        profile.elections_per_restart,
        profile.reconnect_seconds,
        downtime_estimates.compute_max_downtime_seconds(initial_estimate_ms, receipts),
        replay_ms,
    )


def read_max_downtime_seconds(
    kube: Kube, namespace: str, observation: Observation, profile: Profile, keeps_volumes: bool = False
) -> float:
    """Return how long a restarted member of this cluster may be down."""
    replay_ms = read_replay_ms(kube, namespace, observation, profile)
    return downtime_estimates.compute_max_downtime_seconds(
        _estimate_downtime_ms(profile, observation, keeps_volumes, replay_ms),
        _read_receipts(kube, namespace, observation),
    )


def read_replay_ms(kube: Kube, namespace: str, observation: Observation, profile: Profile) -> int:
    """Return how long a starting member reads its write-ahead files; 0 if no kubelet reports their size."""
    if not has_message_storage(profile):
        return 0
    pvcs = {member.pvc.name: member.pvc for member in observation.members if member.pvc}
    # A request to a dead node would only time out.
    nodes = {member.pod.node for member in observation.members if member.pod and member.pod.ready}
    return downtime_estimates.estimate_replay_ms(
        usage
        for summary in read_node_statistics(kube, nodes)
        for name, usage in views.parse_volume_stats(summary, namespace).items()
        if name in pvcs and downtime_estimates.is_usage_of_volume_alone(usage, pvcs[name].capacity)
    )


def _estimate_downtime_ms(
    profile: Profile, observation: Observation, keeps_volumes: bool, replay_ms: int
) -> int:
    pods = [member.pod for member in observation.members if member.pod]
    if keeps_volumes:
        pods = [
            replace(pod, sandbox_setup_seconds=downtime_estimates.BASELINE_POD_SETUP_SECONDS) for pod in pods
        ]
    return downtime_estimates.estimate_restart_downtime_ms(profile.restart_downtime_ms + replay_ms, pods)


def _read_receipts(kube: Kube, namespace: str, observation: Observation) -> list[StoredReceipt]:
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
