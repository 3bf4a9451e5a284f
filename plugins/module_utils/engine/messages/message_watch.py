# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warns before members that store topics are stopped, and watches what a run does to messages.

A failed read never stops an operation.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterable, Sequence

from ...base.aliases import Object
from ...base.errors import PcError
from ...cluster.model import Observation, Reason
from ...cluster.volumes.shard_loss import rank_members_for_listing_shards
from ...cluster.volumes.shard_survey import read_shard_placement
from ...server.mqtt_calls import MqttClient
from ...server.profiles import PROFILES, Profile
from ...server.shard_calls import read_broker_hosts, read_shards
from ...server.shards import Shard, has_message_storage
from ...server.write_failures import read_failed_write_count
from ..clients import broker_pod
from ..context import ModuleContext
from ..observers import create_observer
from . import message_risk
from .message_risk import UNKNOWN_COUNTER, FailureCounter, FailureCounters

RESULT_KEY = "broker_failed_writes"
MAX_BROKERS_READ = 4


def warn_before_stopping(
    ctx: ModuleContext, observation: Observation, ordinals: Collection[int] | None = None
) -> None:
    """Show and record a warning if a broker stores topics on these members. None means all members."""
    pod_by_id = {
        member.id: f"{ctx.name}-{member.ordinal}"
        for member in observation.members
        if ordinals is None or member.ordinal in ordinals
    }
    with contextlib.suppress(PcError):
        if pod_by_id and _read_hosts(ctx, observation):
            placement = read_shard_placement(create_observer(ctx), observation)
            _warn(ctx, message_risk.check_members_to_stop(placement.shards if placement else (), pod_by_id))


def read_failure_counters(ctx: ModuleContext, observation: Observation) -> FailureCounters:
    """Return the counter of each registered broker; one unknown counter if the brokers are unknown."""
    hosts = _read_hosts(ctx, observation)
    if hosts is None:
        return {"": UNKNOWN_COUNTER}
    return _read_counters(ctx, PROFILES[observation.profile], hosts)


class FailedWriteWatch:
    """Counts the broker's failed writes during one operation, and names the topics that land on members."""

    def __init__(self, ctx: ModuleContext) -> None:
        self._ctx = ctx
        self._before: FailureCounters = {}
        self._pods: list[str] = []
        self._shards: list[Shard] | None = None

    def start(self, observation: Observation) -> bool:
        """Take the first reading, and return whether the cluster may have a broker."""
        self._before = read_failure_counters(self._ctx, observation)
        if self._before:
            ranked = rank_members_for_listing_shards(observation, PROFILES[observation.profile].kv_raft_group)
            self._pods = [f"{self._ctx.name}-{member.ordinal}" for member in ranked]
            self._shards = self._read_shards()
        return bool(self._before)

    def finish(self) -> Object:
        """Take the last reading, and return the receipt's key ``broker``; empty if no broker was watched."""
        if not self._before:
            return {}
        ctx = self._ctx
        hosts = [host for host, counter in self._before.items() if counter.value is not None]
        count = message_risk.count_new_failures(self._before, _read_counters(ctx, ctx.profile, hosts))
        ctx.failed_write_counts.append(count)
        _warn(ctx, message_risk.check_failed_writes(count, "during this operation"))
        if self._shards is not None:
            _warn(ctx, message_risk.check_new_topics_on_members(self._shards, self._read_shards() or ()))
        return {"failed_writes": count}

    def build_result(self) -> Object:
        """Return the module's return value, which includes earlier operations of the same module run."""
        counts = self._ctx.failed_write_counts
        return {RESULT_KEY: message_risk.add_counts(counts)} if counts else {}

    def _read_shards(self) -> list[Shard] | None:
        """Return the shards; None if they are unknown, or if members are meant to store topics."""
        ctx = self._ctx
        with contextlib.suppress(PcError):
            if MqttClient(ctx.kube, ctx.namespace, ctx.profile, self._pods).is_placement_on_broker():
                lists = (read_shards(ctx.kube, ctx.namespace, pod, ctx.profile) for pod in self._pods)
                return next(filter(None, lists), None)
        return None


def _warn(ctx: ModuleContext, warnings: Iterable[Reason]) -> None:
    for warning in warnings:
        text = f"{warning.code}: {warning.message}"
        if text not in ctx.warnings:
            ctx.progress.log(f"warning: {text}")
            ctx.warnings.append(text)


def _read_hosts(ctx: ModuleContext, observation: Observation) -> list[str] | None:
    """Return the brokers' registered hosts, or None if no member lists them."""
    profile = PROFILES[observation.profile]
    if not has_message_storage(profile):
        return []
    with contextlib.suppress(PcError):
        for member in rank_members_for_listing_shards(observation, profile.kv_raft_group):
            hosts = read_broker_hosts(ctx.kube, ctx.namespace, f"{ctx.name}-{member.ordinal}", profile)
            if hosts is not None:
                return hosts
    return None


def _read_counters(ctx: ModuleContext, profile: Profile, hosts: Sequence[str]) -> FailureCounters:
    counters = dict.fromkeys(hosts, UNKNOWN_COUNTER)
    # A broker in another namespace may belong to the cluster from whose backup this cluster was restored.
    local = [
        host for host in counters if broker_pod.get_namespace_of_host(host, ctx.namespace) == ctx.namespace
    ]
    with contextlib.suppress(PcError):
        pods = ctx.kube.list_objects("Pod", ctx.namespace).items if local else []
        for host in sorted(local)[:MAX_BROKERS_READ]:
            if pod := broker_pod.find_pod(host, pods):
                containers = pod["status"].get("containerStatuses") or ()
                counters[host] = FailureCounter(
                    " ".join(each.get("containerID", "") for each in containers),
                    read_failed_write_count(ctx.kube, ctx.namespace, pod["metadata"]["name"], profile),
                )
    return counters
